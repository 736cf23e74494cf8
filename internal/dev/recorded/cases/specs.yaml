# A lock spec for each defect that a spec can have. TestSpecFixes applies the printed fix to it.

- name: absolute-expiry
  lock: spec/absolute-expiry
  scenario: clock-jump
  violations: late-notice no-lease overlap
  defects: absolute-expiry
  limits: clock-skew

- name: acquire-leaves-key
  lock: spec/acquire-leaves-key
  scenario: cancelled-acquire
  violations: orphan
  defects: acquire-leaves-key

- name: acquire-not-idempotent
  lock: spec/acquire-not-idempotent
  scenario: reply-lost
  violations: orphan
  defects: acquire-not-idempotent

- name: check-then-delete
  lock: spec/check-then-delete
  scenario: check-then-delete
  violations: foreign-release late-notice
  defects: check-then-delete

- name: check-then-extend
  lock: spec/check-then-extend
  scenario: check-then-extend
  violations: aborted foreign-renewal
  defects: check-then-extend
  limits: cut-off

- name: claim-released
  lock: spec/claim-released
  scenario: periodic-job
  violations: double-run
  defects: claim-released

- name: enters-without-grant
  lock: spec/enters-without-grant
  scenario: |
    clients: 2
    sections: 1
    think: 0s
    work: 5s
  violations: lost-update no-lease overlap stale-write
  defects: enters-without-grant

- name: false-alarm
  lock: spec/false-alarm
  scenario: |
    clients: 2
    sections: 1
    think: 0s
    work: 20s
  violations: aborted
  defects: false-alarm
  doubt: missing-event
  near-miss: cap/abort cut-off/abort early-close/abort fixed-lease/abort paused-holder/abort

- name: fence-repeats
  lock: spec/fence-repeats
  scenario: expiry
  violations: old-fence
  defects: fence-repeats

- name: fractional-lease
  lock: spec/fractional-lease
  scenario: |
    clients: 2
    sections: 1
    think: 0s
    lease: 4900ms
    work: 1s
    limit: 20s
  violations: stuck
  defects: fractional-lease
  doubt: unknown

- name: gives-up-early
  lock: spec/gives-up-early
  scenario: renewal-fails-once
  violations: aborted
  defects: gives-up-early

- name: key-leak
  lock: spec/key-leak
  scenario: |
    clients: 2
    sections: 1
    think: 0s
    work: 1s
  violations: leak
  defects: key-leak
  near-miss: forbidden-command/breach no-cap/breach split-vote/breach

- name: late-fence
  lock: spec/late-fence
  scenario: |
    clients: 2
    sections: 1
    think: 0s
    work: 3s
    faults: [pause: {for: 2s, on: locked}, delete: {keys: lock, on: locked, after: 10ms}]
  violations: late-notice old-fence overlap
  defects: late-fence
  limits: lost-key
  near-miss: lost-counter/tokens no-fencing/tokens unfenced-read/tokens

- name: late-grant-trusted
  lock: spec/late-grant-trusted
  scenario: late-grant
  violations: overlap
  defects: late-grant-trusted
  limits: cut-off paused-holder

- name: lease-rounded-down
  lock: spec/lease-rounded-down
  scenario: odd-lease
  violations: overlap
  defects: lease-rounded-down
  limits: cut-off

- name: livelock
  lock: spec/livelock
  scenario: |
    clients: 2
    sections: 1
    think: 0s
    work: 1s
    network: 5ms
    limit: 30s
  violations: stuck
  defects: livelock
  doubt: unknown

- name: long-backoff
  lock: spec/long-backoff
  scenario: crash
  violations: stuck
  defects: long-backoff

- name: long-lease
  lock: spec/long-lease
  scenario: crash-between-commands
  violations: stuck
  defects: long-lease

- name: loss-not-reported
  lock: spec/loss-not-reported
  scenario: last-moment
  violations: ignored-loss late-notice lost-update overlap stale-write
  defects: loss-not-reported
  limits: cut-off no-fencing

- name: no-deadline
  lock: spec/no-deadline
  scenario: last-moment
  violations: late-notice overlap
  defects: no-deadline
  limits: cut-off

- name: no-expiry
  lock: spec/no-expiry
  scenario: crash-between-commands
  violations: leak stuck
  defects: no-expiry

- name: no-margin
  lock: spec/no-margin
  scenario: last-moment
  violations: aborted overlap
  defects: no-margin
  limits: cut-off
  near-miss: cut-off/stay paused-holder/stay

