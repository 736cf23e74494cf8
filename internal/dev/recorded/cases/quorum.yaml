# Faults hit single servers of a sound quorum lock, or its tries overtake each other. None may show a defect.

- name: one server hangs while the others confirm a short lease
  lock: redlock
  scenario: |
    clients: 2
    servers: 3
    sections: 1
    lease: 900ms
    work: 1us
    faults: [client-pause: {server: any, for: 1243ms, on: entered}, delayed-write: {by: 2s, on: entered}]
  seed: 735731

- name: the script follows NOSCRIPT after the grant
  lock: redlock
  scenario: |
    clients: 2
    servers: 3
    sections: 1
    lease: 3s
    work: 194ms..1944ms
    think: 0s..266ms
    network: 1ms..20ms
    faults: [client-pause: {for: 596ms, on: command, command: EVALSHA, every: 3}]
  seed: 481079

- name: the slowest server's grant replaces a deleted key
  lock: redlock
  scenario: |
    clients: 2
    servers: 3
    sections: 1
    lease: 1500ms
    work: 1s
    faults: [pause: {for: 2s, on: renewed}, delete: {keys: all, server: minority, on: entered}]
  seed: 1
  violations: overlap
  limits: lost-key paused-holder

- name: an old key completes the majority first
  lock: redlock
  scenario: |
    clients: 2
    servers: 3
    sections: 2
    lease: 1500ms
    work: 500ms
    faults: [pause: {for: 2s, on: renewed, after: 1s}, refuse: {error: CLUSTERDOWN, server: minority, for: 1s, on: entered}]
  seed: 3
  violations: overlap
  limits: paused-holder

- name: a key vanishes between a renewal and the restoring of another
  lock: redlock
  scenario: |
    clients: 2
    servers: 3
    sections: 1
    lease: 900ms
    work: 1s
    think: 0s..370ms
    faults: [delete: {keys: lock, server: minority, on: command, command: EVAL, every: 3}]
  seed: 1
  violations: overlap
  limits: lost-key

- name: the clean-up goes to each server after a partition
  lock: redlock
  scenario: |
    clients: 1
    servers: 2
    sections: 1
    lease: 2s
    work: 1us
    faults: [partition: {for: 1s, on: locked}]
  seed: 3
  violations: orphan
  limits: cut-off

- name: most servers fail over as a renewal is confirmed
  lock: redlock
  scenario: |
    clients: 2
    servers: 3
    sections: 1
    lease: 5s
    work: 10s
    faults: [failover: {lag: 5s, server: majority, on: renewed, every: 2}]
  seed: 1
  violations: late-notice overlap
  limits: lost-key

- name: the next section begins at once after a loss
  lock: redlock
  scenario: |
    clients: 2
    servers: 2
    sections: 2
    lease: 5s
    work: 1us
    think: 0s
    network: 10us
    faults: [delete: {keys: all, on: entered}]
  seed: 2
  violations: overlap
  limits: lost-key

- name: the key of an abandoned try stands in for a deleted one
  lock: redlock
  scenario: |
    clients: 2
    servers: 3
    sections: 1
    lease: 2s
    work: 1us
    faults:
    - delete: {keys: lock, server: minority, on: command, every: 4}
    - client-pause: {for: 2s, on: entered}
    - delayed-write: {by: 1s, on: unlocked}
  seed: 3
  violations: late-notice
  limits: lost-key

- name: only a minority hears the renewal
  lock: redlock
  scenario: |
    clients: 2
    servers: 3
    sections: 1
    lease: 1500ms
    work: 1350ms
    faults: [partition: {server: majority, for: 2s, on: entered}, delayed-write: {by: 1s, on: entered}]
  seed: 4
  violations: lost-update overlap stale-write
  limits: cut-off late-write no-fencing
  needs: cut-off/expiry

- name: a failover of all servers brings the client's previous key back
  lock: redlock
  scenario: |
    clients: 1
    servers: 3
    sections: 4
    lease: 3s
    work: 153ms..1526ms
    faults: [failover: {lag: 1s, on: checked, every: 2}]
  seed: 492646
  violations: orphan
  limits: lost-key
  needs: lost-key/orphan

- name: renewals fail while most servers are down
  lock: redlock
  scenario: |
    clients: 2
    servers: 3
    sections: 1
    lease: 900ms
    work: 1s
    faults: [redis-restart: {data: kept, server: majority, for: 1s, on: command, command: EVAL, every: 4}]
  seed: 670047
  violations: aborted
  limits: cut-off

- name: fast clocks shorten the keys
  lock: redlock
  scenario: |
    clients: 2
    servers: 3
    sections: 2
    lease: 900ms
    work: 57ms..571ms
    think: 0s..22ms
    faults:
    - redis-restart: {for: 429ms, data: kept, server: majority, on: acquired, after: 249µs}
    - clock-rate: {for: 4.51939s, rate: 10, server: all, on: waiting}
  seed: 483305
  violations: overlap
  limits: clock-skew

