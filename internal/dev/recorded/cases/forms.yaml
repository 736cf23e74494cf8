# The wrong and the right form of each defect, from examples/forms. Each wrong form is the one simulation
# of its defect in a plain go test.

- name: absolute-expiry
  lock: forms/plain/absolute-expiry
  scenario: clock-jump
  violations: late-notice no-lease overlap
  defects: absolute-expiry
  limits: clock-skew
  simulate: always

- name: absolute-expiry fixed
  lock: forms/plain/right
  scenario: clock-jump
  violations: late-notice overlap
  limits: clock-skew

- name: acquire-leaves-key
  lock: forms/plain/acquire-leaves-key
  scenario: cancelled-acquire
  violations: orphan
  defects: acquire-leaves-key
  simulate: always

- name: acquire-leaves-key fixed
  lock: forms/plain/right
  scenario: cancelled-acquire

- name: acquire-not-idempotent
  lock: forms/plain/acquire-not-idempotent
  scenario: reply-lost
  violations: orphan
  defects: acquire-not-idempotent
  simulate: always

- name: acquire-not-idempotent fixed
  lock: forms/plain/right
  scenario: reply-lost

- name: busy-loop
  lock: forms/plain/busy-loop
  scenario: |
    clients: 2
    sections: 1
    think: 0s
    work: 1s
  violations: spin
  defects: busy-loop
  doubt: unknown
  dies: true

- name: busy-loop fixed
  lock: forms/plain/right
  scenario: |
    clients: 2
    sections: 1
    think: 0s
    work: 1s

- name: check-then-delete
  lock: forms/plain/check-then-delete
  scenario: check-then-delete
  violations: foreign-release late-notice
  defects: check-then-delete
  simulate: always

- name: check-then-delete fixed
  lock: forms/plain/right
  scenario: check-then-delete

- name: check-then-extend
  lock: forms/plain/check-then-extend
  scenario: check-then-extend
  violations: aborted orphan zombie
  defects: check-then-extend
  limits: cut-off
  simulate: always

- name: check-then-extend fixed
  lock: forms/plain/right
  scenario: check-then-extend
  violations: aborted orphan
  limits: cut-off

- name: claim-released
  lock: forms/claim/claim-released
  scenario: periodic-job
  violations: double-run
  defects: claim-released
  simulate: always

- name: claim-released fixed
  lock: forms/claim/right
  scenario: periodic-job

- name: close-frees-key
  lock: forms/plain/close-frees-key
  scenario: shutdown
  violations: aborted overlap
  defects: close-frees-key
  limits: early-close
  simulate: always

- name: close-frees-key fixed
  lock: forms/plain/right
  scenario: shutdown
  violations: aborted
  limits: early-close
  needs: early-close/abort

- name: crossed-grant
  lock: forms/subscribed/crossed-grant
  scenario: |
    clients: 2
    sections: 5
    work: 20ms..200ms
    think: 10ms..30ms
    wait: 10s
    client: {neighbours: database}
  violations: lost-update no-lease overlap stale-write
  defects: crossed-grant
  simulate: always

- name: crossed-grant fixed
  lock: forms/subscribed/right
  scenario: |
    clients: 2
    sections: 5
    work: 20ms..200ms
    think: 10ms..30ms
    wait: 10s
    client: {neighbours: database}

- name: dead-reader-blocks
  lock: forms/writer/dead-reader-blocks
  scenario: dead-reader
  violations: stuck
  defects: dead-reader-blocks
  simulate: always

- name: dead-reader-blocks fixed
  lock: forms/writer/right
  scenario: dead-reader

- name: early-release
  lock: forms/reentrant/early-release
  scenario: reentrant
  violations: overlap
  defects: early-release
  doubt: missing-event
  simulate: always

- name: early-release fixed
  lock: forms/reentrant/right
  scenario: reentrant

- name: enters-without-grant
  lock: forms/plain/enters-without-grant
  scenario: |
    clients: 2
    sections: 1
    think: 0s
    work: 5s
  violations: lost-update no-lease overlap stale-write
  defects: enters-without-grant
  simulate: always

