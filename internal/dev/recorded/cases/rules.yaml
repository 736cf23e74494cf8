# Runs on either side of each rule of a limit; see TestRulesOfLimits. A search found most of them.

- name: clock-skew abort
  lock: third/renews-once
  scenario: |
    clients: 3
    sections: 1
    lease: 1.5s
    work: 750ms..3.571s
    think: 0s..247ms
    faults:
      - toxic: {for: 6.47s, type: limit_data, stream: downstream, attributes: {bytes: 100}, on: renewed, after: 1.491s}
      - refuse: {for: 174ms, error: OOM, commands: [evalsha], on: checked, after: 1.947ms}
      - clock-rate: {for: 1.578s, rate: 0.9, on: command, command: eval, after: 484ms}
    limit: 38s
  seed: 1
  violations: aborted
  defects: renewal-stops
  limits: clock-skew
  needs: clock-skew/abort

- name: clock-skew wait
  lock: third/queues-2s
  scenario: |
    clients: 4
    sections: 1
    think: 0s
    lease: 3s
    work: 1s
    limit: 1m
    faults: [crash: {on: waiting, nth: 2, after: 100ms}, clock-jump: {by: -20s, at: 1100ms}]
  seed: 1
  violations: stuck
  limits: clock-skew
  needs: clock-skew/wait

- name: clock-skew wait near miss
  lock: third/sleeps-long
  scenario: |
    clients: 2
    sections: 2
    lease: 900ms
    work: 63ms..628ms
    think: 0s..335ms
    faults:
      - clock-rate: {for: 825ms, rate: 2, on: unlocked, after: 633µs}
    limit: 15s
  seed: 1
  violations: stuck
  defects: long-backoff
  near-miss: clock-skew/wait

- name: cut-off stay
  lock: third/none
  scenario: |
    clients: 2
    sections: 1
    think: 0s
    client: {before-write: ask}
    lease: 3s
    limit: 30s
    work: 1000ms
    faults: [partition: {for: 8s, on: entered, after: 500ms}]
  seed: 1
  violations: late-notice overlap
  limits: cut-off
  needs: cut-off/stay

- name: cut-off orphan near miss
  lock: half/never-tells
  scenario: |
    clients: 2
    sections: 1
    think: 0s
    lease: 2s
    work: 3s
    network: 500ms
  seed: 1
  violations: late-notice lost-update orphan overlap stale-write
  defects: acquire-leaves-key loss-not-reported renewal-stops
  limits: no-fencing
  near-miss: cut-off/orphan

- name: cut-off receipt
  lock: third/release-unread
  scenario: |
    clients: 2
    sections: 1
    think: 0s
    work: 1s
    faults: [delete: {keys: lock, on: checked}, partition: {for: 200ms, on: releasing}]
  seed: 1
  violations: false-release
  limits: cut-off
  needs: cut-off/receipt

- name: cut-off wait
  lock: third/none
  scenario: |
    clients: 2
    sections: 1
    think: 0s
    client: {reply-timeout: 13s}
    work: 300ms
    faults: [message: {do: drop, on: command, nth: 8}]
  seed: 1
  violations: stuck
  limits: cut-off
  needs: cut-off/wait

- name: forbidden-command keyOutlivedLease
  lock: third/no-undo
  scenario: |
    clients: 3
    sections: 2
    think: 0s
    lease: 3s
    limit: 30s
    work: 1s
    faults: [message: {do: error, call: 3, on: command, command: EVAL, nth: 1}]
  seed: 1
  violations: leak orphan stuck
  limits: forbidden-command
  needs: forbidden-command/standingKey

- name: forbidden-command breach
  lock: third/lists-tries
  scenario: |
    clients: 3
    sections: 2
    think: 0s
    lease: 3s
    limit: 30s
    work: 1s
    faults: [message: {do: error, call: 1, on: command, command: EVAL, nth: 1}]
  seed: 1
  violations: leak
  limits: forbidden-command
  needs: forbidden-command/breach

- name: forbidden-command crowd
  lock: semaphore/counter
  scenario: |
    clients: 3
    sections: 2
    think: 0s
    lease: 3s
    limit: 30s
    work: 1s
    faults: [message: {do: error, call: 1, on: command, command: EVAL, nth: 2}]
  seed: 1
  violations: overlap
  limits: forbidden-command
  needs: forbidden-command/crowd

- name: late-request keyOutlivedLease
  lock: third/lease-too-long
  scenario: |
    clients: 2
    sections: 2
    lease: 5s
    work: 139ms..1.386s
    think: 0s..277ms
    faults:
      - partition: {for: 9.316s, on: command, command: evalsha, every: 2}
    limit: 1m11s
  seed: 1
  violations: orphan
  defects: long-lease
  doubt: unknown

- name: lock-order wait
  lock: third/sleeps-long
  scenario: two-keys
  seed: 2
  violations: stuck
  limits: lock-order
  needs: lock-order/wait

- name: lost-key ruleBreach
  lock: third/checks-inside
  scenario: |
    clients: 2
    sections: 1
    think: 0s
    work: 1s
    faults: [delete: {keys: all, on: unlocked}]
  seed: 1
  violations: broken-rule
  limits: lost-key
  needs: lost-key/brokenRule

- name: lost-key abort
  lock: semaphore/sound
  scenario: |
    clients: 1
    sections: 1
    lease: 3s
    work: 2s
    faults: [delete: {keys: all, on: entered, after: 100ms}]
  seed: 1
  violations: aborted
  limits: lost-key
  needs: lost-key/abort

- name: paused-holder abort
  lock: semaphore/sound
  scenario: |
    clients: 2
    sections: 4
    lease: 3s
    work: 2.7s..3.3s
    think: 0s..1.108s
    client: {attempts: 2}
    faults:
      - pause: {for: 2.759s, on: command, command: eval, every: 2, after: 2.343ms}
    limit: 1m11s
  seed: 1
  violations: aborted
  limits: paused-holder
  needs: paused-holder/abort

- name: slow-network expiry
  lock: watchdog
  scenario: |
    clients: 2
    sections: 1
    think: 0s
    lease: 2s
    work: 3s
    network: 500ms
  seed: 1
  violations: late-notice overlap
  defects: no-deadline
  limits: slow-network
  needs: slow-network/expiry

- name: slow-network expiry near miss
  lock: half/never-tells
  scenario: |
    clients: 2
    sections: 1
    think: 0s
    lease: 2s
    work: 3s
    network: 300ms
  seed: 1
  violations: late-notice lost-update overlap stale-write
  defects: loss-not-reported renewal-stops
  limits: no-fencing
  near-miss: slow-network/expiry

- name: an old primary excuses nothing a lease later
  lock: third/release-unread
  scenario: |
    clients: 1
    sections: 4
    think: 0s
    lease: 3s
    work: 8s
    faults: [failover: {lag: 1us, old: primary, at: 100ms}, delete: {keys: lock, on: wrote, nth: 3}]
  seed: 1
  violations: false-release late-notice no-lease
  defects: release-hides-loss
  limits: lost-key
  near-miss: lost-key/twoPrimaries

# With links, the history shows that the renewal was already on its way, and no question arises.
- name: late-request renewal
  lock: third/releases-once
  scenario: |
    clients: 2
    sections: 1
    think: 0s
    lease: 3s
    limit: 30s
    work: 1500ms
    faults: [message: {do: delay, by: 700ms, on: command, command: EVAL, nth: 2}, refuse: {error: BUSY, for: 100ms, on: releasing}]
  seed: 1
  without-links: true
  violations: orphan zombie
  defects: release-not-retried
  limits: late-request
  needs: late-request/renewal
