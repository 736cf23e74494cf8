# Semaphores in a sorted set, claims with one key for each tick, leaders, and code that takes two keys.

- lock: permits/mute-release
  scenario: early-close

- lock: permits/mute-release
  scenario: resurrect

- lock: permits/whole-seconds
  scenario: expiry
  violations: overlap
  limits: outlasted-lease

- lock: permits/for-7s
  scenario: expiry
  violations: overlap
  limits: outlasted-lease

- lock: permits/for-3s
  scenario: expiry
  violations: overlap
  defects: permits-share-ttl unexplained
  limits: outlasted-lease

- name: only the first permit sets the TTL
  lock: permits/first-ttl
  scenario: |
    clients: 5
    sections: 4
    think: 0s
    lease: 10s
    work: 2s..4s
  near-miss: lock-order/keyOrder
  violations: overlap
  defects: permits-share-ttl

- name: all permits share one TTL
  lock: permits/shared-ttl
  scenario: |
    clients: 4
    sections: 6
    think: 0s
    lease: 10s
    work: 2s
    require: {sections: 2}
    faults: [crash: {on: entered, after: 1s}]
  violations: stuck
  defects: permit-outlives-holder?no-expiry

- lock: tick/none
  scenario: periodic-job

- name: a tick without a period
  lock: tick/none
  scenario: crash
  doubt: does-not-apply

- lock: tick/usage-pool
  scenario: periodic-job

- lock: tick/by-the-second
  scenario: periodic-job
  violations: double-run
  defects: key-per-server

- lock: leader/simple
  scenario: ask-again

- lock: leader/none
  scenario: sweep-brisk-a-evalsha1-expired

- lock: leader/simple+check-then-extend
  scenario: sweep-pool-a-pexpire1-late
  violations: zombie
  defects: check-then-extend

- lock: leader/simple+extends-any-key
  scenario: crash
  violations: lost-update no-lease overlap stale-write zombie
  defects: enters-without-grant waiter-renews-key

- name: two keys in any order
  lock: two-keys/any-order
  scenario: |
    clients: 2
    sections: 4
    think: 0s
    lease: 10s
    work: 100ms
    network: 5ms..6ms
  violations: stuck
  limits: lock-order
  fails: lock-order
  needs: lock-order/keyOrder

- name: two sorted keys
  lock: two-keys/sorted
  scenario: |
    clients: 2
    sections: 4
    think: 0s
    lease: 10s
    work: 100ms
    network: 5ms..6ms
