# A finding about these locks could easily say more than their histories show. The diagnoses are model-labelled.

- name: a release with the token of a later hold
  lock: releases-newest-token
  scenario: shared-eviction
  seed: 1
  violations: false-release foreign-release late-notice lost-update overlap stale-write
  defects: borrowed-token?reused-token release-hides-loss
  limits: lost-key no-fencing

- name: an entry before the reply
  lock: enters-while-asking
  scenario: |
    clients: 2
    sections: 1
    think: 0s
    work: 5s
    faults: [hang: {client: B, at: 0s, for: 1s}, partition: {client: B, at: 500ms, for: 3s}]
  seed: 1
  violations: lost-update no-lease overlap stale-write
  defects: enters-without-grant

- name: two holders before any grant
  lock: breakers/5-minutes+lease=30s
  scenario: |
    clients: 2
    sections: 1
    client: {attempts: 30}
    think: 0s
    work: 2s
    wait: 5s
    faults:
      - redis-restart: {data: kept, for: 20m, at: 0s}
      - hang: {client: all, for: 6m, at: 3s}
  seed: 1
  violations: lost-update overlap stale-write
  defects: fails-open
  doubt: unknown

- name: a late reconnection
  lock: reconnects-slowly
  scenario: |
    clients: 1
    sections: 1
    think: 1s
    work: 1s
    wait: 5m
    faults: [redis-restart: {data: kept, at: 100ms, for: 80s}]
  seed: 1
  violations: stuck
  defects: late-reconnect?long-backoff

- name: a grant that does not change the key's owner
  lock: evicts-by-age
  scenario: |
    clients: 2
    sections: 1
    think: 0s
    work: 20s
  seed: 1
  violations: lost-update no-lease overlap stale-write
  defects: unexplained?enters-without-grant

- name: a try gives the key to another waiter
  lock: serves-queue
  scenario: |
    clients: 4
    sections: 2
    think: 0s
    work: 2s
  seed: 1

- name: a try gives the key to a waiter that has left
  lock: serves-stale-queue
  scenario: |
    clients: 3
    sections: 1
    think: 0s
    work: 3s
    wait: 2s
    require: {sections: 1}
  seed: 1
  violations: orphan stuck
  defects: stale-queue-entry

- name: one script acquires and renews
  lock: renews-by-its-acquire
  scenario: last-moment
  seed: 1
  violations: overlap
  defects: no-deadline
  limits: cut-off

- name: a step before the work outlasts a renewal interval
  lock: third/long-step
  scenario: |
    work: 1s
    clients: 2
    sections: 1
  seed: 1

- name: a pause ends a renewal and the step before the work at once
  lock: blocker/long-step
  scenario: sweep-tiny-a-eval1-pause
  seed: 1

- name: a step before the work follows a resent acquire
  lock: blocker/long-step
  scenario: sweep-tiny-a-set1-drop-reply
  seed: 1
  violations: orphan
  limits: cut-off

- name: a ping before the acquire meets a primary that hangs
  lock: blocker/ping-first
  scenario: sweep-pool-set5-failover
  seed: 2082800001
  violations: stuck
  limits: cut-off

- name: a second try is no renewal
  lock: misses-grant-then-owns
  scenario: |
    work: 1s
    clients: 2
    sections: 1
  seed: 1
  violations: orphan stuck
  defects: unexplained?acquire-leaves-key

- name: a step before the work uses up a part of the cap
  lock: loads-within-cap
  scenario: |
    clients: 1
    sections: 1
    work: 40s
  seed: 1
  violations: aborted
  limits: cap

- name: a renewal before the work is no acquire
  lock: short/renews-by-set+long-step
  scenario: |
    clients: 2
    sections: 1
    think: 0s
    work: 1s
    faults: [delete: {keys: lock, at: 3s}]
  seed: 1
  violations: foreign-release late-notice
  defects: unchecked-renewal

- name: a refused renewal before the work is no step of the acquire
  lock: loads-and-never-tells
  scenario: |
    clients: 2
    sections: 1
    think: 0s
    work: 20s
    faults: [delete: {keys: lock, at: 3s}]
  seed: 1
  violations: late-notice lost-update overlap stale-write
  defects: loss-not-reported
  limits: lost-key no-fencing