- name: enters-without-grant fixed
  lock: forms/plain/right
  scenario: |
    clients: 2
    sections: 1
    think: 0s
    work: 5s

- name: fails-open
  lock: forms/plain/fails-open
  scenario: failed-acquire
  violations: lost-update no-lease overlap stale-write
  defects: fails-open
  doubt: missing-event
  simulate: always

- name: fails-open fixed
  lock: forms/plain/right
  scenario: failed-acquire

- name: false-alarm
  lock: forms/plain/false-alarm
  scenario: |
    clients: 2
    sections: 1
    think: 0s
    work: 20s
  violations: aborted
  defects: false-alarm
  doubt: missing-event
  simulate: always

- name: false-alarm fixed
  lock: forms/plain/right
  scenario: |
    clients: 2
    sections: 1
    think: 0s
    work: 20s

- name: fence-repeats
  lock: forms/fenced/fence-repeats
  scenario: expiry
  violations: old-fence
  defects: fence-repeats
  simulate: always

- name: fence-repeats fixed
  lock: forms/fenced/right
  scenario: expiry

- name: fractional-lease
  lock: forms/plain/fractional-lease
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
  simulate: always

- name: fractional-lease fixed
  lock: forms/plain/right
  scenario: |
    clients: 2
    sections: 1
    think: 0s
    lease: 4900ms
    work: 1s
    limit: 20s

- name: gives-up-early
  lock: forms/plain/gives-up-early
  scenario: renewal-fails-once
  violations: aborted
  defects: gives-up-early
  simulate: always

- name: gives-up-early fixed
  lock: forms/plain/right
  scenario: renewal-fails-once

- name: goroutine-leak
  lock: forms/plain/goroutine-leak
  scenario: |
    clients: 2
    sections: 1
    think: 0s
    work: 1s
  violations: leak
  defects: goroutine-leak
  simulate: always

- name: goroutine-leak fixed
  lock: forms/plain/right
  scenario: |
    clients: 2
    sections: 1
    think: 0s
    work: 1s

- name: ignores-context
  lock: forms/plain/ignores-context
  scenario: two-keys
  violations: blocked stuck
  defects: ignores-context
  limits: lock-order
  doubt: unknown
  simulate: always

- name: ignores-context fixed
  lock: forms/plain/right
  scenario: two-keys
  violations: stuck
  limits: lock-order

- name: key-leak
  lock: forms/plain/key-leak
  scenario: |
    clients: 2
    sections: 1
    think: 0s
    work: 1s
  violations: leak
  defects: key-leak
  simulate: always

- name: key-leak fixed
  lock: forms/plain/right
  scenario: |
    clients: 2
    sections: 1
    think: 0s
    work: 1s

- name: late-fence
  lock: forms/fenced/late-fence
  scenario: |
    clients: 2
    sections: 1
    think: 0s
    work: 3s
    faults: [pause: {for: 2s, on: locked}, delete: {keys: lock, on: locked, after: 10ms}]
  violations: late-notice old-fence overlap
  defects: late-fence
  limits: lost-key
  simulate: always

- name: late-fence fixed
  lock: forms/fenced/right
  scenario: |
    clients: 2
    sections: 1
    think: 0s
    work: 3s
    faults: [pause: {for: 2s, on: locked}, delete: {keys: lock, on: locked, after: 10ms}]

- name: late-grant-trusted
  lock: forms/plain/late-grant-trusted
  scenario: late-grant
  violations: late-notice overlap
  defects: late-grant-trusted
  limits: cut-off paused-holder
  simulate: always

- name: late-grant-trusted fixed
  lock: forms/plain/right
  scenario: late-grant

- name: lease-counted-from-reply
  lock: forms/plain/lease-counted-from-reply
  scenario: slow-replies
  violations: late-notice overlap
  defects: lease-counted-from-reply
  limits: cut-off
  simulate: always

- name: lease-counted-from-reply fixed
  lock: forms/plain/right
  scenario: slow-replies
  violations: aborted orphan
  limits: cut-off

- name: lease-rounded-down
  lock: forms/plain/lease-rounded-down
  scenario: odd-lease
  violations: overlap
  defects: lease-rounded-down
  limits: cut-off
  simulate: always

