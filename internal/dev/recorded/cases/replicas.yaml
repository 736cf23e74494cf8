# Locks that wait for a replica before they count a grant.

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
