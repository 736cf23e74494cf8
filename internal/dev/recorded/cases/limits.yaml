# A sound lock at each limit. Its near miss is a mistake that the limit must not excuse, or a scenario that
# stops short of it.

- name: split-vote
  lock: third/tries-majority
  scenario: redlock-try
  violations: all-refused no-lease
  defects: enters-without-grant
  limits: split-vote
  needs: split-vote/breach
  near-miss: lost-key/admission

- name: split-vote near miss
  lock: third/tries-majority
  scenario: |
    clients: 3
    servers: 3
    sections: 3
    think: 0s..1m
    client: {acquire: try}
    work: 1s

- name: late-timer
  lock: plain/keeps-claim+claim
  scenario: |
    clients: 2
    sections: 1
    think: 0s
    work: 50ms
    client: {ask-every: 2m, timer-delay: 1s..20s, attempts: 1, acquire-context: {deadline: 1s}}
    faults: [hang: {client: B, for: 55s, at: 119s}]
  violations: double-run
  limits: late-timer
  needs: late-timer/rerun

- name: late-timer near miss
  lock: plain/keeps-claim+claim
  scenario: |
    clients: 2
    sections: 1
    think: 0s
    work: 50ms
    client: {ask-every: 2m, timer-delay: 1s..20s, attempts: 1, acquire-context: {deadline: 1s}}
  doubt: unknown

- name: unfinished-work
  lock: third/checks-inside
  scenario: |
    clients: 2
    sections: 1
    think: 0s
    work: 1s
    faults: [crash: {on: entered, after: 100ms}]
  violations: broken-rule
  limits: unfinished-work
  needs: unfinished-work/brokenRule

- name: unfinished-work near miss
  lock: third/checks-before-the-lock
  scenario: |
    clients: 2
    sections: 1
    think: 0s
    work: 1s
  violations: broken-rule
  defects: rule-no-order-is-charged-twice

- name: early-close
  lock: third/none
  scenario: early-close
  violations: orphan
  limits: early-close

- name: early-close near miss
  lock: third/releases-under-work
  scenario: cancelled-release
  violations: orphan
  defects: release-under-ended-context

- name: lock-order
  lock: third/none
  scenario: two-keys
  violations: stuck
  limits: lock-order

- name: lock-order near miss
  lock: third/endless-backoff
  scenario: crash
  violations: stuck
  defects: long-backoff

- name: foreign-key
  lock: third/none
  scenario: |
    clients: 2
    sections: 1
    think: 0s
    limit: 2m
    faults: [overwrite: {expiry: never, on: entered}]
    work: 1s
  violations: late-notice leak stuck
  limits: foreign-key lost-key
  doubt: unknown
  needs: foreign-key/standingKey

- name: foreign-key near miss
  lock: third/no-expiry
  scenario: crash-between-commands
  violations: leak stuck
  defects: no-expiry

- name: lost-key
  lock: third/none
  scenario: eviction
  violations: late-notice overlap
  limits: lost-key

- name: lost-key near miss
  lock: third/lease-too-short
  scenario: |
    clients: 2
    sections: 1
    think: 0s
    work: 2s
    faults: [delete: {keys: all, at: 1s}]
  violations: late-notice lost-update overlap stale-write
  defects: short-lease
  limits: no-fencing
  doubt: unknown

- name: clock-skew
  lock: third/none
  scenario: clock-back
  violations: stuck
  limits: clock-skew

- name: clock-skew near miss
  lock: third/no-expiry
  scenario: clock-back
  violations: leak stuck
  defects: no-expiry
  near-miss: clock-skew/standingKey

- name: paused-holder
  lock: plain/none
  scenario: gc-pause
  violations: late-notice overlap
  limits: paused-holder

- name: paused-holder near miss
  lock: plain/never-tells
  scenario: |
    clients: 2
    sections: 1
    think: 0s
    work: 45s
    faults: [pause: {for: 5s, on: entered, after: 20s}]
  violations: late-notice lost-update overlap stale-write
  defects: loss-not-reported no-renewal
  limits: no-fencing
  near-miss: paused-holder/expiry

- name: late-write
  lock: plain/none
  scenario: delayed-write
  violations: lost-update stale-write
  limits: late-write no-fencing

- name: a write in time after an eviction
  lock: third/none
  scenario: |
    clients: 2
    sections: 1
    think: 0s
    work: 65s
    faults: [delete: {keys: lock, on: entered, after: 61s}]
  violations: late-notice lost-update overlap stale-write
  limits: lost-key no-fencing

- name: a write in time after a clock jump
  lock: third/none
  scenario: |
    clients: 2
    sections: 1
    think: 0s
    work: 65s
    faults: [clock-jump: {by: +36s, on: entered, after: 61s}]
  violations: late-notice lost-update overlap stale-write
  limits: clock-skew no-fencing

- name: late-write near miss
  lock: plain/never-tells
  scenario: |
    clients: 2
    sections: 1
    think: 0s
    work: 45s
    faults: [delayed-write: {by: 1s, on: entered}]
  violations: late-notice lost-update overlap stale-write
  defects: loss-not-reported no-renewal
  limits: no-fencing
  near-miss: fixed-lease/expiry