- name: the keys vanish after most servers have confirmed a renewal
  lock: redlock
  scenario: |
    clients: 3
    servers: 3
    sections: 1
    lease: 3s
    work: 200ms..2.004s
    think: 0s..1.429s
    faults:
    - delete: {keys: all, server: all, on: command, after: 233µs, command: eval, every: 4}
    - reply-lost: {server: minority, at: 63ms}
  seed: 566389
  violations: overlap stale-write
  limits: lost-key no-fencing

- name: one server fails before the others refuse a renewal
  lock: redlock
  scenario: |
    clients: 2
    servers: 3
    sections: 3
    lease: 5s
    work: 4.5s..5.5s
    think: 0s..1.979s
    client: {lock-objects: shared, acquire-context: {cancelled: 0s..3.453s}, context-timeout: enabled}
    faults:
    - replica-stall: {for: 17ms, server: majority, on: read, after: 518µs}
    - redis-restart: {for: 8.172s, data: kept, server: any, on: command, command: eval, after: 334µs}
    - delete: {keys: lock, server: all, on: acquired, nth: 2, after: 2.131s}
  seed: 320914
  violations: late-notice overlap
  limits: lost-key

- name: "a timer renews for a thread, and takes a free server"
  lock: redlock
  scenario: |
    clients: 1
    servers: 3
    sections: 1
    client: {threads: 3}
    lease: 1500ms
    work: 115ms..1153ms
    think: 0s
    faults: [delete: {keys: all, server: any, at: 596ms}]
  seed: 51639
  in-version-4: {doubt: unknown}

- name: an acquire has several tries under way when a partition ends
  lock: redlock
  scenario: |
    clients: 2
    servers: 3
    sections: 2
    lease: 3s
    work: 1us
    think: 1s
    faults:
    - partition: {direction: downstream, for: 3s, on: entered, after: 200ms}
    - redis-restart: {data: kept, for: 1us, on: entered}
  seed: 2
  violations: orphan
  limits: cut-off

- name: the clean-up of a try that never reached Redis is refused after the loss
  lock: redlock
  scenario: |
    clients: 4
    sections: 1
    lease: 2s
    work: 1800ms
    faults:
    - redis-restart: {data: lost, for: 1912ms, at: 3s}
    - delete: {keys: all, on: entered, nth: 3}
  seed: 3
  violations: overlap
  limits: lost-key

- name: one key of the majority dates from a time of fast clocks
  lock: redlock
  scenario: |
    clients: 3
    servers: 3
    sections: 1
    lease: 1.5s
    work: 1.35s..1.65s
    think: 0s..259ms
    network: 20ms..60ms
    client: {threads: 2}
    limit: 27s
    faults:
    - client-clock: {by: 2.873s, on: command, command: eval, after: 710ms, nth: 2}
    - clock-rate: {for: 750ms, rate: 10, server: all, on: acquired, after: 2.292ms}
  seed: 252334
  violations: overlap
  limits: clock-skew

- name: "one server confirms a renewal, one refuses it, and one is silent"
  lock: redlock
  scenario: |
    clients: 2
    servers: 3
    sections: 1
    lease: 5s
    work: 2.5s..5.224s
    think: 0s..1.565s
    limit: 1m20s
    faults:
    - failover: {lag: 3.167s, server: majority, on: entered, after: 2.124115s, every: 2}
    - client-pause: {for: 5.526s, server: minority, at: 971ms}
  seed: 930821
  violations: late-notice
  limits: lost-key

- name: a fault answers each script with an error
  lock: redlock
  scenario: |
    clients: 2
    servers: 3
    sections: 2
    lease: 2s
    work: 147ms..1.473s
    think: 0s..990ms
    limit: 34s
    network: 10us..50us
    faults:
    - replica-stall: {for: 2.199s, server: majority, on: command, command: eval, after: 705µs}
    - message: {do: error, server: all, on: command, command: evalsha, every: 2}
    - delete: {keys: lock, server: any, on: command, after: 94ms, command: evalsha, every: 4}
  seed: 495635
  violations: stuck
  limits: cut-off
  doubt: unknown
  needs: cut-off/wait/2

- name: the key of the previous section is about to expire on one server
  lock: redlock
  scenario: |
    clients: 2
    servers: 3
    sections: 4
    lease: 1.5s
    work: 77ms..768ms
    think: 0s..285ms
    limit: 31s
    faults:
    - client-clock: {by: 827ms, on: waiting, every: 3, after: 1.435ms}
    - client-pause: {for: 1.535s, server: any, on: checked, after: 931µs}
    - client-pause: {for: 1.004s, server: majority, on: checked, after: 2.408ms}
    - clock-rate: {for: 1.54s, rate: 10, server: majority, on: command, after: 1.491s}
  seed: 160755
  violations: lost-update no-lease overlap stale-write
  limits: clock-skew lost-key no-fencing
  needs: lost-key/admission

