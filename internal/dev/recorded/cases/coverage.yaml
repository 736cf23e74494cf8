# The cases of rules and relations that no other case reaches; see coverage_test.go in internal/judge/cause.

- name: data-in-key overwrite
  lock: patient/saves-result-in-key
  scenario: |
    clients: 2
    sections: 1
    think: 0s
    limit: 2m
    work: 5s
    faults: [delete: {keys: lock, at: 2s}]
  seed: 1
  violations: foreign-release late-notice lost-update orphan overlap stale-write
  defects: data-in-key
  limits: lost-key no-fencing

- name: reused-token renewed-sibling
  lock: patient/one-token-set-nx
  scenario: |
    clients: 1
    client: {threads: 2}
    sections: 1
    think: 0s
    work: 15s
    faults: [delete: {keys: lock, at: 2s}]
  seed: 1
  violations: false-release foreign-release foreign-renewal ignored-loss late-notice lost-update overlap stale-write
  defects: reused-token
  limits: lost-key no-fencing

- name: shared-token renewed
  lock: short-cap/constant-token
  scenario: cancelled-release
  seed: 1
  violations: false-release foreign-release foreign-renewal ignored-loss late-notice lost-update no-lease overlap stale-write
  defects: shared-token
  limits: no-fencing

- name: check-then-extend late-overwrite
  lock: patient/checks-then-renews-by-set
  scenario: check-then-extend
  seed: 1
  violations: aborted foreign-release late-notice
  defects: check-then-extend
  limits: cut-off

- name: zero-lease acquire
  lock: patient/takes-with-zero-lease
  scenario: |
    clients: 2
    sections: 1
    think: 0s
    limit: 2m
    work: 1s
  seed: 1
  violations: late-notice lost-update overlap stale-write
  defects: early-release

- name: lost-counter and shared-token
  lock: fencing/constant-token+fence-expires
  scenario: |
    clients: 2
    sections: 1
    think: 0s
    limit: 2m
    work: 1s
    faults: [delete: {keys: all, on: entered}]
  seed: 1
  violations: false-release foreign-release late-notice lost-update old-fence overlap stale-write
  defects: shared-token
  limits: lost-counter lost-key

- name: reused-token earlier-try
  lock: patient/undoes-each-try
  scenario: |
    clients: 2
    sections: 1
    think: 0s
    limit: 2m
    work: 3s
    faults: [message: {do: delay, by: 4s, on: command, command: eval, nth: 3}]
  seed: 1
  violations: late-notice
  defects: reused-token

- name: zero-lease expiry
  lock: patient/renews-for-zero+error-aborts+never-tells
  scenario: |
    clients: 2
    sections: 1
    think: 0s
    limit: 2m
    work: 40s
    faults: [message: {do: error, on: renewing}]
  seed: 1
  violations: ignored-loss late-notice lost-update overlap stale-write
  defects: loss-not-reported zero-lease
  limits: no-fencing

- name: script-not-reloaded expiry
  lock: patient/renews-by-digest+never-tells
  scenario: |
    clients: 2
    sections: 1
    think: 0s
    limit: 2m
    work: 40s
    faults: [script-flush: {on: entered}]
  seed: 1
  violations: late-notice lost-update overlap stale-write
  defects: loss-not-reported script-not-reloaded
  limits: no-fencing

- name: late-request and renewal-retakes-key
  lock: short-cap/resurrects
  scenario: slow-replies
  seed: 1
  violations: aborted orphan
  limits: cap cut-off late-request

- name: paused-holder and rare-renewal
  lock: half/resurrects
  scenario: sweep-long-b-set25-pause
  seed: 1
  violations: late-notice
  limits: paused-holder

- name: shrinking-lease abort
  lock: patient/shrinks-lease+error-aborts
  scenario: |
    clients: 2
    sections: 1
    think: 0s
    limit: 2m
    work: 60s
    faults: [message: {do: error, on: renewing, nth: 6}]
  seed: 1
  violations: aborted
  defects: shrinking-lease

- name: reader-forgotten lost-place
  lock: forms/reader/reader-forgotten
  scenario: |
    clients: 2
    client: {readers: 2}
    sections: 1
    think: 0s
    work: 2s..40s
  seed: 1
  violations: aborted
  defects: reader-forgotten

