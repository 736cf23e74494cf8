# The diagnoses of the wrong and the right form of each defect, from examples/forms. The defect's Example
# gives their scenario.

- name: absolute-expiry
  violations: late-notice no-lease overlap
  defects: absolute-expiry
  limits: clock-skew

- name: absolute-expiry fixed
  violations: late-notice overlap
  limits: clock-skew

- name: acquire-leaves-key
  violations: orphan
  defects: acquire-leaves-key

- name: acquire-leaves-key fixed

- name: acquire-not-idempotent
  violations: orphan
  defects: acquire-not-idempotent

- name: acquire-not-idempotent fixed

- name: blocked-connection
  violations: false-refusal
  defects: blocked-connection

- name: blocked-connection fixed

- name: busy-loop
  violations: spin
  defects: busy-loop
  doubt: unknown
  dies: true

- name: busy-loop fixed

- name: check-then-delete
  violations: foreign-release late-notice
  defects: check-then-delete

- name: check-then-delete fixed

- name: check-then-extend
  violations: aborted orphan zombie
  defects: check-then-extend
  limits: cut-off

- name: check-then-extend fixed
  violations: aborted orphan
  limits: cut-off

- name: claim-released
  violations: double-run
  defects: claim-released

- name: claim-released fixed

- name: close-frees-key
  violations: aborted overlap
  defects: close-frees-key
  limits: early-close

- name: close-frees-key fixed
  violations: aborted
  limits: early-close
  needs: early-close/abort

- name: cross-slot
  violations: orphan
  defects: cross-slot

- name: cross-slot fixed

- name: crossed-grant
  violations: lost-update no-lease overlap stale-write
  defects: crossed-grant

- name: crossed-grant fixed

- name: data-in-key
  violations: leak orphan stuck
  defects: data-in-key
  doubt: unknown

- name: data-in-key fixed

- name: dead-reader-blocks
  violations: stuck
  defects: dead-reader-blocks

- name: dead-reader-blocks fixed

- name: early-release
  violations: overlap
  defects: early-release
  doubt: missing-event

- name: early-release fixed

- name: enters-without-grant
  violations: lost-update no-lease overlap stale-write
  defects: enters-without-grant

- name: enters-without-grant fixed

- name: error-skips-release
  lock: forms/callback/error-skips-release
  # The stored histories end with the failed work. In failed-work, their client would ask again.
  scenario: &last-work-fails |
    fit: to-lock
    clients: 2
    sections: 2
    client: {last-work: fails}
    work: 5s
    think: 1s..2s
    wait: 2s
    limit: 4m
    require: {sections: 2}
  violations: leak orphan stuck zombie
  defects: error-skips-release

- name: error-skips-release fixed
  lock: forms/callback/right
  scenario: *last-work-fails

- name: exits-on-error
  violations: panic
  defects: exits-on-error?panic
  doubt: unknown
  dies: true

- name: exits-on-error fixed

- name: fails-open
  violations: lost-update no-lease overlap stale-write
  defects: fails-open
  doubt: missing-event

- name: fails-open fixed

- name: false-alarm
  violations: aborted
  defects: false-alarm
  doubt: missing-event

- name: false-alarm fixed

- name: fence-repeats
  near-miss: forbidden-command/tokens
  violations: old-fence
  defects: fence-repeats

- name: fence-repeats fixed

- name: fractional-lease
  violations: stuck
  defects: fractional-lease
  doubt: unknown

- name: fractional-lease fixed

- name: gives-up-early
  violations: aborted
  defects: gives-up-early

- name: gives-up-early fixed

- name: goroutine-leak
  violations: leak
  defects: goroutine-leak

- name: goroutine-leak fixed

- name: ignores-context
  violations: blocked stuck
  defects: ignores-context
  limits: lock-order
  doubt: unknown

- name: ignores-context fixed
  violations: stuck
  limits: lock-order

- name: key-leak
  violations: leak
  defects: key-leak

- name: key-leak fixed

- name: late-fence
  violations: late-notice old-fence overlap
  defects: late-fence
  limits: lost-key

- name: late-fence fixed

- name: late-grant-trusted
  violations: late-notice overlap
  defects: late-grant-trusted
  limits: cut-off paused-holder

- name: late-grant-trusted fixed

- name: lease-counted-from-reply
  violations: late-notice overlap
  defects: lease-counted-from-reply
  limits: cut-off

- name: lease-counted-from-reply fixed
  violations: aborted orphan
  limits: cut-off

- name: lease-rounded-down
  violations: overlap
  defects: lease-rounded-down
  limits: cut-off

- name: lease-rounded-down fixed
  violations: aborted
  limits: cut-off
  needs: cut-off/abort