- name: lease-rounded-down fixed
  lock: forms/plain/right
  scenario: odd-lease
  violations: aborted
  limits: cut-off
  needs: cut-off/abort

- name: livelock
  lock: forms/plain/livelock
  scenario: |
    clients: 2
    sections: 1
    think: 0s
    work: 1s
    limit: 30s
  violations: stuck
  defects: livelock
  doubt: unknown
  simulate: always

- name: livelock fixed
  lock: forms/plain/right
  scenario: |
    clients: 2
    sections: 1
    think: 0s
    work: 1s
    limit: 30s

- name: long-backoff
  lock: forms/plain/long-backoff
  scenario: crash
  violations: stuck
  defects: long-backoff
  simulate: always

- name: long-backoff fixed
  lock: forms/plain/right
  scenario: crash

- name: long-lease
  lock: forms/plain/long-lease
  scenario: crash-between-commands
  violations: stuck
  defects: long-lease
  simulate: always

- name: long-lease fixed
  lock: forms/plain/right
  scenario: crash-between-commands

- name: loss-not-reported
  lock: forms/plain/loss-not-reported
  scenario: last-moment
  violations: late-notice lost-update overlap stale-write
  defects: loss-not-reported
  limits: cut-off no-fencing
  simulate: always

- name: loss-not-reported fixed
  lock: forms/plain/right
  scenario: last-moment
  violations: aborted
  limits: cut-off

- name: missed-wakeup
  lock: forms/subscribed/missed-wakeup
  scenario: crash
  violations: stuck
  defects: missed-wakeup
  simulate: always

- name: missed-wakeup fixed
  lock: forms/subscribed/right
  scenario: crash

- name: no-deadline
  lock: forms/plain/no-deadline
  scenario: last-moment
  violations: late-notice overlap
  defects: no-deadline
  limits: cut-off
  simulate: always

- name: no-deadline fixed
  lock: forms/plain/right
  scenario: last-moment
  violations: aborted
  limits: cut-off

- name: no-expiry
  lock: forms/plain/no-expiry
  scenario: crash-between-commands
  violations: leak stuck
  defects: no-expiry
  simulate: always

- name: no-expiry fixed
  lock: forms/plain/right
  scenario: crash-between-commands

- name: no-margin
  lock: forms/plain/no-margin
  scenario: last-moment
  violations: aborted overlap
  defects: no-margin
  limits: cut-off
  simulate: always

- name: no-margin fixed
  lock: forms/plain/right
  scenario: last-moment
  violations: aborted
  limits: cut-off

- name: no-renewal
  lock: forms/plain/no-renewal
  scenario: expiry
  violations: late-notice lost-update overlap stale-write
  defects: loss-not-reported no-renewal
  limits: no-fencing
  simulate: always

- name: no-renewal fixed
  lock: forms/plain/right
  scenario: expiry

- name: non-atomic-acquire
  lock: forms/plain/non-atomic-acquire
  scenario: thundering-herd
  violations: foreign-release lost-update overlap stale-write
  defects: non-atomic-acquire
  limits: no-fencing
  simulate: always

- name: non-atomic-acquire fixed
  lock: forms/plain/right
  scenario: thundering-herd

- name: own-token-trusted
  lock: forms/plain/own-token-trusted
  scenario: ask-again
  violations: late-notice overlap
  defects: own-token-trusted
  limits: paused-holder
  simulate: always

- name: own-token-trusted fixed
  lock: forms/plain/right
  scenario: ask-again

- name: panic
  lock: forms/plain/panic
  scenario: renewal-fails-once
  violations: panic
  defects: panic
  doubt: unknown
  simulate: always
  dies: true

- name: panic fixed
  lock: forms/plain/right
  scenario: renewal-fails-once

- name: reader-forgotten
  lock: forms/reader/reader-forgotten
  scenario: long-readers
  violations: overlap
  defects: reader-forgotten
  simulate: always

- name: reader-forgotten fixed
  lock: forms/reader/right
  scenario: long-readers

