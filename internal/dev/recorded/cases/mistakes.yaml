# Each mistake of the matrix, in one style.

- name: check-then-set
  lock: plain/check-then-set
  scenario: thundering-herd
  violations: foreign-release lost-update overlap stale-write
  defects: non-atomic-acquire
  limits: no-fencing
  fails: overlap

- name: set-then-expire
  lock: plain-watch/set-then-expire
  scenario: crash-between-commands
  violations: leak stuck
  defects: no-expiry
  fails: stuck

- name: no-expiry
  lock: third/no-expiry
  scenario: crash-between-commands
  violations: leak stuck
  defects: no-expiry
  fails: stuck

- name: waiter-extends
  lock: half/waiter-extends
  scenario: crash
  violations: stuck zombie
  defects: waiter-renews-key
  fails: zombie

- name: lease-too-long
  lock: second/lease-too-long
  scenario: crash-between-commands
  violations: stuck
  defects: long-lease
  fails: stuck

- name: lease-too-short
  lock: late/lease-too-short
  scenario: cancelled-release
  violations: late-notice lost-update overlap stale-write
  defects: short-lease
  limits: no-fencing
  fails: overlap

- name: fails-open
  lock: subscriber/fails-open
  scenario: failed-acquire
  violations: lost-update no-lease overlap stale-write
  defects: fails-open
  doubt: missing-event
  fails: overlap

- name: enters-on-timeout
  lock: blocker/enters-on-timeout
  scenario: failed-acquire
  violations: lost-update no-lease overlap stale-write
  defects: enters-without-grant
  doubt: missing-event
  fails: overlap

- name: deletes-on-timeout
  lock: watch/deletes-on-timeout
  scenario: failed-acquire
  violations: foreign-release late-notice lost-update overlap stale-write
  defects: waiter-deletes-key
  limits: no-fencing
  doubt: missing-event
  fails: foreign-release

- name: steals
  lock: hash/steals
  scenario: overrun
  violations: foreign-release late-notice overlap
  defects: waiter-deletes-key
  fails: foreign-release

- name: no-undo
  lock: looker/no-undo
  scenario: cancelled-acquire
  violations: orphan
  defects: acquire-leaves-key
  fails: orphan

- name: own-token-unknown
  lock: short/own-token-unknown
  scenario: reply-lost
  violations: orphan
  defects: acquire-not-idempotent
  fails: orphan

- name: trusts-late-grant
  lock: long/trusts-late-grant
  scenario: slow-grant
  violations: late-notice overlap
  defects: lease-counted-from-reply
  limits: cut-off
  fails: overlap

- name: constant-token
  lock: fencing/constant-token
  scenario: cancelled-release
  violations: false-release foreign-release late-notice no-lease overlap
  defects: shared-token
  fails: overlap

- name: clock-token
  lock: plain/clock-token
  scenario: thundering-herd
  violations: lost-update no-lease overlap stale-write
  defects: shared-token
  fails: overlap

- name: late-fence
  lock: fencing/late-fence
  scenario: late-grant
  violations: late-notice old-fence overlap
  defects: late-fence late-grant-trusted
  limits: cut-off paused-holder
  fails: old-fence

- name: fence-expires
  lock: fencing/fence-expires
  scenario: expiry
  violations: old-fence
  defects: fence-repeats
  fails: old-fence

- name: endless-backoff
  lock: watch/endless-backoff
  scenario: crash
  violations: stuck
  defects: long-backoff
  fails: stuck

- name: ignores-context
  lock: second/ignores-context
  scenario: two-keys
  violations: blocked leak stuck
  defects: ignores-context
  limits: lock-order
  doubt: unknown
  fails: blocked

- name: missed-wakeup
  lock: hash/missed-wakeup
  scenario: late-subscription
  violations: stuck
  defects: missed-wakeup
  fails: stuck
  near-miss: cut-off/wait

- name: only-listens subscribes at the old primary
  lock: hash/only-listens
  scenario: sweep-brisk-subscribe1-failover
  violations: stuck
  defects: missed-wakeup

- name: missed-wakeup subscribes at the old primary
  lock: subscriber/missed-wakeup
  scenario: sweep-brisk-subscribe1-failover
  violations: stuck
  defects: missed-wakeup

- name: only-blocks blocks at the old primary
  lock: blocker/only-blocks
  scenario: sweep-brisk-blpop1-failover
  violations: stuck
  defects: missed-wakeup

- name: only-listens
  lock: subscriber/only-listens
  scenario: crash
  violations: stuck
  defects: missed-wakeup
  fails: stuck

- name: only-blocks
  lock: blocker/only-blocks
  scenario: crash
  violations: stuck
  defects: missed-wakeup
  fails: stuck

- name: keeps-subscription
  lock: subscriber/keeps-subscription
  scenario: cancelled-release
  violations: leak
  defects: subscription-leak
  fails: leak

- name: extends-any-key
  lock: fencing/extends-any-key
  scenario: eviction
  violations: foreign-renewal late-notice overlap
  defects: unchecked-renewal
  limits: lost-key
  fails: foreign-renewal

- name: check-then-extend
  lock: third/check-then-extend
  scenario: check-then-extend
  violations: aborted foreign-renewal
  defects: check-then-extend
  limits: cut-off
  fails: foreign-renewal