- name: livelock
  violations: stuck
  defects: livelock
  doubt: unknown

- name: livelock fixed

- name: long-backoff
  violations: stuck
  defects: long-backoff

- name: long-backoff fixed

- name: long-lease
  violations: stuck
  defects: long-lease

- name: long-lease fixed

- name: loss-not-reported
  violations: late-notice lost-update overlap stale-write
  defects: loss-not-reported
  limits: cut-off no-fencing

- name: loss-not-reported fixed
  violations: aborted
  limits: cut-off

- name: missed-failover
  violations: false-refusal stuck
  defects: missed-failover

- name: missed-failover fixed

- name: missed-wakeup
  violations: stuck
  defects: missed-wakeup

- name: missed-wakeup fixed

- name: nested-acquire
  violations: orphan stuck
  defects: nested-acquire
  doubt: unknown

- name: nested-acquire fixed

- name: no-deadline
  violations: late-notice overlap
  defects: no-deadline
  limits: cut-off

- name: no-deadline fixed
  violations: aborted
  limits: cut-off

- name: no-expiry
  violations: leak stuck
  defects: no-expiry

- name: no-expiry fixed

- name: no-margin
  violations: aborted overlap
  defects: no-margin
  limits: cut-off

- name: no-margin fixed
  violations: aborted
  limits: cut-off

- name: no-renewal
  violations: late-notice lost-update overlap stale-write
  defects: loss-not-reported no-renewal
  limits: no-fencing

- name: no-renewal fixed

- name: non-atomic-acquire
  violations: foreign-release lost-update overlap stale-write
  defects: non-atomic-acquire
  limits: no-fencing

- name: non-atomic-acquire fixed

- name: own-token-trusted
  violations: late-notice overlap
  defects: own-token-trusted
  limits: paused-holder

- name: own-token-trusted fixed

- name: panic
  violations: panic
  defects: panic
  doubt: unknown
  dies: true

- name: panic fixed

- name: rare-renewal
  violations: ignored-loss late-notice lost-update overlap stale-write
  defects: loss-not-reported rare-renewal
  limits: no-fencing

- name: rare-renewal fixed

- name: reader-forgotten
  violations: overlap
  defects: reader-forgotten

- name: reader-forgotten fixed

- name: readers-take-turns
  violations: stuck
  defects: readers-take-turns

- name: readers-take-turns fixed

- name: refusal-ignored
  violations: late-notice lost-update overlap stale-write
  defects: refusal-ignored
  limits: lost-key no-fencing

- name: refusal-ignored fixed

- name: release-hides-loss
  violations: false-release late-notice lost-update overlap stale-write
  defects: release-hides-loss
  limits: no-fencing paused-holder

- name: release-hides-loss fixed
  violations: late-notice lost-update overlap stale-write
  limits: no-fencing paused-holder

- name: release-keeps-state
  violations: false-refusal stuck
  defects: release-keeps-state

- name: release-keeps-state fixed

- name: release-leaves-key
  violations: orphan
  defects: release-leaves-key

- name: release-leaves-key fixed

- name: release-not-retried
  violations: orphan
  defects: release-not-retried

- name: release-not-retried fixed

- name: release-under-ended-context
  violations: orphan
  defects: release-under-ended-context

- name: release-under-ended-context fixed

- name: release-without-grant
  violations: stray-release
  defects: release-without-grant

- name: release-without-grant fixed

- name: renewal-drops-expiry
  violations: leak stuck
  defects: renewal-drops-expiry

- name: renewal-drops-expiry fixed

- name: renewal-result-ignored
  violations: ignored-loss late-notice lost-update overlap stale-write
  defects: renewal-result-ignored
  limits: lost-key no-fencing

- name: renewal-result-ignored fixed
  violations: late-notice overlap
  limits: lost-key

- name: renewal-retakes-key
  violations: ignored-loss late-notice lost-update overlap stale-write
  defects: renewal-retakes-key
  limits: lost-key no-fencing

- name: renewal-retakes-key fixed
  violations: late-notice overlap
  limits: lost-key paused-holder
  needs: paused-holder/stay

- name: low-cap
  violations: aborted
  defects: low-cap

- name: low-cap fixed

- name: silent-cap
  violations: late-notice lost-update overlap stale-write
  defects: no-deadline silent-cap
  limits: no-fencing

- name: silent-cap fixed

- name: renewal-flood
  violations: renewal-flood
  defects: renewal-flood
  doubt: unknown

- name: renewal-flood fixed

- name: renewal-stops
  violations: aborted
  defects: renewal-stops

- name: renewal-stops fixed

- name: renewal-under-acquire-context
  violations: aborted
  defects: renewal-under-acquire-context
  doubt: missing-event

- name: renewal-under-acquire-context fixed