- name: readers-take-turns
  lock: forms/reader/readers-take-turns
  scenario: readers-share
  violations: stuck
  defects: readers-take-turns
  simulate: always

- name: readers-take-turns fixed
  lock: forms/reader/right
  scenario: readers-share

- name: refusal-ignored
  lock: forms/fenced/refusal-ignored
  scenario: |
    clients: 2
    sections: 1
    think: 0s
    work: 3s
    faults: [pause: {for: 2s, on: locked}, delete: {keys: lock, on: locked, after: 10ms}]
  violations: late-notice lost-update overlap stale-write
  defects: refusal-ignored
  limits: lost-key no-fencing
  simulate: always

- name: refusal-ignored fixed
  lock: forms/fenced/right
  scenario: |
    clients: 2
    sections: 1
    think: 0s
    work: 3s
    faults: [pause: {for: 2s, on: locked}, delete: {keys: lock, on: locked, after: 10ms}]

- name: release-hides-loss
  lock: forms/plain/release-hides-loss
  scenario: pause-before-write
  violations: false-release late-notice lost-update overlap stale-write
  defects: release-hides-loss
  limits: no-fencing paused-holder
  simulate: always

- name: release-hides-loss fixed
  lock: forms/plain/right
  scenario: pause-before-write
  violations: late-notice lost-update overlap stale-write
  limits: no-fencing paused-holder

- name: release-keeps-state
  lock: forms/plain/release-keeps-state
  scenario: after-loss
  violations: false-refusal stuck
  defects: release-keeps-state
  simulate: always

- name: release-keeps-state fixed
  lock: forms/plain/right
  scenario: after-loss

- name: release-leaves-key
  lock: forms/plain/release-leaves-key
  scenario: |
    clients: 2
    sections: 1
    think: 0s
    work: 1s
  violations: orphan
  defects: release-leaves-key
  simulate: always

- name: release-leaves-key fixed
  lock: forms/plain/right
  scenario: |
    clients: 2
    sections: 1
    think: 0s
    work: 1s

- name: release-not-retried
  lock: forms/plain/release-not-retried
  scenario: refused-release
  violations: orphan
  defects: release-not-retried
  simulate: always

- name: release-not-retried fixed
  lock: forms/plain/right
  scenario: refused-release

- name: release-under-ended-context
  lock: forms/plain/release-under-ended-context
  scenario: cancelled-release
  violations: orphan
  defects: release-under-ended-context
  simulate: always

- name: release-under-ended-context fixed
  lock: forms/plain/right
  scenario: cancelled-release

- name: renewal-drops-expiry
  lock: forms/plain/renewal-drops-expiry
  scenario: crash-after-renewal
  violations: leak stuck
  defects: renewal-drops-expiry
  simulate: always

- name: renewal-drops-expiry fixed
  lock: forms/plain/right
  scenario: crash-after-renewal

- name: renewal-result-ignored
  lock: forms/plain/renewal-result-ignored
  scenario: eviction
  violations: ignored-loss late-notice lost-update overlap stale-write
  defects: renewal-result-ignored
  limits: lost-key no-fencing
  simulate: always

- name: renewal-result-ignored fixed
  lock: forms/plain/right
  scenario: eviction
  violations: late-notice overlap
  limits: lost-key

- name: renewal-retakes-key
  lock: forms/plain/renewal-retakes-key
  scenario: resurrect-evicted
  violations: ignored-loss late-notice lost-update overlap stale-write
  defects: renewal-retakes-key
  limits: lost-key no-fencing
  simulate: always

- name: renewal-retakes-key fixed
  lock: forms/plain/right
  scenario: resurrect-evicted
  violations: late-notice overlap
  limits: lost-key paused-holder
  needs: paused-holder/stay

- name: renewal-stops
  lock: forms/plain/renewal-stops
  scenario: renewal-fails-once
  violations: aborted
  defects: renewal-stops
  simulate: always

- name: renewal-stops fixed
  lock: forms/plain/right
  scenario: renewal-fails-once

- name: renewal-under-acquire-context
  lock: forms/plain/renewal-under-acquire-context
  scenario: overrun
  violations: aborted
  defects: renewal-under-acquire-context
  doubt: missing-event
  simulate: always

