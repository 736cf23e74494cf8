# Defects in other code than their wrong forms. A near miss is a sound lock in the same scenario.

- name: lease-counted-from-reply
  lock: third/trusts-late-renewal
  scenario: slow-replies
  violations: late-notice overlap
  defects: lease-counted-from-reply
  limits: cut-off

- name: lease-counted-from-reply near miss
  lock: third/none
  scenario: slow-replies
  violations: aborted
  limits: cut-off

- name: absolute-expiry
  lock: third/expires-by-own-clock
  scenario: clock-jump
  violations: late-notice no-lease overlap
  defects: absolute-expiry
  limits: clock-skew
  near-miss: lost-key/admission

- name: absolute-expiry near miss
  lock: third/none
  scenario: clock-jump
  violations: late-notice overlap
  limits: clock-skew

- name: trusts-client-clock
  lock: third/expires-by-env-clock
  scenario: skewed-clocks
  violations: lost-update no-lease overlap stale-write
  defects: trusts-client-clock

- name: trusts-client-clock near miss
  lock: third/token-by-env-clock
  scenario: skewed-clocks

- name: no-renewal
  lock: plain/never-tells
  scenario: expiry
  violations: late-notice lost-update overlap stale-write
  defects: loss-not-reported no-renewal
  limits: no-fencing

- name: no-renewal near miss
  lock: plain/none
  scenario: expiry
  violations: aborted
  limits: fixed-lease
  doubt: does-not-apply

- name: late-fence
  lock: fencing/late-fence
  scenario: late-grant
  violations: late-notice old-fence overlap
  defects: late-fence late-grant-trusted
  limits: cut-off paused-holder

- name: late-fence near miss
  lock: fencing/none
  scenario: late-grant

- name: refusal-ignored
  lock: third/takes-long-and-ignores
  scenario: |
    clients: 2
    sections: 1
    think: 0s
    work: 20s
  violations: late-notice overlap
  defects: refusal-ignored renewal-stops
  near-miss: cap/expiry cut-off/expiry early-close/expiry fixed-lease/expiry

- name: refusal-ignored near miss
  lock: third/takes-long
  scenario: |
    clients: 2
    sections: 1
    think: 0s
    work: 20s

- name: retry-storm
  lock: third/undoes-in-background
  scenario: refused-tries
  violations: storm
  defects: retry-storm

- name: retry-storm near miss
  lock: third/none
  scenario: refused-tries

- name: claim-released
  lock: plain/claim
  scenario: |
    clients: 2
    sections: 1
    think: 0s
    work: 50ms
    client: {ask-every: 2m, timer-delay: 1s..20s, attempts: 1, acquire-context: {deadline: 1s}}
  violations: double-run
  defects: claim-released
  near-miss: late-timer/rerun

- name: claim-released near miss
  lock: plain/keeps-claim+claim
  scenario: |
    clients: 2
    sections: 1
    think: 0s
    work: 50ms
    client: {ask-every: 2m, timer-delay: 1s..20s, attempts: 1, acquire-context: {deadline: 1s}}
  doubt: unknown

- name: own-token-trusted
  lock: third/asks-again
  scenario: ask-again
  violations: late-notice overlap
  defects: own-token-trusted
  limits: paused-holder

- name: own-token-trusted near miss
  lock: third/asks-again-and-renews
  scenario: ask-again

- name: reused-token
  lock: watch/reuses-token
  scenario: |
    clients: 1
    sections: 2
    work: 8s
    think: 0s
    faults: [message: {do: delay, by: 7s, on: releasing}]
  violations: late-notice
  defects: reused-token

- name: reused-token near miss
  lock: watch/none
  scenario: |
    clients: 1
    sections: 2
    work: 8s
    think: 0s
    faults: [message: {do: delay, by: 7s, on: releasing}]

- name: fractional-lease
  lock: plain/takes-in-seconds
  scenario: |
    clients: 2
    sections: 1
    think: 0s
    lease: 4900ms
    limit: 20s
    work: 1s
  violations: stuck
  defects: fractional-lease
  doubt: unknown

- name: fractional-lease near miss
  lock: plain/none
  scenario: |
    clients: 2
    sections: 1
    think: 0s
    lease: 4900ms
    limit: 20s
    work: 1s

- name: lease-rounded-down
  lock: plain/never-tells+rounds-lease-down
  scenario: odd-lease
  violations: lost-update overlap stale-write
  defects: lease-rounded-down loss-not-reported
  limits: no-fencing
  near-miss: early-close/stay late-write/stay slow-rollback/stay

- name: lease-rounded-down near miss
  lock: plain/none
  scenario: odd-lease

- name: false-alarm
  lock: third/huge-margin
  scenario: |
    clients: 2
    sections: 1
    think: 0s
    work: 20s
  violations: aborted
  defects: false-alarm
  doubt: missing-event

- name: false-alarm near miss
  lock: third/none
  scenario: |
    clients: 2
    sections: 1
    think: 0s
    work: 20s

- name: release-leaves-key
  lock: third/release-only-looks
  scenario: shared-object
  violations: orphan
  defects: release-leaves-key