- name: renews-after-release
  violations: leak
  defects: renews-after-release

- name: renews-after-release fixed

- name: repeated-work
  violations: called-again late-notice
  defects: repeated-work
  limits: lost-key

- name: repeated-work fixed
  violations: late-notice
  limits: lost-key

- name: retry-storm
  violations: storm
  defects: retry-storm

- name: retry-storm fixed

- name: reused-token
  violations: late-notice
  defects: reused-token

- name: reused-token fixed
  violations: orphan
  limits: cut-off

- name: script-not-reloaded
  violations: orphan
  defects: script-not-reloaded

- name: script-not-reloaded fixed

- name: shared-token
  violations: lost-update no-lease overlap stale-write
  defects: shared-token

- name: shared-token fixed

- name: short-lease
  violations: lost-update overlap stale-write
  defects: short-lease
  limits: no-fencing

- name: short-lease fixed

- name: shrinking-lease
  violations: late-notice
  defects: shrinking-lease

- name: shrinking-lease fixed

- name: stale-hold
  violations: stuck
  defects: stale-hold

- name: stale-hold fixed

- name: stale-queue-entry
  violations: stuck
  defects: stale-queue-entry

- name: stale-queue-entry fixed

- name: stale-read
  violations: orphan
  defects: stale-read

- name: stale-read fixed

- name: start-resets-key
  violations: foreign-release late-notice lost-update overlap stale-write
  defects: start-resets-key
  limits: no-fencing

- name: start-resets-key fixed

- name: sticky-error
  violations: false-refusal stuck
  defects: sticky-error

- name: sticky-error fixed

- name: subscription-leak
  violations: leak
  defects: subscription-leak

- name: subscription-leak fixed

- name: trusts-client-clock
  violations: lost-update no-lease overlap stale-write
  defects: trusts-client-clock

- name: trusts-client-clock fixed

- name: unchecked-held
  violations: false-hold lost-update overlap stale-write
  defects: unchecked-held
  limits: lost-key no-fencing

- name: unchecked-held fixed
  violations: overlap
  limits: lost-key
  needs: lost-key/earlyEnd

- name: unchecked-release
  violations: false-release foreign-release late-notice lost-update overlap stale-write
  defects: unchecked-release
  limits: lost-key no-fencing

- name: unchecked-release fixed
  violations: late-notice lost-update overlap stale-write
  limits: lost-key no-fencing

- name: unchecked-renewal
  violations: aborted orphan zombie
  defects: unchecked-renewal
  limits: cut-off

- name: unchecked-renewal fixed
  violations: aborted orphan
  limits: cut-off

- name: unclaimed-grant
  violations: orphan stuck
  defects: missed-wakeup unclaimed-grant
  near-miss: cut-off/orphan cut-off/wait/3 late-request/orphan

- name: unclaimed-grant fixed

- name: waiter-deletes-key
  violations: foreign-release late-notice lost-update overlap stale-write
  defects: waiter-deletes-key
  limits: no-fencing

- name: waiter-deletes-key fixed

- name: waiter-renews-key
  violations: stuck zombie
  defects: waiter-renews-key

- name: waiter-renews-key fixed

- name: writer-not-alone
  violations: overlap
  defects: writer-not-alone

- name: writer-not-alone fixed

- name: wrong-answer
  violations: false-release
  defects: wrong-answer

- name: wrong-answer fixed

- name: zero-lease
  violations: late-notice overlap
  defects: zero-lease
  doubt: missing-event

- name: zero-lease fixed

- lock: forms/all/right
  scenario: read-write

- lock: forms/all/right
  scenario: reentrant

- lock: forms/all/right
  scenario: waiter-crash

- lock: forms/all/right
  scenario: late-grant

- lock: forms/all/right
  scenario: late-subscription

- lock: forms/all/right
  scenario: shutdown
  violations: aborted
  limits: early-close

- lock: forms/all/right
  scenario: drain
  violations: aborted
  limits: early-close

# These two locks panic if Unlock reports a loss, because no property forbids a false report.
- name: a repeated release reports no loss
  lock: forms/with-receipt
  scenario: |
    clients: 1
    sections: 2
    work: 1s
    faults: [reply-lost: {on: unlocked}]

- name: without a receipt it does
  lock: forms/without-receipt
  scenario: |
    clients: 1
    sections: 2
    work: 1s
    faults: [reply-lost: {on: unlocked}]
  violations: panic
  defects: panic

# The clean-up ends after a lease, and the client is cut off for all that time.
- name: a late copy of an abandoned try renews the key
  lock: forms/with-receipt
  scenario: sweep-tiny-a-evalsha1-expired-a-evalsha2-cut
  violations: orphan
  limits: late-request
  needs: late-request/orphan/2
