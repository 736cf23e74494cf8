# One run that distinguishes the two locks of each subtle pair.

- name: first-try
  lock: first-try
  scenario: check-then-delete
  seed: 1
  violations: aborted
  defects: false-alarm

- name: first-try fixed
  lock: first-try-mended
  scenario: check-then-delete
  seed: 1

- name: growing-lease
  lock: growing-lease
  scenario: crash
  seed: 2
  violations: stuck
  defects: long-lease
  near-miss: clock-skew/standingKey

- name: growing-lease fixed
  lock: growing-lease-mended
  scenario: crash
  seed: 2

- name: late-watchdog
  lock: late-watchdog
  scenario: request-deadline
  seed: 1
  violations: leak orphan
  defects: acquire-leaves-key renews-after-release

- name: late-watchdog fixed
  lock: late-watchdog-mended
  scenario: request-deadline
  seed: 1

- name: local-mutex
  lock: local-mutex
  scenario: gc-pause
  seed: 1
  violations: late-notice overlap stuck
  defects: release-keeps-state
  limits: paused-holder

- name: local-mutex fixed
  lock: local-mutex-mended
  scenario: gc-pause
  seed: 1
  violations: late-notice overlap
  limits: paused-holder

- name: shared-listener
  lock: shared-listener
  scenario: shared-eviction
  seed: 1
  violations: late-notice lost-update overlap stale-write stuck
  defects: missed-wakeup
  limits: lost-key no-fencing

- name: shared-listener fixed
  lock: shared-listener-mended
  scenario: shared-eviction
  seed: 1
  violations: late-notice lost-update overlap stale-write
  limits: lost-key no-fencing
  needs: no-fencing/tokens

- name: drifting-turn
  lock: drifting-turn
  scenario: sweep-brisk-b-eval1-cut
  seed: 1
  violations: stuck
  defects: stale-queue-entry

- name: drifting-turn fixed
  lock: drifting-turn-mended
  scenario: sweep-brisk-b-eval1-cut
  seed: 1

- name: expelled-waiter
  lock: expelled-waiter
  scenario: hung-holder
  seed: 1
  violations: starved stuck
  defects: unexplained
  limits: no-cap

- name: expelled-waiter fixed
  lock: expelled-waiter-mended
  scenario: hung-holder
  seed: 1
  violations: starved
  limits: no-cap

- name: heartbeat-gap
  lock: heartbeat-gap
  scenario: flash-sale
  seed: 1
  violations: foreign-release lost-update overlap stale-write
  defects: non-atomic-acquire
  limits: no-fencing

- name: heartbeat-gap fixed
  lock: heartbeat-gap-mended
  scenario: flash-sale
  seed: 1

- name: old-deadline
  lock: old-deadline
  scenario: sweep-brisk-a-eval1-pause
  seed: 1
  violations: false-refusal stuck
  defects: livelock

- name: old-deadline fixed
  lock: old-deadline-mended
  scenario: sweep-brisk-a-eval1-pause
  seed: 1

- name: cleared-late
  lock: cleared-late
  scenario: shared-eviction
  seed: 1
  violations: late-notice lost-update orphan overlap stale-write
  defects: release-leaves-key
  limits: lost-key no-fencing

- name: cleared-late fixed
  lock: cleared-late-mended
  scenario: shared-eviction
  seed: 1
  violations: late-notice lost-update overlap stale-write
  limits: lost-key no-fencing

- name: failed-subscription
  lock: failed-subscription
  scenario: sweep-long-b-subscribe1-drop
  seed: 1
  violations: false-refusal
  defects: sticky-error

- name: failed-subscription fixed
  lock: failed-subscription-mended
  scenario: sweep-long-b-subscribe1-drop
  seed: 1

- name: first-expires
  lock: first-expires
  scenario: late-grant
  seed: 1
  violations: late-notice overlap
  defects: refusal-ignored
  limits: cut-off paused-holder

- name: first-expires fixed
  lock: first-expires-mended
  scenario: late-grant
  seed: 1

- name: left-in-queue
  lock: left-in-queue
  scenario: redis-restart-kept
  seed: 1
  violations: stuck
  defects: stale-queue-entry

- name: left-in-queue fixed
  lock: left-in-queue-mended
  scenario: redis-restart-kept
  seed: 1

- name: exists-after-release
  lock: exists-after-release
  scenario: flash-sale
  seed: 1
  violations: false-release
  defects: wrong-answer

- name: exists-after-release fixed
  lock: exists-after-release-mended
  scenario: flash-sale
  seed: 1

# An ACL lets the script write the key but not its heartbeat, so the next client rightly takes over.
- name: half a script grants nothing
  lock: heartbeat-gap-mended
  scenario: sweep-tiny-a-eval1-fail-call3
  seed: 1
  violations: foreign-release
  limits: forbidden-command
  needs: forbidden-command/removal

- name: one of two keys outlives a crash
  lock: first-expires-mended
  scenario: sweep-brisk-a-set1-crash
  seed: 1

- name: one of two keys outlives a pause
  lock: first-expires-mended
  scenario: sweep-brisk-a-set1-pause
  seed: 1

- name: one of two keys outlives a cut
  lock: first-expires-mended
  scenario: sweep-brisk-a-set1-cut
  seed: 1