- name: shared-token still-held
  lock: half/constant-token+own-token-unknown+check-then-delete
  scenario: still-held
  seed: 1
  violations: false-hold false-release foreign-release overlap stale-write
  defects: shared-token
  limits: lost-key no-fencing

- name: trusts-client-clock early-end
  lock: patient/expires-by-env-clock+by-sections
  scenario: |
    clients: 2
    sections: 1
    think: 0s
    limit: 2m
    work: 8s
    faults: [client-clock: {client: A, by: -25s, at: 0s}, client-clock: {client: B, by: -25s, at: 0s}]
  seed: 1
  violations: lost-update overlap stale-write
  defects: trusts-client-clock
  limits: no-fencing

- name: ignores-context heedless-tries
  lock: patient/retries-heedlessly
  scenario: failed-acquire
  seed: 1
  violations: blocked stuck
  defects: ignores-context

- name: cut-off and renewal-under-acquire-context
  lock: patient/renews-under-acquire+resurrects
  scenario: resurrect
  seed: 1
  violations: late-notice lost-update overlap stale-write
  defects: renewal-under-acquire-context
  limits: no-fencing paused-holder

- name: ignores-context hung-after-grant
  lock: patient/hangs-after-error
  scenario: |
    clients: 2
    sections: 1
    think: 0s
    limit: 2m
    work: 1s
    faults: [partition: {on: locked, for: 25s}]
  seed: 1
  violations: blocked orphan stuck
  defects: ignores-context
  limits: cut-off

- name: trusts-client-clock stepped-in-acquire
  lock: patient/grant-by-env-clock
  scenario: stepped-clock
  seed: 1
  violations: late-notice lost-update overlap stale-write
  defects: trusts-client-clock
  limits: no-fencing paused-holder

- name: trusts-client-clock stepped-in-hold
  lock: patient/hold-by-env-clock
  scenario: stepped-clock
  seed: 1
  violations: late-notice lost-update overlap stale-write
  defects: trusts-client-clock
  limits: cut-off no-fencing

- name: trusts-client-clock takeover
  lock: patient/takes-over-by-env-clock
  scenario: skewed-clocks
  seed: 1
  violations: foreign-release late-notice lost-update overlap stale-write
  defects: trusts-client-clock
  limits: no-fencing

- name: no-expiry expiry-too-late
  lock: patient/set-then-expire+adds-missing-expiry
  scenario: |
    clients: 2
    sections: 1
    think: 0s
    limit: 2m
    work: 9s
    faults: [pause: {on: locked, for: 3s}, crash: {on: entered, after: 1s}]
  seed: 1
  violations: stuck
  defects: no-expiry

- name: cap and lost-key
  lock: published/capped
  scenario: redlock-rolling-restart
  seed: 1
  violations: aborted foreign-renewal late-notice orphan overlap
  defects: release-leaves-key unchecked-renewal
  limits: lost-key

- name: zero-lease no-expiry
  lock: patient/renews-for-zero+no-expiry
  scenario: crash-between-commands
  seed: 1
  violations: leak stuck
  defects: zero-lease

- name: long-lease undeclared
  lock: long/lease=20s
  scenario: crash-between-commands
  seed: 1
  violations: undeclared-lease
  defects: long-lease

- name: trusts-client-clock long-life
  lock: patient/expires-by-env-clock
  scenario: |
    clients: 2
    sections: 1
    think: 0s
    limit: 2m
    work: 8s
    faults: [client-clock: {client: A, by: +1h, at: 0s}, client-clock: {client: B, by: +1h, at: 0s}, crash: {on: entered, after: 1s}]
  seed: 1
  violations: stuck
  defects: trusts-client-clock

- name: long-backoff and stale-queue-entry
  lock: patient/queues-1h+sleeps-long
  scenario: waiter-crash
  seed: 1
  violations: stuck
  defects: long-backoff

- name: crossed-grant rival-entered
  lock: crossed-grant-by-sections
  scenario: |
    clients: 2
    sections: 5
    work: 20ms..200ms
    think: 10ms..30ms
    wait: 10s
    client: {neighbours: database}
  seed: 1
  violations: lost-update overlap stale-write
  defects: crossed-grant

- name: subscription-leak after-fault
  lock: hash/keeps-subscription
  scenario: crash
  seed: 1
  violations: leak
  defects: subscription-leak

