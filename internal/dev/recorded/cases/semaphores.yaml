# Locks with several permits. Their key names no owner.

- lock: semaphore/sound
  scenario: partition
  violations: aborted
  limits: cut-off

- lock: semaphore/sound
  scenario: eviction
  violations: overlap
  limits: lost-key

- name: a release that prunes
  lock: semaphore/release-prunes
  scenario: standby
  violations: aborted overlap
  limits: paused-holder

- name: a checked release
  lock: semaphore/checked
  scenario: partition
  violations: aborted
  limits: cut-off

- name: half an acquire
  lock: semaphore/checked
  scenario: sweep-long-a-eval1-fail-call7
  violations: stuck
  limits: forbidden-command
  needs: forbidden-command/wait

- name: a release after the loss
  lock: semaphore/unchecked
  scenario: standby
  violations: aborted overlap
  defects: unchecked-release
  limits: paused-holder

- name: a release after an eviction
  lock: semaphore/unchecked
  scenario: sweep-brisk-eval1-evict
  violations: overlap
  defects: unchecked-release
  limits: lost-key
  near-miss: forbidden-command/crowd

- name: a resent release
  lock: semaphore/counter
  scenario: reply-lost
  violations: overlap
  defects: unchecked-release

- name: the count of a dead holder
  lock: semaphore/counter
  scenario: crash
  violations: stuck
  defects: no-expiry

- name: a clean-up that counts down
  lock: semaphore/counter
  scenario: redis-restart-kept
  violations: overlap
  defects: unexplained

- name: a release that deletes all
  lock: semaphore/release-deletes
  scenario: early-close
  violations: overlap
  defects: unchecked-release

- name: a clean-up that deletes all
  lock: semaphore/release-deletes
  scenario: redis-restart-kept
  violations: overlap
  defects: waiter-deletes-key
  doubt: missing-event

- name: a release that only reads
  lock: semaphore/release-reads
  scenario: cancelled-release
  violations: stuck
  defects: release-leaves-key

- name: a count before the write
  lock: semaphore/two-steps
  scenario: flash-sale
  violations: overlap
  defects: non-atomic-acquire

- name: a renewal that joins again
  lock: semaphore/renewal-joins
  scenario: redlock-rolling-restart
  violations: overlap
  defects: renewal-retakes-key
  limits: lost-key

- name: one permit too many
  lock: semaphore/one-permit-more
  scenario: expiry
  violations: overlap
  defects: unexplained

- name: a refused renewal
  lock: semaphore/no-timer
  scenario: last-moment
  violations: overlap
  defects: no-deadline
  limits: cut-off

- name: a refused renewal of an entry that stays
  lock: semaphore/lazy
  scenario: last-moment
  violations: aborted overlap
  defects: no-deadline
  limits: cut-off

- lock: counter/number
  scenario: crash
  violations: stuck
  defects: no-expiry
  fails: stuck

- lock: counter/set
  scenario: crash
  violations: stuck
  defects: no-expiry
  fails: stuck

- lock: counter/one-expiry-for-all
  scenario: crash
  violations: stuck
  defects: permit-outlives-holder?no-expiry
  in-version-4: {violations: stuck, defects: no-expiry}
  fails: stuck

- lock: counter-ok/two
  scenario: crash

- lock: counter-ok/three
  scenario: crash

- lock: counter-ok/five
  scenario: crash