- name: no-renewal
  lock: spec/no-renewal
  scenario: expiry
  violations: late-notice lost-update overlap stale-write
  defects: loss-not-reported no-renewal
  limits: no-fencing

- name: non-atomic-acquire
  lock: spec/non-atomic-acquire
  scenario: thundering-herd
  violations: foreign-release lost-update overlap stale-write
  defects: non-atomic-acquire
  limits: no-fencing

- name: rare-renewal
  lock: spec/rare-renewal
  scenario: renewal-fails-once
  violations: ignored-loss late-notice lost-update overlap stale-write
  defects: loss-not-reported rare-renewal
  limits: no-fencing

- name: refusal-ignored
  lock: spec/refusal-ignored
  scenario: |
    clients: 2
    sections: 1
    think: 0s
    work: 3s
    faults: [pause: {for: 2s, on: locked}, delete: {keys: lock, on: locked, after: 10ms}]
  violations: late-notice lost-update overlap stale-write
  defects: refusal-ignored
  limits: lost-key no-fencing

- name: release-hides-loss
  lock: spec/release-hides-loss
  scenario: pause-before-write
  violations: false-release late-notice lost-update overlap stale-write
  defects: release-hides-loss
  limits: no-fencing paused-holder

- name: release-leaves-key
  lock: spec/release-leaves-key
  scenario: |
    clients: 2
    sections: 1
    think: 0s
    work: 1s
  violations: orphan
  defects: release-leaves-key

- name: release-not-retried
  lock: spec/release-not-retried
  scenario: refused-release
  violations: orphan
  defects: release-not-retried

- name: renewal-drops-expiry
  lock: spec/renewal-drops-expiry
  scenario: crash-after-renewal
  violations: leak stuck
  defects: renewal-drops-expiry

- name: renewal-result-ignored
  lock: spec/renewal-result-ignored
  scenario: eviction
  violations: ignored-loss late-notice lost-update overlap stale-write
  defects: renewal-result-ignored
  limits: lost-key no-fencing

- name: renewal-retakes-key
  lock: spec/renewal-retakes-key
  scenario: resurrect-evicted
  violations: ignored-loss late-notice lost-update overlap stale-write
  defects: renewal-retakes-key
  limits: lost-key no-fencing

- name: renewal-stops
  lock: spec/renewal-stops
  scenario: |
    clients: 2
    sections: 1
    think: 0s
    work: 80s
  violations: late-notice lost-update overlap stale-write
  defects: loss-not-reported renewal-stops
  limits: no-fencing

- name: silent-cap
  lock: spec/silent-cap
  scenario: |
    clients: 2
    sections: 1
    think: 0s
    work: 80s
  violations: late-notice lost-update overlap stale-write
  defects: loss-not-reported silent-cap
  limits: no-fencing

- name: low-cap
  lock: spec/low-cap
  scenario: |
    clients: 2
    sections: 1
    think: 0s
    work: 2m
  violations: aborted
  defects: low-cap

- name: shared-token
  lock: spec/shared-token
  scenario: failover
  violations: false-release foreign-release late-notice lost-update overlap stale-write
  defects: shared-token
  limits: lost-key no-fencing

- name: short-lease
  lock: spec/short-lease
  scenario: |
    clients: 2
    sections: 1
    think: 0s
    work: 1s
  violations: lost-update overlap stale-write
  defects: short-lease
  limits: no-fencing

- name: trusts-client-clock
  lock: spec/trusts-client-clock
  scenario: skewed-clocks
  violations: lost-update no-lease overlap stale-write
  defects: trusts-client-clock

- name: unchecked-release
  lock: spec/unchecked-release
  scenario: failover
  violations: false-release foreign-release late-notice lost-update overlap stale-write
  defects: unchecked-release
  limits: lost-key no-fencing

- name: unchecked-renewal
  lock: spec/unchecked-renewal
  scenario: bare-extend
  violations: aborted foreign-renewal
  defects: unchecked-renewal
  limits: cut-off

- name: waiter-deletes-key
  lock: spec/waiter-deletes-key
  scenario: |
    clients: 2
    sections: 1
    think: 0s
    work: 5s
    faults: [pause: {for: 1s, on: waiting, nth: 2}]
  violations: foreign-release late-notice lost-update overlap stale-write
  defects: waiter-deletes-key
  limits: no-fencing

- name: waiter-renews-key
  lock: spec/waiter-renews-key
  scenario: crash
  violations: stuck zombie
  defects: waiter-renews-key