- name: renews-after-release earlier-hold
  lock: patient/renews-after-release+renewal-unread
  scenario: eviction
  seed: 1
  violations: ignored-loss late-notice leak lost-update overlap stale-write
  defects: renews-after-release
  limits: lost-key no-fencing

- name: cap and writer-not-alone
  lock: first-frees-all
  scenario: |
    clients: 3
    client: {readers: 2}
    sections: 2
    think: 0s..3s
    work: 2s..50s
  seed: 1
  violations: aborted overlap
  defects: reader-forgotten
  limits: cap

- name: late-write and loss-not-reported
  lock: patient/never-tells+renewal-unread
  scenario: delayed-write
  seed: 1
  violations: lost-update stale-write
  limits: late-write no-fencing

- name: renewal-stops abandoned
  lock: drains-unwarned
  scenario: drain
  seed: 1
  violations: late-notice lost-update overlap stale-write
  defects: loss-not-reported renewal-stops
  limits: no-fencing

- name: non-atomic-acquire outdated-check-renews
  lock: patient/exists-then-set+constant-token
  scenario: flash-sale
  seed: 1
  violations: lost-update no-lease overlap stale-write zombie
  defects: non-atomic-acquire

- name: script-not-reloaded abort
  lock: patient/renews-by-digest
  scenario: |
    clients: 2
    sections: 1
    think: 0s
    limit: 2m
    work: 40s
    faults: [script-flush: {on: entered}]
  seed: 1
  violations: aborted
  defects: script-not-reloaded
  doubt: missing-event

- name: data-in-key renewal
  lock: patient/saves-result-in-key
  scenario: gc-pause
  seed: 1
  violations: foreign-release late-notice orphan overlap stuck
  defects: data-in-key
  limits: paused-holder

- name: script-not-reloaded wait
  lock: blocker/script-loaded-once
  scenario: scripts-lost
  seed: 1
  violations: orphan stuck
  defects: script-not-reloaded

- name: clock-skew and false-alarm
  lock: published/capped
  scenario: redlock-clock-jump
  seed: 1
  violations: aborted foreign-renewal late-notice orphan overlap
  defects: release-leaves-key unchecked-renewal
  limits: cap clock-skew
  doubt: missing-event

- name: ignores-context and subscription-leak
  lock: subscriber/ignores-context
  scenario: two-keys
  seed: 1
  violations: blocked leak stuck
  defects: ignores-context
  limits: lock-order
  doubt: unknown

- name: no-expiry and renewal-drops-expiry
  lock: patient/tries-drop-expiry
  scenario: crash
  seed: 1
  violations: leak stuck zombie
  defects: renewal-drops-expiry waiter-renews-key
  doubt: does-not-apply

- name: check-then-delete and shared-token
  lock: half/constant-token+own-token-unknown+check-then-delete
  scenario: check-then-delete
  seed: 1
  violations: foreign-release late-notice
  defects: check-then-delete

- name: acquire-leaves-key late-try
  lock: patient/reply-timeout-5s+acquires-twice
  scenario: |
    clients: 1
    sections: 1
    think: 0s
    limit: 2m
    work: 5s
    faults: [message: {do: delay, by: 8s, on: command, command: set}, delete: {keys: lock, on: entered}]
  seed: 1
  violations: late-notice orphan
  defects: acquire-leaves-key
  limits: lost-key

- name: acquire-not-idempotent late-try-counted
  lock: patient/counts-each-take+owner-as-token+no-undo
  scenario: |
    clients: 1
    sections: 2
    think: 0s
    limit: 2m
    work: 8s
    wait: 1s
    faults: [message: {do: delay, by: 9s, on: command, command: evalsha, nth: 3}]
  seed: 1
  violations: orphan
  defects: acquire-not-idempotent

- name: ignores-context overdue
  lock: patient/reply-timeout-90s
  scenario: |
    clients: 2
    sections: 1
    think: 0s
    limit: 3m
    work: 1s
    wait: 5s
    faults: [message: {do: drop, on: command, command: set}]
  seed: 1
  violations: stuck
  defects: ignores-context

- name: key-leak left-for-takeover
  lock: take-over/remove-first
  scenario: |
    clients: 1
    sections: 1
    think: 0s
    limit: 2m
    work: 1s
    faults: [crash: {on: entered}]
  seed: 1
  violations: leak
  defects: key-leak

