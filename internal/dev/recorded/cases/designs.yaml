# Kinds of lock that the matrix leaves out.

- name: a check before the release of a string
  lock: patient/check-then-delete
  scenario: check-then-delete
  violations: foreign-release late-notice
  defects: check-then-delete
  fails: foreign-release

- name: a sound release of a string
  lock: patient/none
  scenario: check-then-delete

- name: Held looks only for the presence of a string
  lock: patient/only-asked+held-if-present+like=watchdog
  scenario: partition
  violations: false-hold late-notice lost-update overlap stale-write
  defects: no-deadline unchecked-held
  limits: cut-off no-fencing
  fails: false-hold

- name: a sound Held of a string
  lock: patient/only-asked+like=watchdog
  scenario: partition
  violations: late-notice overlap
  defects: no-deadline
  limits: cut-off
  near-miss: cut-off/stay

- name: a check before the release of a hash
  lock: patient-hash/check-then-delete
  scenario: check-then-delete
  violations: foreign-release late-notice
  defects: check-then-delete
  fails: foreign-release

- name: a sound release of a hash
  lock: patient-hash/none
  scenario: check-then-delete

- name: Held looks only for the presence of a hash
  lock: patient-hash/only-asked+held-if-present+like=watchdog
  scenario: partition
  violations: false-hold late-notice lost-update overlap stale-write
  defects: no-deadline unchecked-held
  limits: cut-off no-fencing
  fails: false-hold

- name: a sound Held of a hash
  lock: patient-hash/only-asked+like=watchdog
  scenario: partition
  violations: late-notice overlap
  defects: no-deadline
  limits: cut-off

- name: a check before the release of a transaction
  lock: watch/check-then-delete
  scenario: check-then-delete
  violations: foreign-release late-notice
  defects: check-then-delete
  fails: foreign-release

- name: a sound release of a transaction
  lock: watch/none
  scenario: check-then-delete

- name: Held looks only for the presence of a transaction
  lock: watch/only-asked+held-if-present+like=watchdog
  scenario: partition
  violations: false-hold late-notice lost-update overlap stale-write
  defects: no-deadline unchecked-held
  limits: cut-off no-fencing
  fails: false-hold

- name: a sound Held of a transaction
  lock: watch/only-asked+like=watchdog
  scenario: partition
  violations: late-notice overlap
  defects: no-deadline
  limits: cut-off

- name: one chance to renew at half the lease
  lock: patient-half/renewal-error-skips
  scenario: renewal-fails-once
  violations: aborted
  limits: cut-off

- name: one chance to renew near the end
  lock: patient-late/renewal-error-skips
  scenario: renewal-fails-once
  violations: aborted
  limits: cut-off

- name: a second chance unused
  lock: patient/renewal-error-stops
  scenario: renewal-fails-once
  violations: aborted
  defects: renewal-stops
  fails: aborted

- name: an early stop like token
  lock: patient/error-aborts+releases-once+like=token
  scenario: partition
  violations: aborted orphan
  limits: cut-off

- name: a mute lock that renews
  lock: patient/never-tells+accept=loss-not-reported
  scenario: partition
  violations: late-notice lost-update overlap stale-write
  defects: loss-not-reported
  limits: cut-off no-fencing

- name: a mute lock that does not renew
  lock: patient-plain/never-tells+accept=loss-not-reported
  scenario: expiry
  violations: late-notice lost-update overlap stale-write
  defects: loss-not-reported no-renewal
  limits: no-fencing
  fails: overlap

- name: a false claim of fencing
  lock: patient/like=fenced
  scenario: pause-before-write
  violations: late-notice lost-update overlap stale-write
  limits: no-fencing paused-holder
  fails: stale-write

- name: a hand-over
  lock: patient/hands-over
  scenario: cancelled-release

- name: the first of two keys expires
  lock: scripts-10s/none
  scenario: two-keys
  violations: stuck
  limits: lock-order
  needs: lock-order/orphan

- lock: take-over/deadline
  scenario: crash

- lock: take-over/too-soon
  scenario: crash
  in-version-4: # it lacks the replies that show one script to test and set the key
    violations: foreign-release late-notice lost-update overlap stale-write
    defects: non-atomic-acquire
    limits: no-fencing
  violations: foreign-release late-notice lost-update overlap stale-write
  defects: unexplained?non-atomic-acquire
  limits: no-fencing
  fails: foreign-release

- lock: take-over/overwrite
  scenario: crash

- lock: take-over/remove-first
  scenario: crash

- name: a short lease undoes a late try
  lock: plain-10s/none
  scenario: |
    story: >-
      A holder works for 60 s, and cannot reach Redis for 40 s of them. Its renewals do not arrive, so Redis gives the lock
      to the next client. Both work at once, unless the first counts its lease on its own clock.
    clients: 3
    sections: 2
    lease: 30s
    cap: 20 # the work fits, so only a fault stops it
    work: 60s
    wait: 5m
    faults:
      - partition: {client: any, for: 40s, on: entered, after: 2s..25s, every: 2}
    happens: [taken-over]
  violations: aborted
  limits: cut-off fixed-lease
  doubt: does-not-apply

- name: a short lease meets a slow reply
  lock: plain-8s/none
  scenario: |
    story: >-
      A client learns that the lock is taken, and subscribes to hear of the release. The holder has released in between, so
      the client waits for a message that was already sent.
    clients: 2
    sections: 2
    lease: 30s
    work: 10s
    think: 8s
    faults:
      - toxic: {client: any, type: latency, attributes: {latency: 2300}, for: 2400ms, on: waiting, nth: 3}
    happens: [contended]
  violations: aborted
  limits: cut-off fixed-lease
  doubt: does-not-apply
  needs: fixed-lease/abort
