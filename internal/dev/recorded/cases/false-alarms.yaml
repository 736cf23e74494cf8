# In each of these runs, a sound lock does something that a broken lock does too.

- name: a renewal arrives after the release
  lock: guarded
  scenario: |
    clients: 1
    sections: 2
    client: {close: inside}
    lease: 2s
    work: 1s..2148ms
    network: 50ms
  seed: 2
  violations: aborted orphan
  limits: early-close

- name: a slow clock keeps a key whose owner was cut off until its lease ended
  lock: guarded
  scenario: |
    clients: 1
    sections: 1
    lease: 5s
    work: 2s
    faults: [clock-rate: {rate: 0.1, for: 10s, on: entered}, partition: {for: 6970ms, on: renewed}]
  seed: 826379
  violations: orphan
  limits: clock-skew cut-off
  needs: clock-skew/standingKey cut-off/orphan

- name: a clock that steps back keeps a key whose release was refused
  lock: fair
  scenario: |
    clients: 1
    sections: 1
    lease: 2s
    work: 71ms..711ms
    faults: [clock-jump: {by: -1s, on: entered}, refuse: {error: BUSY, for: 1648ms, on: entered}]
  seed: 1
  violations: orphan
  limits: clock-skew cut-off

- name: "the lock gives up during a delayed write, and its last renewal still arrives"
  lock: guarded
  scenario: |
    clients: 2
    sections: 1
    lease: 1500ms
    work: 1s
    think: 0s..419ms
    faults: [delayed-write: {by: 2s, on: entered}, client-pause: {for: 1144ms, on: command, nth: 7}]
  seed: 645844
  violations: lost-update overlap stale-write
  limits: cut-off late-write no-fencing
  needs: late-write/stay

- name: the clean-up of an earlier try asks Redis after the loss
  lock: fenced
  scenario: |
    clients: 3
    sections: 1
    lease: 2s
    wait: 2682ms
    work: 2s
    faults: [clock-jump: {by: +2s, on: entered, nth: 2}, redis-restart: {data: lost, for: 2s, on: entered, after: 2s}]
  seed: 4
  violations: old-fence overlap
  limits: clock-skew lost-counter

- name: the lease ends while the reply to its first renewal is on its way
  lock: fair
  scenario: |
    clients: 2
    sections: 1
    lease: 3s
    work: 2s
    think: 1500ms..3270ms
    network: 1ms..20ms
    faults:
    - failover: {lag: 1us, on: entered, after: 3029ms}
    - client-pause: {for: 1s, on: entered}
    - pause: {for: 1s, on: entered}
    - partition: {for: 17848ms, at: 10ms}
  seed: 300128
  violations: aborted
  limits: cut-off

- name: a failover brings back the holder's previous token
  lock: guarded
  scenario: |
    clients: 2
    sections: 2
    lease: 5s
    work: 5s
    faults: [hang: {for: 5s, on: releasing}, failover: {lag: 1s, on: unlocked, after: 5875ms}]
  seed: 380165

- name: the lock gives up while its holder hangs
  lock: fenced
  scenario: |
    clients: 3
    sections: 1
    lease: 3s
    work: 1us
    think: 0s..1191ms
    network: 1ms..20ms
    faults:
    - partition: {client: all, mode: drop, for: 2938ms, on: command, command: EVAL, nth: 2}
    - delayed-write: {by: 1s, on: entered}
    - hang: {client: A, for: 5s, on: entered}
  seed: 3
  violations: late-notice overlap
  limits: cut-off paused-holder

- name: a token repeats in a grant that comes at the end of the run
  lock: fenced
  scenario: |
    clients: 2
    sections: 1
    lease: 1500ms
    work: 1s
    faults: [delete: {keys: all, on: entered}, refuse: {error: LOADING, for: 1s, on: command, every: 4}]
  seed: 90
  violations: late-notice old-fence
  limits: lost-counter lost-key
  doubt: unknown