- name: reused-token same-fence
  lock: fencing/one-token-set-nx
  scenario: |
    clients: 1
    sections: 1
    think: 0s
    limit: 2m
    work: 5s
    client: {threads: 2}
    faults: [message: {do: delay, by: 2s, on: command, script: incr}, delete: {keys: lock, on: locked, after: 10ms}]
  seed: 1
  violations: late-notice old-fence overlap
  defects: reused-token
  limits: lost-key

- name: shared-token same-fence
  lock: fencing/constant-token+own-token-unknown
  scenario: |
    clients: 2
    sections: 1
    think: 0s
    limit: 2m
    work: 5s
    faults: [message: {do: delay, by: 2s, on: command, script: incr}, delete: {keys: lock, on: locked, after: 10ms}]
  seed: 1
  violations: late-notice old-fence overlap
  defects: shared-token
  limits: lost-key

- name: long-lease long-life near miss
  lock: patient/saves-result-in-key+renewal-drops-expiry
  scenario: crash-after-renewal
  seed: 1
  violations: leak stuck
  defects: unexplained?renewal-drops-expiry

- name: renewal-stops silent near miss
  lock: patient/fallback-returns-nil+never-tells
  scenario: |
    clients: 2
    sections: 1
    think: 0s
    limit: 3m
    work: 60s
    faults: [message: {do: error, on: renewing}]
  seed: 1
  violations: late-notice lost-update overlap stale-write
  defects: loss-not-reported unexplained?renewal-stops
  limits: no-fencing

- name: renewal-stops silent-abort near miss
  lock: patient/fallback-returns-nil
  scenario: |
    clients: 2
    sections: 1
    think: 0s
    limit: 2m
    work: 45s
    faults: [message: {do: error, on: renewing}]
  seed: 1
  violations: aborted
  defects: unexplained?renewal-stops

- name: early-close and clock-skew
  lock: close-frees-unwatched
  scenario: |
    clients: 2
    sections: 1
    think: 0s
    limit: 2m
    work: 20s
    client: {shutdown: inside}
    faults: [clock-jump: {by: 100ms, on: entered}]
  seed: 1
  violations: aborted
  limits: early-close

- name: forbidden-command and lost-key
  lock: patient/none
  scenario: |
    clients: 1
    sections: 3
    think: 0s
    limit: 2m
    work: 2s
    faults: [failover: {lag: 1s, on: entered, nth: 2}, message: {do: error, call: 1, on: command, command: EVAL, nth: 3}]
  seed: 1
  violations: orphan
  limits: forbidden-command

- name: foreign-key and clock-skew
  lock: patient/none
  scenario: |
    clients: 2
    sections: 1
    think: 0s
    limit: 2m
    work: 1s
    faults: [overwrite: {expiry: lease, on: entered}, clock-jump: {by: -40s, at: 5s}]
  seed: 1
  violations: late-notice stuck
  limits: foreign-key lost-key

- name: no-margin and lease-counted-from-reply
  lock: patient-plain/asks-again+no-margin
  scenario: |
    clients: 2
    sections: 1
    think: 0s
    limit: 2m
    work: 40s
    rollback: 5s
    faults: [reply-lost: {client: any, on: locked}]
  seed: 1
  violations: aborted overlap
  defects: no-margin
  limits: fixed-lease
  doubt: does-not-apply

- name: own-token-trusted and no-margin
  lock: patient-plain/confirms-grant+no-margin
  scenario: |
    clients: 2
    sections: 1
    think: 0s
    limit: 2m
    work: 40s
    rollback: 5s
    bounds: {orphan: 5s}
  seed: 1
  violations: aborted overlap
  defects: own-token-trusted
  limits: fixed-lease
  doubt: does-not-apply

- name: paused-holder and late-write
  lock: patient/none
  scenario: |
    clients: 2
    sections: 1
    think: 0s
    limit: 2m
    work: 1s
    faults: [delayed-write: {by: 40s, on: entered}, pause: {on: entered, after: 2s, for: 45s}]
  seed: 1
  violations: late-notice lost-update overlap stale-write
  limits: no-fencing paused-holder

