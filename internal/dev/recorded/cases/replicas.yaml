# Locks that wait for a replica before they count a grant, or that read one.

- name: a patient WAIT
  lock: patient/wait-10s
  scenario: failover

- name: a hasty WAIT
  lock: patient/wait-100ms
  scenario: failover

- name: a failed WAIT leaves its key
  lock: patient/wait-1s-no-undo
  scenario: replica-stall
  violations: orphan
  defects: acquire-leaves-key
  fails: orphan

- name: a failed WAIT cleans up
  lock: patient/wait-1s
  scenario: replica-stall

- name: a WAIT outlasts the stall
  lock: patient/wait-1m
  scenario: replica-stall

- name: a WAIT in MULTI confirms nothing
  lock: third/wait-in-multi
  scenario: failover
  violations: late-notice lost-update overlap stale-write
  limits: lost-key no-fencing

- name: a WAIT in a script confirms nothing
  lock: third/wait-in-script
  scenario: failover
  violations: late-notice lost-update overlap stale-write
  limits: lost-key no-fencing

- name: an old primary confirms nothing
  lock: patient/wait-in-multi
  scenario: planned-failover

- name: a WAIT is answered in a scenario without a replica
  lock: third/wait-in-multi
  scenario: crash

- name: an acquire asks the replica
  lock: plain/replica-if-free
  scenario: lagging-replica
  violations: foreign-release lost-update overlap stale-write
  defects: stale-read
  limits: no-fencing

- name: a holder asks the replica
  lock: plain/replica-if-held
  scenario: |
    clients: 1
    sections: 1
    replica-lag: 1s
    work: 100ms
    client: {before-write: ask}
  violations: aborted
  defects: stale-read
  doubt: missing-event

- name: only the service reads the replica
  lock: plain/replica-and-forgets
  scenario: lagging-replica
  violations: orphan
  defects: release-leaves-key

- name: a holder renews and releases at a dead primary
  lock: forms/plain/missed-failover
  scenario: |
    clients: 1
    sections: 1
    work: 40s
    faults: [failover: {lag: 1ms, on: entered, after: 1s}]
  violations: aborted orphan
  defects: missed-failover

- name: a restart is no missed failover
  lock: forms/plain/missed-failover
  scenario: |
    clients: 1
    sections: 2
    work: 1s
    think: 2s
    faults: [redis-restart: {data: kept, for: 20s, on: released, after: 1s}]

- name: one server takes keys of two slots
  lock: forms/plain/cross-slot
  scenario: sweep-tiny
