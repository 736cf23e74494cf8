# The cases of rules and relations that no other case reaches; see coverage_test.go in internal/history/cause.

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
  defects: data-in-key?renewal-retakes-key data-in-key?unchecked-renewal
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
  defects: reused-token reused-token?unchecked-renewal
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
  defects: check-then-extend?unchecked-renewal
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
  defects: early-release?zero-lease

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
  defects: loss-not-reported zero-lease?early-release zero-lease?no-renewal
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
  defects: shrinking-lease?gives-up-early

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
  defects: ignores-context ignores-context?long-backoff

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
  defects: zero-lease?no-expiry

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
  defects: crossed-grant crossed-grant?unexplained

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
  defects: non-atomic-acquire non-atomic-acquire?shared-token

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
  defects: data-in-key?release-leaves-key data-in-key?renewal-retakes-key data-in-key?unchecked-renewal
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