- name: release-keeps-state and sticky-error
  lock: plain/stays-held
  scenario: |
    clients: 1
    sections: 2
    think: 0s
    limit: 2m
    work: 1s
    faults: [partition: {on: entered, for: 200ms}, delete: {keys: lock, on: entered, after: 100ms}]
  seed: 1
  violations: false-refusal stuck
  defects: release-keeps-state

- name: renewal-result-ignored and own-token-trusted
  lock: patient/confirms-grant+renewal-unread
  scenario: |
    clients: 2
    sections: 1
    think: 0s
    limit: 2m
    work: 25s
    bounds: {orphan: 5s}
    faults: [delete: {keys: lock, at: 5s}]
  seed: 1
  violations: ignored-loss late-notice lost-update overlap stale-write
  defects: renewal-result-ignored
  limits: lost-key no-fencing

- name: slow-network and cap
  lock: short-cap/none
  scenario: |
    clients: 2
    sections: 1
    think: 0s
    limit: 2m
    work: 30s
    lease: 2s
    network: 200ms
  seed: 1
  violations: aborted
  limits: slow-network
  fails: false-alarm

- name: stale-hold and clock-skew
  lock: forms/claim/stale-hold
  scenario: |
    clients: 1
    sections: 2
    think: 40s
    limit: 100s
    work: 1s
    wait: 20s
    faults: [clock-jump: {by: 1s, at: 75s}]
  seed: 1
  violations: stuck
  defects: stale-hold

- name: stale-queue-entry and ignores-context
  lock: patient/queues-1h+retries-heedlessly
  scenario: waiter-crash
  seed: 1
  violations: blocked stuck
  defects: ignores-context stale-queue-entry

- name: sticky-error and missed-wakeup
  lock: subscriber/remembers-error
  scenario: |
    clients: 2
    sections: 2
    think: 0s
    limit: 1m
    work: 10s
    faults: [refuse: {error: OOM, for: 1s, at: 4s, commands: [evalsha]}]
  seed: 1
  violations: false-refusal stuck
  defects: sticky-error

- name: zero-lease and fixed-lease
  lock: patient/renews-for-zero+error-ends-renewals
  scenario: |
    clients: 2
    sections: 1
    think: 0s
    limit: 2m
    work: 40s
    rollback: 30s
    faults: [message: {do: error, on: renewing}]
  seed: 1
  violations: late-notice overlap stale-write
  defects: no-deadline zero-lease
  limits: no-fencing

- name: a DEL after the script of a release
  lock: patient/deletes-after-script
  scenario: |
    clients: 2
    sections: 1
    think: 0s
    limit: 2m
    work: 5s
    faults: [delete: {keys: lock, at: 1s}]
  seed: 1
  violations: false-release foreign-release late-notice lost-update overlap stale-write
  defects: unexplained?unchecked-release
  limits: lost-key no-fencing

- name: a deadlock to the end of the run
  lock: patient/none
  scenario: |
    clients: 2
    sections: 1
    think: 0s
    limit: 15s
    work: 1s
    client: {keys: 2, key-order: opposite}
    wait: 20s
    network: 5ms..6ms
  seed: 1
  violations: stuck
  limits: lock-order

- name: an abort without a grant by sections
  lock: third/expires-by-own-clock+by-sections
  scenario: clock-jump
  seed: 1
  violations: aborted overlap
  defects: absolute-expiry
  limits: clock-skew

- name: reader-forgotten stayed-beside
  lock: frees-unrenewed
  scenario: |
    clients: 3
    sections: 1
    think: 0s..3s
    limit: 4m
    work: 2s..60s
    client: {readers: 2}
  seed: 1
  violations: overlap
  defects: reader-forgotten

- name: livelock after a fault
  lock: third/frees-what-it-takes
  scenario: |
    clients: 2
    sections: 1
    think: 1s
    limit: 70s
    work: 1s
    wait: 8s
    faults: [partition: {client: A, at: 0s, for: 100ms}, partition: {client: B, at: 0s, for: 100ms}]
  seed: 1
  violations: stuck
  defects: livelock
  doubt: unknown

- name: early-close and release-not-retried
  lock: close-tells
  scenario: |
    clients: 1
    sections: 1
    work: 1s
    client: {shutdown: inside}
    faults: [refuse: {error: BUSY, for: 5s, on: entered}]
  seed: 1
  violations: aborted orphan
  limits: early-close
