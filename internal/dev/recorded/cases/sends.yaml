# Sends that fail at their client, or never reach Redis.

- name: a sleep after a timeout
  lock: patient/sleeps-after-timeout
  scenario: |
    clients: 1
    sections: 1
    work: 1s
    faults: [message: {do: drop, on: command, command: set}]
  seed: 1
  violations: stuck
  defects: long-backoff

- name: a try that never arrives and is resent after 20s
  lock: patient/resends-after-20s
  scenario: |
    clients: 1
    sections: 2
    work: 1s
    faults: [partition: {mode: drop, on: waiting, nth: 2, for: 1s}]
  seed: 1
  violations: stuck
  defects: long-backoff

- name: a release within 5ns
  lock: patient/releases-within-5ns
  scenario: |
    clients: 1
    sections: 1
    work: 1s
  violations: orphan
  defects: release-leaves-key

- name: a release within 5s
  lock: patient/releases-within-5s
  scenario: |
    clients: 1
    sections: 1
    work: 1s
