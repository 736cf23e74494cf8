# The causes of these runs depend on who sent a request, and when.

- name: one key
  lock: third/sleeps-long
  scenario: |
    clients: 3
    sections: 3
    work: 1s
    think: 0s
  violations: stuck
  defects: long-backoff

- name: a waiter that never wakes
  lock: third/deadlocks
  scenario: |
    clients: 2
    sections: 1
    think: 0s
    work: 1s
    wait: 1m
  violations: stuck
  defects: unexplained?long-backoff
  near-miss: cut-off/wait/2 lock-order/wait

- name: two keys in one order
  lock: third/sleeps-long
  scenario: |
    clients: 3
    sections: 3
    work: 1s
    think: 0s
    client: {keys: 2}
  violations: stuck
  defects: long-backoff

- name: a quick network
  lock: third/renews-once
  scenario: |
    clients: 2
    sections: 1
    think: 0s
    lease: 2s
    work: 8s
    network: 20ms
  violations: aborted
  defects: renewal-stops
  near-miss: fixed-lease/abort

- name: a slower network
  lock: third/renews-once
  scenario: |
    clients: 2
    sections: 1
    think: 0s
    lease: 2s
    work: 8s
    network: 30ms
  violations: aborted
  defects: renewal-stops
  near-miss: slow-network/abort

- name: a renewal on its way
  lock: third/none
  scenario: |
    clients: 1
    sections: 2
    client: {close: inside}
    lease: 2s
    work: 620ms..660ms
    network: 50ms
  violations: orphan
  limits: early-close
  needs: early-close/orphan

- name: a clean-up just ahead
  lock: half/none
  scenario: |
    clients: 1
    sections: 1
    client: {context-timeout: enabled, attempts: 1}
    wait: 1s
    faults: [message: {do: delay, by: 1014ms, on: command, command: SET}]
    work: 1s
  violations: orphan
  limits: late-request
  doubt: unknown
  needs: late-request/orphan

- name: a clean-up for one lease
  lock: half/undoes-for-one-lease
  scenario: |
    clients: 2
    sections: 1
    lease: 10s
    work: 3s
    think: 0s
    faults: [partition: {client: all, for: 50s, on: entered, after: 1s}]
  violations: orphan
  limits: late-request

- name: a release under the context of the caller
  lock: third/deletes-under-context
  scenario: |
    clients: 2
    sections: 1
    think: 0s
    client: {release-context: cancelled}
    work: 1s
  violations: orphan
  defects: release-under-ended-context

- name: an error that passes for a refusal
  lock: third/hides-errors
  scenario: |
    clients: 1
    sections: 1
    faults: [message: {do: error, part: reply, error: ERR, on: locked}]
    work: 1s
  violations: orphan
  defects: acquire-leaves-key

- name: a retaken key and no release
  lock: third/retakes-then-resigns
  scenario: |
    clients: 1
    sections: 1
    work: 15s
    faults: [delete: {keys: lock, on: entered, after: 1s}]
  violations: late-notice orphan
  defects: renewal-retakes-key
  limits: lost-key
  near-miss: early-close/orphan forbidden-command/orphan late-request/orphan/2 lock-order/orphan lost-key/orphan

- name: a release that is never sent
  lock: third/releases-from-renewer
  scenario: |
    clients: 2
    sections: 1
    think: 0s
    work: 15s
    faults: [refuse: {error: BUSY, for: 1s, at: 9500ms}]
  violations: orphan
  defects: release-leaves-key

- name: a refused release in the background
  lock: third/releases-from-renewer
  scenario: |
    clients: 2
    sections: 1
    think: 0s
    work: 1s
    faults: [refuse: {error: BUSY, for: 1s, on: releasing}]
  violations: orphan
  defects: release-not-retried

- name: an expiry in a second command
  lock: third/expires-after-set
  scenario: |
    clients: 2
    sections: 1
    think: 0s
    work: 1500ms
    faults: [message: {do: delay, by: 7s, on: command, command: PEXPIRE}]
  violations: orphan zombie
  defects: no-expiry
  limits: cut-off
  near-miss: late-request/renewal

- name: one goroutine sends all
  lock: third/deletes-through-one-goroutine
  scenario: |
    clients: 2
    sections: 3
    work: 5s
    faults: [delete: {keys: lock, on: entered, after: 1s, nth: 3}]
  violations: false-release foreign-release late-notice lost-update overlap stale-write
  defects: unchecked-release
  limits: lost-key no-fencing

- name: a second release with the same token
  lock: third/reuses-token+releases-twice
  scenario: |
    clients: 2
    sections: 2
    think: 0s
    work: 3s
  violations: late-notice lost-update overlap stale-write
  defects: reused-token
  limits: no-fencing

- name: a second release with its own token
  lock: third/releases-twice
  scenario: |
    clients: 2
    sections: 2
    think: 0s
    work: 3s

- name: a second release after a late renewal
  lock: third/reuses-token+releases-twice
  scenario: late-renewal
  violations: late-notice
  defects: reused-token

- name: a sibling with the same token hears of the grant first
  lock: third/constant-token
  scenario: |
    clients: 1
    sections: 1
    client: {threads: 2, lock-objects: own}
    think: 0s
    work: 100ms
    faults: [message: {do: delay, by: 50ms, part: reply, on: locked}]
  violations: foreign-release lost-update overlap stale-write
  defects: reused-token

- name: a sibling with the same token releases before the grant arrives
  lock: third/constant-token
  scenario: |
    clients: 1
    sections: 1
    client: {threads: 2, lock-objects: own}
    think: 0s
    work: 100ms
    faults: [message: {do: delay, by: 500ms, part: reply, on: locked}]
  violations: foreign-release
  defects: reused-token

- name: a sibling with its own token waits for a late grant
  lock: third/none
  scenario: |
    clients: 1
    sections: 1
    client: {threads: 2, lock-objects: own}
    think: 0s
    work: 100ms
    faults: [message: {do: delay, by: 50ms, part: reply, on: locked}]

- name: after a pause, a second try has the clock token of a sibling
  lock: plain/clock-token+flush-counter
  scenario: sweep-threads-a-set5-pause
  seed: 1
  violations: late-notice lost-update overlap stale-write
  defects: reused-token

- name: a sibling with the same clock token enters first
  lock: third/clock-token
  scenario: refused-tries
  seed: 1
  violations: lost-update no-lease overlap stale-write
  defects: reused-token

- name: a sibling with the same token draws its fence first
  lock: fencing/constant-token
  scenario: refused-tries
  seed: 1
  violations: foreign-release no-lease overlap
  defects: shared-token

- name: an unawaited release overtakes the next acquire
  lock: plain/check-then-delete+releases-unawaited+silent-release
  scenario: |
    clients: 2
    sections: 3
    think: 0s
    client: {reply-timeout: 2m}
    work: 10ms
    faults: [message: {do: delay, by: 61s, on: command, command: DEL, nth: 2, until: entered, plus: 2ms}]
  seed: 8
  violations: foreign-release orphan
  defects: check-then-delete
  limits: cut-off

- name: an unawaited release ends in the next hold
  lock: plain/check-then-delete+releases-unawaited+silent-release
  scenario: |
    clients: 1
    sections: 2
    think: 0s
    work: 4s
    lease: 6s
    faults: [message: {do: delay, by: 3s, part: reply, on: command, command: GET}]
  violations: late-notice orphan
  defects: check-then-delete
  limits: cut-off