- name: renewal-under-acquire-context fixed
  lock: forms/plain/right
  scenario: overrun

- name: renews-after-release
  lock: forms/plain/renews-after-release
  scenario: |
    clients: 2
    sections: 1
    think: 0s
    work: 1s
  violations: leak
  defects: renews-after-release
  simulate: always

- name: renews-after-release fixed
  lock: forms/plain/right
  scenario: |
    clients: 2
    sections: 1
    think: 0s
    work: 1s

- name: retry-storm
  lock: forms/plain/retry-storm
  scenario: refused-tries
  violations: storm
  defects: retry-storm
  simulate: always

- name: retry-storm fixed
  lock: forms/plain/right
  scenario: refused-tries

- name: reused-token
  lock: forms/plain/reused-token
  scenario: |
    clients: 1
    sections: 2
    work: 8s
    think: 0s
    faults: [message: {do: delay, by: 7s, on: releasing}]
  violations: late-notice
  defects: reused-token
  simulate: always

- name: reused-token fixed
  lock: forms/plain/right
  scenario: |
    clients: 1
    sections: 2
    work: 8s
    think: 0s
    faults: [message: {do: delay, by: 7s, on: releasing}]
  violations: orphan
  limits: cut-off

- name: script-not-reloaded
  lock: forms/plain/script-not-reloaded
  scenario: |
    clients: 1
    sections: 2
    work: 1s
    faults: [script-flush: {on: entered, nth: 2}]
  violations: orphan
  defects: script-not-reloaded
  simulate: always

- name: script-not-reloaded fixed
  lock: forms/plain/right
  scenario: |
    clients: 1
    sections: 2
    work: 1s
    faults: [script-flush: {on: entered, nth: 2}]

- name: shared-token
  lock: forms/plain/shared-token
  scenario: |
    clients: 2
    sections: 1
    think: 0s
    work: 1s
  violations: lost-update no-lease overlap stale-write
  defects: shared-token
  simulate: always

- name: shared-token fixed
  lock: forms/plain/right
  scenario: |
    clients: 2
    sections: 1
    think: 0s
    work: 1s

- name: short-lease
  lock: forms/plain/short-lease
  scenario: |
    clients: 2
    sections: 1
    think: 0s
    work: 1s
  violations: lost-update overlap stale-write
  defects: short-lease
  limits: no-fencing
  simulate: always

- name: short-lease fixed
  lock: forms/plain/right
  scenario: |
    clients: 2
    sections: 1
    think: 0s
    work: 1s

- name: stale-queue-entry
  lock: forms/fair/stale-queue-entry
  scenario: waiter-crash
  violations: stuck
  defects: stale-queue-entry
  simulate: always

- name: stale-queue-entry fixed
  lock: forms/fair/right
  scenario: waiter-crash

- name: sticky-error
  lock: forms/plain/sticky-error
  scenario: |
    clients: 2
    sections: 2
    work: 10s
    limit: 1m
    faults: [refuse: {error: OOM, for: 1s, at: 4s, commands: [evalsha]}]
  violations: false-refusal stuck
  defects: sticky-error
  simulate: always

- name: sticky-error fixed
  lock: forms/plain/right
  scenario: |
    clients: 2
    sections: 2
    work: 10s
    limit: 1m
    faults: [refuse: {error: OOM, for: 1s, at: 4s, commands: [evalsha]}]

- name: subscription-leak
  lock: forms/subscribed/subscription-leak
  scenario: |
    clients: 2
    sections: 1
    think: 0s
    work: 1s
  violations: leak
  defects: subscription-leak
  simulate: always

- name: subscription-leak fixed
  lock: forms/subscribed/right
  scenario: |
    clients: 2
    sections: 1
    think: 0s
    work: 1s

- name: trusts-client-clock
  lock: forms/plain/trusts-client-clock
  scenario: skewed-clocks
  violations: lost-update no-lease overlap stale-write
  defects: trusts-client-clock
  simulate: always

- name: trusts-client-clock fixed
  lock: forms/plain/right
  scenario: skewed-clocks