- name: "a clock that steps back hides the renewals, and then steps forward"
  lock: guarded
  scenario: |
    clients: 2
    sections: 2
    lease: 3s
    work: 1500ms..3258ms
    faults: [clock-jump: {by: +3s, on: renewed, after: 3422ms}, clock-jump: {by: -3s, on: entered, every: 2}]
  seed: 906858
  violations: overlap
  limits: clock-skew
  needs: clock-skew/earlyEnd

- name: a clock that steps forward ends the key between the two commands of a renewal
  lock: fenced
  scenario: |
    clients: 2
    sections: 1
    lease: 900ms
    work: 500ms
    network: 20ms..60ms
    faults: [clock-jump: {by: +500ms, on: entered}]
  seed: 874963
  violations: overlap
  limits: clock-skew

- name: one goroutine cleans up for both threads
  lock: guarded
  scenario: |
    clients: 1
    sections: 2
    client: {threads: 2, acquire: try}
    work: 2s
    think: 0s
    faults: [partition: {client: A, for: 41s, on: command, nth: 40}]
  seed: 1
  violations: orphan
  limits: cut-off

- name: a subscription stays with the old primary
  lock: guarded
  scenario: |
    clients: 2
    sections: 1
    lease: 5s
    work: 2s
    faults: [failover: {lag: 1s, old: primary, on: renewed}]
  seed: 17536
  violations: orphan
  limits: lost-key
  needs: lost-key/twoPrimaries

- name: another thread closes the client first
  lock: guarded
  scenario: |
    clients: 2
    sections: 1
    client: {threads: 2, close: inside}
    lease: 900ms
    work: 810ms
    think: 0s
    faults: [delete: {keys: lock, on: renewed}, hang: {for: 1s, at: 500ms}]
  seed: 3
  violations: aborted late-notice overlap
  limits: early-close lost-key paused-holder
  doubt: unknown
  needs: early-close/expiry

- name: "a nested acquire reports the loss, and takes the key again"
  lock: guarded
  scenario: |
    clients: 2
    sections: 1
    client: {depth: 3}
    lease: 5s
    work: 1s
    faults: [delete: {keys: lock, on: entered}]
  seed: 2

- name: "a nested acquire reports the loss, and waits for the next holder"
  lock: fair
  scenario: |
    clients: 2
    sections: 1
    client: {depth: 3}
    lease: 5s
    work: 1s
    faults: [delete: {keys: lock, on: entered}]
  seed: 4
  violations: overlap
  limits: lost-key

- name: two threads hear of their grants together
  lock: subscriber/none
  scenario: sweep-threads-evalsha5-evict
  violations: late-notice lost-update overlap stale-write
  limits: lost-key no-fencing

- name: go-redis waits longer for a blocking command
  lock: blocker/none
  scenario: sweep-threads-a-blpop1-drop
  violations: stuck
  limits: cut-off
  needs: cut-off/wait/3

- name: a blocking command meets a failover
  lock: blocker/none
  scenario: sweep-pool-blpop1-failover
  violations: stuck
  limits: cut-off

- name: the request of a dead client takes the key after a release
  lock: guarded
  scenario: sweep-pool-b-evalsha4-crash

- name: a client dies as its resent acquire renews the key
  lock: guarded
  scenario: sweep-tiny-a-eval1-drop-reply-a-eval2-crash
  violations: orphan
  limits: cut-off

- name: an ACL denies the release
  lock: guarded
  scenario: sweep-tiny-a-eval2-fail-call1

- name: an ACL denies the clean-up
  lock: guarded
  scenario: sweep-tiny-a-eval1-proxy-error-a-eval2-fail-call1

- name: a partition holds a try for longer than the lease
  lock: guarded
  scenario: sweep-hasty-b-subscribe1-cut

- name: a slow Close is no defect
  lock: slow-close
  scenario: crash