- name: renews-by-set
  lock: half/renews-by-set
  scenario: eviction
  violations: foreign-release ignored-loss late-notice lost-update overlap stale-write
  defects: renewal-retakes-key unchecked-renewal
  limits: lost-key no-fencing
  fails: foreign-release
  near-miss: forbidden-command/removal

- name: resurrects
  lock: second/resurrects
  scenario: resurrect-evicted
  violations: ignored-loss lost-update overlap stale-write
  defects: renewal-retakes-key
  limits: lost-key no-fencing
  fails: stale-write

- name: renewal-unread
  lock: late/renewal-unread
  scenario: resurrect-evicted
  violations: ignored-loss late-notice lost-update overlap stale-write
  defects: renewal-result-ignored
  limits: lost-key no-fencing
  in-version-4: {violations: late-notice lost-update overlap stale-write, defects: renewal-result-ignored, limits: lost-key no-fencing}
  fails: stale-write
  near-miss: paused-holder/stay

- name: error-renews
  lock: subscriber/error-renews
  scenario: last-moment
  violations: late-notice overlap
  defects: no-deadline
  limits: cut-off
  fails: overlap

- name: error-ends-renewals
  lock: blocker/error-ends-renewals
  scenario: renewal-fails-once
  violations: late-notice lost-update overlap stale-write
  defects: no-deadline renewal-stops
  limits: no-fencing
  fails: overlap

- name: error-aborts
  lock: watch/error-aborts
  scenario: renewal-fails-once
  violations: aborted
  defects: gives-up-early
  fails: aborted

- name: renews-under-acquire
  lock: hash/renews-under-acquire
  scenario: overrun
  violations: late-notice lost-update overlap stale-write
  defects: renewal-under-acquire-context
  limits: no-fencing
  fails: overlap
  near-miss: fixed-lease/expiry

- name: renewal-too-short
  lock: looker/renewal-too-short
  scenario: expiry
  violations: late-notice overlap
  defects: short-lease
  doubt: missing-event
  fails: overlap

- name: renewal-drops-expiry
  lock: short/renewal-drops-expiry
  scenario: crash-after-renewal
  violations: leak stuck
  defects: renewal-drops-expiry
  fails: stuck

- name: trusts-late-renewal
  lock: long/trusts-late-renewal
  scenario: slow-replies
  violations: late-notice overlap
  defects: lease-counted-from-reply
  limits: cut-off
  fails: overlap

- name: no-own-clock
  lock: blocker/no-own-clock
  scenario: last-moment
  violations: overlap
  defects: no-deadline
  limits: cut-off
  fails: overlap

- name: no-margin
  lock: watch/no-margin
  scenario: last-moment
  violations: aborted overlap
  defects: no-margin
  limits: cut-off
  fails: overlap

- name: never-tells
  lock: hash/never-tells
  scenario: last-moment
  violations: late-notice lost-update overlap stale-write
  defects: loss-not-reported
  limits: cut-off no-fencing
  fails: overlap

- name: held-if-present
  lock: looker/held-if-present
  scenario: still-held
  violations: false-hold lost-update overlap stale-write
  defects: unchecked-held
  limits: lost-key no-fencing
  fails: false-hold

- name: held-from-memory
  lock: short/held-from-memory
  scenario: still-held
  violations: false-hold lost-update overlap stale-write
  defects: unchecked-held
  limits: lost-key no-fencing
  fails: false-hold

- name: plain-delete
  lock: long/plain-delete
  scenario: failover
  violations: false-release foreign-release late-notice lost-update overlap stale-write
  defects: unchecked-release
  limits: lost-key no-fencing
  fails: foreign-release

- name: check-then-delete
  lock: fencing/check-then-delete
  scenario: check-then-delete
  violations: foreign-release late-notice
  defects: check-then-delete
  fails: foreign-release

- name: deletes-by-clock
  lock: plain/deletes-by-clock
  scenario: failover
  violations: false-release foreign-release late-notice lost-update overlap stale-write
  defects: unchecked-release
  limits: lost-key no-fencing
  fails: foreign-release

- name: releases-under-work
  lock: plain-watch/releases-under-work
  scenario: cancelled-release
  violations: orphan
  defects: release-under-ended-context
  fails: orphan

- name: releases-once
  lock: third/releases-once
  scenario: refused-release
  violations: orphan
  defects: release-not-retried
  fails: orphan

- name: release-unread
  lock: half/release-unread
  scenario: pause-before-write
  violations: false-release late-notice lost-update overlap stale-write
  defects: release-hides-loss
  limits: no-fencing paused-holder
  fails: false-release
  near-miss: cut-off/receipt

- name: renews-after-release
  lock: long/renews-after-release
  scenario: cancelled-release
  violations: leak
  defects: renews-after-release
  fails: leak

- name: script-loaded-once
  lock: fencing/script-loaded-once
  scenario: scripts-lost
  violations: orphan
  defects: script-not-reloaded
  fails: orphan

- name: inner-release-frees
  lock: hash/inner-release-frees
  scenario: reentrant
  violations: ignored-loss late-notice lost-update overlap stale-write
  defects: early-release
  limits: no-fencing
  fails: overlap