- name: forbidden-command
  lock: third/releases-once
  scenario: |
    clients: 2
    sections: 1
    think: 0s
    work: 1s
    faults: [message: {do: error, call: 1, on: command, command: EVAL, script: del}]
  violations: orphan
  limits: forbidden-command
  needs: forbidden-command/orphan

- name: forbidden-command near miss
  lock: third/releases-once
  scenario: refused-release
  violations: orphan
  defects: release-not-retried

- name: late-request
  lock: half/none
  scenario: |
    clients: 1
    sections: 1
    work: 1s
    faults: [message: {do: delay, by: 10s, on: locking}]
  violations: orphan
  limits: late-request

- name: late-request near miss
  lock: half/no-undo
  scenario: cancelled-acquire
  violations: orphan
  defects: acquire-leaves-key

- name: cut-off
  lock: third/releases-once
  scenario: |
    clients: 2
    sections: 1
    think: 0s
    work: 1s
    faults: [partition: {for: 40s, on: releasing}]
  violations: orphan
  limits: cut-off

- name: cut-off near miss
  lock: third/releases-once
  scenario: refused-release
  violations: orphan
  defects: release-not-retried

- name: slow-network
  lock: late/none
  scenario: |
    clients: 2
    sections: 1
    think: 0s
    lease: 2s
    work: 3s
    network: 200ms
  violations: aborted
  limits: slow-network
  doubt: missing-event
  fails: false-alarm
  needs: slow-network/abort

- name: slow-network near miss
  lock: third/cap-1
  scenario: |
    clients: 2
    sections: 1
    think: 0s
    lease: 2s
    work: 8s
    network: 30ms
  violations: aborted
  limits: cap
  needs: cap/abort

- name: lost-counter
  lock: fencing/none
  scenario: redis-restart
  violations: late-notice old-fence overlap
  limits: lost-counter lost-key

- name: lost-counter near miss
  lock: fencing/fence-expires
  scenario: eviction
  violations: late-notice overlap
  limits: lost-key

- name: unfenced-read
  lock: fencing/none
  scenario: unfenced-read
  violations: late-notice lost-update overlap stale-write
  limits: paused-holder unfenced-read
  needs: paused-holder/expiry unfenced-read/tokens

- name: unfenced-read near miss
  lock: third/none
  scenario: unfenced-read
  violations: late-notice lost-update overlap stale-write
  limits: no-fencing paused-holder

- name: no-fencing
  lock: third/none
  scenario: failover
  violations: late-notice lost-update overlap stale-write
  limits: lost-key no-fencing

- name: no-fencing near miss
  lock: fencing/none
  scenario: failover
  violations: late-notice lost-update old-fence overlap stale-write
  limits: lost-counter lost-key
  needs: lost-counter/tokens

- name: cap
  lock: third/cap-3
  scenario: overrun
  violations: aborted
  limits: cap

- name: cap near miss
  lock: third/cap-1
  scenario: overrun
  violations: aborted
  defects: renewal-stops

- name: no-cap
  lock: third/none
  scenario: hung-holder
  violations: starved
  limits: no-cap
  needs: no-cap/breach

- name: no-cap near miss
  lock: third/cap-3
  scenario: hung-holder
  violations: late-notice overlap
  limits: cap paused-holder
  needs: cap/expiry

- name: fixed-lease
  lock: plain/none
  scenario: expiry
  violations: aborted
  limits: fixed-lease
  doubt: does-not-apply

- name: fixed-lease near miss
  lock: plain/never-tells
  scenario: expiry
  violations: late-notice lost-update overlap stale-write
  defects: loss-not-reported no-renewal
  limits: no-fencing

- name: slow-rollback
  lock: plain/none
  scenario: |
    clients: 2
    sections: 1
    think: 0s
    work: 45s
    rollback: 5s
  violations: aborted overlap
  limits: fixed-lease slow-rollback
  doubt: does-not-apply
  needs: fixed-lease/expiry slow-rollback/stay

- name: slow-rollback near miss
  lock: plain/no-margin
  scenario: |
    clients: 2
    sections: 1
    think: 0s
    work: 45s
    rollback: 5s
  violations: aborted overlap
  defects: no-margin
  limits: fixed-lease
  doubt: does-not-apply

- name: fair-turn
  lock: third/queues-8s
  scenario: |
    clients: 4
    sections: 1
    work: 2s
    think: 0s..300ms
    faults: [pause: {for: 1m, on: waiting, nth: 2, after: 100ms}, pause: {for: 1m, on: waiting, nth: 3, after: 100ms}]
  violations: stuck
  limits: fair-turn
  needs: fair-turn/wait

- name: fair-turn near miss
  lock: third/queues-1h
  scenario: |
    clients: 4
    sections: 1
    work: 2s
    think: 0s..300ms
    faults: [pause: {for: 1m, on: waiting, nth: 2, after: 100ms}, pause: {for: 1m, on: waiting, nth: 3, after: 100ms}]
  violations: stuck
  defects: stale-queue-entry

- name: work beyond its declaration
  lock: plain/never-tells+max-work=2s
  scenario: expiry
  seed: 1
  violations: late-notice lost-update overlap stale-write
  limits: no-fencing outlasted-lease