- name: a key vanishes after its server has confirmed the renewal
  lock: redlock
  scenario: |
    clients: 3
    servers: 3
    sections: 2
    lease: 2s
    work: 121ms..1.212s
    think: 0s..859ms
    network: 1ms..20ms
    limit: 43s
    faults:
    - delete: {keys: lock, server: minority, on: renewed, after: 1.866ms}
    - failover: {lag: 2.778s, server: majority, at: 5.828s}
  seed: 691442
  violations: lost-update overlap stale-write
  limits: lost-key no-fencing

- name: a restored key completes the majority during the release
  lock: redlock
  scenario: |
    clients: 3
    servers: 3
    sections: 1
    lease: 1.5s
    work: 63ms..629ms
    think: 0s..667ms
    network: 20ms..60ms
    limit: 37s
    faults:
    - clock-jump: {by: 8.547s, server: majority, at: 2.588s}
    - hang: {for: 70ms, at: 2.007s}
    - toxic: {for: 3.06s, type: slow_close, server: all, on: command}
    - delete: {keys: all, server: any, on: checked}
  seed: 73944
  violations: false-release
  limits: lost-key

- name: the last request of the acquire completes the majority much later
  lock: redlock
  scenario: |
    clients: 2
    servers: 3
    sections: 1
    lease: 5s
    work: 2.5s..7.501s
    think: 0s..222ms
    wait: 1.731s
    limit: 1m49s
    faults:
    - delayed-write: {by: 29.368s, on: checked}
    - delete: {keys: all, server: majority, on: command, after: 650ms, command: evalsha}
    - client-pause: {for: 1.485s, server: all, on: command, command: eval, nth: 2}
    - delete: {keys: lock, server: all, on: acquired, after: 7.457s}
  seed: 781819
  violations: late-notice lost-update overlap stale-write
  limits: late-write lost-key no-fencing

- name: the lock gives up long before its hung holder notices
  lock: redlock
  scenario: |
    clients: 2
    servers: 3
    sections: 1
    lease: 900ms
    work: 810ms..990ms
    think: 0s..343ms
    network: 20ms..60ms
    limit: 16s
    faults:
    - failover: {lag: 177ms, old: primary, server: any, on: locked, after: 1.633s}
    - hang: {for: 1.081s, on: command, command: eval, after: 2.661ms}
    - reset: {server: majority, client: all, on: command, command: evalsha, after: 306ms}
  seed: 517980
  violations: aborted
  limits: cut-off

- name: a nested acquire takes the free key anew
  lock: redlock
  scenario: |
    clients: 4
    servers: 3
    sections: 2
    lease: 2s
    work: 18ms..177ms
    think: 0s..403ms
    network: 1ms..20ms
    wait: 3.237s
    client: {acquire: try, depth: 2}
    limit: 36s
    faults:
    - failover: {lag: 5.12s, server: any, on: entered, every: 2, after: 1.313ms}
    - clock-rate: {for: 3.075s, rate: 10, server: minority, on: locked, after: 683ms}
  seed: 351686
  violations: lost-update overlap stale-write
  limits: clock-skew lost-key no-fencing

- name: a paused client never reads NOSCRIPT
  lock: redlock
  scenario: |
    clients: 2
    servers: 3
    sections: 1
    lease: 1.5s
    work: 27ms..274ms
    think: 1.35s..1.65s
    limit: 28s
    faults:
    - pause: {for: 5.719s, on: command, command: evalsha, every: 3}
    - client-pause: {for: 1.18s, server: all, on: locked}
    - failover: {lag: 19ms, old: primary, server: majority, at: 402ms}
    - crash: {on: unlocked, every: 2, after: 38µs}
  seed: 426409
  violations: orphan
  limits: cut-off
  doubt: unknown
  in-version-4: {violations: orphan, limits: lost-key, doubt: unknown}

- name: no majority has the renewed key at one time
  lock: redlock
  scenario: |
    clients: 2
    servers: 3
    sections: 1
    lease: 2s
    work: 1s..3.345s
    think: 0s..469ms
    network: 10us..50us
    limit: 45s
    faults:
    - reset: {server: minority, on: locked, after: 2.014s, every: 2}
    - toxic: {for: 2.748s, type: latency, toxicity: 0.1, server: minority, on: checked, after: 1.768ms}
    - delete: {keys: all, server: any, on: command, command: eval, every: 3}
    - refuse: {for: 10.832s, error: OOM, server: minority, on: unlocked}
  seed: 44477
  violations: overlap
  limits: lost-key
  doubt: unknown

