# Applications that report a broken rule, and claims.

- name: a check before the lock
  lock: third/checks-before-the-lock
  scenario: |
    clients: 2
    sections: 1
    think: 0s
    work: 1s
  violations: broken-rule
  defects: rule-no-order-is-charged-twice
  near-miss: lost-key/brokenRule unfinished-work/brokenRule

- name: a check inside
  lock: third/checks-inside
  scenario: |
    clients: 2
    sections: 1
    think: 0s
    work: 1s

- name: a paused holder
  lock: third/checks-inside
  scenario: |
    clients: 2
    sections: 1
    think: 0s
    work: 1s
    faults: [pause: {for: 40s, on: entered}]
  violations: broken-rule late-notice overlap
  limits: paused-holder

- name: the mark is lost
  lock: third/checks-inside
  scenario: |
    clients: 2
    sections: 1
    think: 0s
    work: 1s
    faults: [redis-restart: {for: 10ms, data: lost, on: unlocked}]
  violations: broken-rule
  limits: lost-key

- name: a claim without an expiry
  lock: plain/keeps-claim-for-ever+claim
  scenario: |
    clients: 2
    sections: 2
    think: 0s
    work: 50ms
    client: {ask-every: 2m, timer-delay: 1s..20s, attempts: 1, acquire-context: {deadline: 1s}}
  violations: aborted leak
  defects: no-expiry
  limits: fixed-lease
  near-miss: forbidden-command/standingKey foreign-key/standingKey