- name: unchecked-held
  lock: forms/plain/unchecked-held
  scenario: still-held
  violations: false-hold lost-update overlap stale-write
  defects: unchecked-held
  limits: lost-key no-fencing
  simulate: always

- name: unchecked-held fixed
  lock: forms/plain/right
  scenario: still-held
  violations: overlap
  limits: lost-key
  needs: lost-key/earlyEnd

- name: unchecked-release
  lock: forms/plain/unchecked-release
  scenario: failover
  violations: false-release foreign-release late-notice lost-update overlap stale-write
  defects: unchecked-release
  limits: lost-key no-fencing
  simulate: always

- name: unchecked-release fixed
  lock: forms/plain/right
  scenario: failover
  violations: late-notice lost-update overlap stale-write
  limits: lost-key no-fencing

- name: unchecked-renewal
  lock: forms/plain/unchecked-renewal
  scenario: bare-extend
  violations: aborted orphan zombie
  defects: unchecked-renewal
  limits: cut-off
  simulate: always

- name: unchecked-renewal fixed
  lock: forms/plain/right
  scenario: bare-extend
  violations: aborted orphan
  limits: cut-off

- name: unclaimed-grant
  lock: forms/subscribed/unclaimed-grant
  scenario: late-subscription
  violations: orphan stuck
  defects: missed-wakeup unclaimed-grant
  near-miss: cut-off/orphan cut-off/wait/3 late-request/orphan
  simulate: always

- name: unclaimed-grant fixed
  lock: forms/subscribed/right
  scenario: late-subscription

- name: waiter-deletes-key
  lock: forms/plain/waiter-deletes-key
  scenario: |
    clients: 2
    sections: 1
    think: 0s
    work: 5s
    faults: [refuse: {error: OOM, for: 1s, at: 1s, commands: [evalsha]}]
  violations: foreign-release late-notice lost-update overlap stale-write
  defects: waiter-deletes-key
  limits: no-fencing
  simulate: always

- name: waiter-deletes-key fixed
  lock: forms/plain/right
  scenario: |
    clients: 2
    sections: 1
    think: 0s
    work: 5s
    faults: [refuse: {error: OOM, for: 1s, at: 1s, commands: [evalsha]}]

- name: waiter-renews-key
  lock: forms/plain/waiter-renews-key
  scenario: crash
  violations: stuck zombie
  defects: waiter-renews-key
  simulate: always

- name: waiter-renews-key fixed
  lock: forms/plain/right
  scenario: crash

- name: writer-not-alone
  lock: forms/writer/writer-not-alone
  scenario: read-write
  violations: overlap
  defects: writer-not-alone
  simulate: always

- name: writer-not-alone fixed
  lock: forms/writer/right
  scenario: read-write

- lock: forms/all/right
  scenario: read-write
  simulate: ci

- lock: forms/all/right
  scenario: reentrant
  simulate: ci

- lock: forms/all/right
  scenario: waiter-crash
  simulate: ci

- lock: forms/all/right
  scenario: late-grant
  simulate: ci

- lock: forms/all/right
  scenario: late-subscription
  simulate: ci

- lock: forms/all/right
  scenario: shutdown
  violations: aborted
  limits: early-close
  simulate: ci

- lock: forms/all/right
  scenario: drain
  violations: aborted
  limits: early-close
  simulate: ci

# These two locks panic if Unlock reports a loss, because no property forbids a false report.
- name: a repeated release reports no loss
  lock: forms/with-receipt
  scenario: |
    clients: 1
    sections: 2
    work: 1s
    faults: [reply-lost: {on: unlocked}]
  simulate: ci

- name: without a receipt it does
  lock: forms/without-receipt
  scenario: |
    clients: 1
    sections: 2
    work: 1s
    faults: [reply-lost: {on: unlocked}]
  violations: panic
  defects: panic
  simulate: ci

# The clean-up ends after a lease, and the client is cut off for all that time.
- name: a late copy of an abandoned try renews the key
  lock: forms/with-receipt
  scenario: sweep-tiny-a-evalsha1-expired-a-evalsha2-cut
  violations: orphan
  limits: late-request
  needs: late-request/orphan/2