- name: "the renewal is confirmed just in time, and a key must be put back"
  lock: redlock
  scenario: |
    clients: 2
    servers: 3
    sections: 1
    lease: 1.5s
    work: 1.35s..1.65s
    think: 0s..158ms
    wait: 484ms
    client: {threads: 2, reply-timeout: 3.507s}
    limit: 36s
    network: 20ms..60ms
    faults:
    - crash: {on: command, command: eval, after: 1.488s}
    - clock-rate: {for: 9.291s, rate: 2, server: all, at: 3.762s}
    - reset: {server: majority, on: waiting, after: 1.026s}
  seed: 327134

- name: a holder has a minority until a held-back request arrives
  lock: redlock
  scenario: |
    clients: 3
    servers: 3
    sections: 1
    lease: 2s
    work: 1.8s..2.2s
    think: 0s..722ms
    limit: 49s
    wait: 2.669s
    faults:
    - client-pause: {for: 1.881s, server: any, on: command, nth: 3, command: evalsha, after: 1.997s}
    - clock-rate: {for: 9.244621s, rate: 10, server: minority, at: 2.671s}
    - toxic: {for: 1.849s, type: slicer, server: any, at: 957ms, attributes: {average_size: 1000, delay: 2, size_variation: 10}}
  seed: 567770
  violations: late-notice
  limits: clock-skew

- name: a lock that cannot be entered twice refuses a nested acquire after the loss
  lock: redlock
  scenario: |
    clients: 2
    servers: 3
    sections: 1
    lease: 900ms
    work: 810ms..990ms
    think: 0s..111ms
    client: {depth: 3}
    limit: 14s
    faults:
    - failover: {lag: 951ms, server: all, on: command, after: 2.298ms}
    - script-flush: {server: majority, at: 486ms}
  seed: 327775
  violations: overlap
  limits: lost-key

- name: "each renewal works, and each reply is lost"
  lock: redlock
  scenario: |
    clients: 2
    servers: 3
    sections: 4
    lease: 1.5s
    work: 62ms..618ms
    think: 0s..23ms
    wait: 1.259s
    client: {threads: 2, acquire: wait}
    limit: 34s
    faults:
    - delayed-write: {by: 4.071s, at: 6.485s}
    - reply-lost: {server: all, on: command, command: evalsha, every: 3, after: 1.488s}
  seed: 446
  violations: late-notice lost-update overlap stale-write
  limits: cut-off late-write no-fencing
  in-version-4: {violations: late-notice, limits: cut-off late-write}

- name: a token gains a digit between two tries
  lock: redlock
  scenario: |
    clients: 2
    servers: 3
    sections: 4
    lease: 2s
    work: 1.8s..2.2s
    think: 0s..856ms
    client: {reply-timeout: 3.469s}
    limit: 1m0s
    faults:
    - clock-rate: {for: 4.052s, rate: 10, server: majority, on: command, after: 653ms, command: evalsha, every: 4}
    - redis-restart: {for: 2.189s, data: lost, server: any, on: command, command: evalsha}
    - reply-lost: {server: any, on: released, after: 415ms}
    - refuse: {for: 4.113s, error: LOADING, server: majority, on: command, command: eval, nth: 6, after: 2.01s}
  seed: 1306
  violations: late-notice overlap
  limits: clock-skew lost-key

- name: a failover brings back the keys of the previous section
  lock: redlock
  scenario: |
    clients: 2
    servers: 3
    sections: 4
    lease: 900ms
    work: 810ms..990ms
    think: 0s..305ms
    network: 1ms..20ms
    client: {before-write: look}
    limit: 25s
    faults:
    - pause: {for: 2.1s, on: releasing, after: 828ms}
    - failover: {lag: 848ms, old: hangs, server: all, on: releasing, after: 656ms}
  seed: 966116
  violations: late-notice overlap
  limits: lost-key paused-holder

- name: "one server loses the key after it has confirmed a renewal, and before the second does"
  lock: redlock
  scenario: |
    clients: 1
    servers: 3
    sections: 1
    lease: 3s
    work: 5s
    faults:
    - client-pause: {server: minority, for: 3s, on: entered}
    - redis-restart: {data: kept, server: any, for: 1.318181s, on: entered}
    - failover: {lag: 2s, on: entered, after: 1304ms}
  seed: 1
  violations: late-notice
  limits: lost-key

- name: Redis closes the connections at every second command
  lock: redlock
  scenario: |
    clients: 2
    servers: 3
    sections: 1
    lease: 3s
    work: 1us
    think: 1s
    network: 100ms
    faults: [client-kill: {on: command, every: 2}]
  seed: 1
  violations: stuck
  limits: cut-off
  doubt: unknown
