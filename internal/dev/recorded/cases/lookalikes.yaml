# These locks do the harm of a well-known mistake, and must not get its name. The diagnoses are model-labelled.

- name: a janitor
  lock: janitor
  scenario: |
    clients: 3
    sections: 1
    think: 0s
    work: 25s
  seed: 1
  violations: foreign-release late-notice lost-update overlap stale-write
  defects: unexplained?unchecked-release unexplained?waiter-deletes-key
  limits: no-fencing

- name: a request between the check and the delete
  lock: checks-well-before-delete
  scenario: check-then-delete
  seed: 1
  violations: foreign-release late-notice
  defects: check-then-delete

- name: an aborted transaction
  lock: watches-once
  scenario: sweep-brisk-a-watch1-proxy-error
  seed: 1
  violations: orphan
  defects: release-not-retried

- name: no release after a refusal
  lock: goes-on-unlocked
  scenario: resent-acquire
  seed: 1
  violations: lost-update no-lease orphan overlap stale-write
  defects: acquire-leaves-key enters-without-grant

- name: a constant that nobody compares
  lock: get-then-set-flag
  scenario: sweep-brisk-a-set1-late
  seed: 1
  violations: lost-update no-lease overlap stale-write
  defects: non-atomic-acquire

- name: a constant among threads
  lock: get-then-set-flag
  scenario: sweep-pool-a-set1-late
  seed: 1
  violations: lost-update no-lease overlap stale-write
  defects: non-atomic-acquire

- name: a blind waiter and a wrong clock
  lock: blind-waiter
  scenario: |
    clients: 2
    sections: 1
    think: 0s
    work: 1s
    faults: [clock-jump: {by: 1s, on: read}]
  seed: 1
  violations: stuck
  defects: free-key-ignored

- name: rare renewals that end at an error
  lock: quits-at-half
  scenario: |
    clients: 2
    sections: 1
    think: 0s
    work: 65s
    faults: [message: {do: error, on: renewing}]
  seed: 1
  violations: late-notice lost-update overlap stale-write
  defects: renewal-stops
  limits: no-fencing outlasted-lease

- name: a yes for a missing key
  lock: yes-on-error
  scenario: |
    clients: 1
    sections: 1
    work: 2s
    faults: [delete: {keys: lock, on: read}]
  seed: 1
  violations: false-hold late-notice
  defects: unchecked-held
  limits: lost-key

- name: a lost key that had no lease
  lock: endless-key
  scenario: |
    clients: 2
    sections: 1
    think: 0s
    work: 40s
    faults: [redis-restart: {data: lost, on: read, for: 100ms}]
  seed: 1
  violations: late-notice lost-update overlap stale-write
  limits: lost-key no-fencing

- name: a counter that a failover sets back
  lock: counter-token
  scenario: failover
  seed: 1
  violations: false-release foreign-release late-notice lost-update overlap stale-write
  defects: shared-token
  limits: lost-key no-fencing

- name: a janitor is no renewal
  lock: janitor
  scenario: partition
  seed: 1
  violations: foreign-release late-notice lost-update overlap stale-write
  defects: unexplained?early-release unexplained?unchecked-release unexplained?waiter-deletes-key
  limits: no-fencing outlasted-lease

- name: a hung acquire beside a late release
  lock: has-no-timeout
  scenario: sweep-pool-a-set1-drop
  seed: 1
  violations: blocked stuck
  defects: ignores-context

- name: a DECR between the check and the delete
  lock: published/queue
  scenario: |
    clients: 2
    sections: 1
    think: 0s
    work: 5s
    faults:
      - toxic: {type: latency, stream: upstream, attributes: {latency: 2000}, on: releasing, for: 7s}
      - delete: {keys: lock, on: releasing, after: 4100ms}
  seed: 1
  violations: foreign-release late-notice leak
  defects: check-then-delete key-leak