- name: release-leaves-key near miss
  lock: third/none
  scenario: shared-object

- name: unclaimed-grant
  lock: third/hands-over-unheard
  scenario: |
    clients: 2
    sections: 1
    think: 0s
    work: 1s
  violations: orphan stuck
  defects: long-backoff unclaimed-grant

- name: unclaimed-grant near miss
  lock: third/hands-over
  scenario: |
    clients: 2
    sections: 1
    think: 0s
    work: 1s

- name: livelock
  lock: third/frees-what-it-takes
  scenario: |
    clients: 2
    sections: 1
    think: 0s
    limit: 30s
    work: 1s
  violations: stuck
  defects: livelock
  doubt: unknown

- name: livelock near miss
  lock: third/none
  scenario: |
    clients: 2
    sections: 1
    think: 0s
    limit: 30s
    work: 1s

- name: sticky-error
  lock: third/remembers-error
  scenario: |
    clients: 2
    sections: 2
    work: 10s
    limit: 1m
    faults: [refuse: {error: OOM, for: 1s, at: 4s, commands: [evalsha]}]
  violations: false-refusal stuck
  defects: sticky-error

- name: sticky-error after a failed release as a timeout
  lock: third/keeps-connection
  scenario: |
    clients: 1
    sections: 2
    limit: 3m
    wait: 20s
    faults: [message: {do: drop, on: command, script: del}]
    work: 1s
  violations: stuck
  defects: sticky-error

- name: sticky-error after a failed release as a busy lock
  lock: third/keeps-connection-tries
  scenario: |
    clients: 1
    sections: 2
    limit: 3m
    wait: 20s
    faults: [message: {do: drop, on: command, script: del}]
    work: 1s
  violations: false-refusal stuck
  defects: sticky-error

- name: sticky-error near miss
  lock: third/none
  scenario: |
    clients: 2
    sections: 2
    work: 10s
    limit: 1m
    faults: [refuse: {error: OOM, for: 1s, at: 4s, commands: [evalsha]}]

- name: release-keeps-state
  lock: plain/stays-held
  scenario: |
    clients: 1
    sections: 2
    limit: 5m
    faults: [delete: {keys: lock, on: entered, after: 100ms}]
    work: 1s
  violations: false-refusal stuck
  defects: release-keeps-state

- name: release-keeps-state near miss
  lock: plain/none
  scenario: |
    clients: 1
    sections: 2
    limit: 5m
    faults: [delete: {keys: lock, on: entered, after: 100ms}]
    work: 1s

- name: stale-queue-entry
  lock: third/queues-1h
  scenario: |
    clients: 4
    sections: 1
    work: 2s
    think: 0s..300ms
    faults: [pause: {for: 1m, on: waiting, nth: 2, after: 100ms}, pause: {for: 1m, on: waiting, nth: 3, after: 100ms}]
  violations: stuck
  defects: stale-queue-entry

- name: stale-queue-entry near miss
  lock: third/queues-2s
  scenario: |
    clients: 4
    sections: 1
    work: 2s
    think: 0s..300ms
    faults: [pause: {for: 1m, on: waiting, nth: 2, after: 100ms}, pause: {for: 1m, on: waiting, nth: 3, after: 100ms}]

- name: goroutine-leak
  lock: third/leaves-goroutine
  scenario: |
    clients: 2
    sections: 1
    think: 0s
    work: 1s
  violations: leak
  defects: goroutine-leak

- name: goroutine-leak near miss
  lock: third/none
  scenario: |
    clients: 2
    sections: 1
    think: 0s
    work: 1s

- name: one counter is no leak
  lock: third/counts-tries
  scenario: |
    clients: 2
    sections: 1
    think: 0s
    work: 1s

- name: key-leak
  lock: third/lists-tries
  scenario: |
    clients: 2
    sections: 1
    think: 0s
    work: 1s
  violations: leak
  defects: key-leak

- name: panic
  lock: third/release-panics
  scenario: |
    clients: 2
    sections: 1
    think: 0s
    work: 1s
  violations: panic
  defects: panic

- name: busy-loop
  lock: third/spins
  scenario: |
    clients: 2
    sections: 1
    think: 0s
    lease: 1m
    work: 1s
  violations: spin
  defects: busy-loop
  doubt: unknown
  dies: true

- name: crossed-grant
  lock: channel-of-key
  scenario: |
    clients: 3
    sections: 3
    work: 2ms..20ms
    think: 0s..5ms
    wait: 10s
    client: {neighbours: database}
  seed: 1 # with another, a crossed grant also goes unclaimed
  violations: lost-update no-lease orphan overlap stale-write
  defects: crossed-grant release-not-retried

- name: crossed-grant near miss
  lock: channel-of-its-own
  scenario: |
    clients: 3
    sections: 3
    work: 2ms..20ms
    think: 0s..5ms
    wait: 10s
    client: {neighbours: database}

- name: gives-up-early
  lock: third/error-aborts
  scenario: renewal-fails-once
  violations: aborted
  defects: gives-up-early
  near-miss: cut-off/abort

- name: gives-up-early near miss
  lock: third/none
  scenario: renewal-fails-once
