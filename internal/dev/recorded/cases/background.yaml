# Code that runs beside the calls into the lock.

- lock: third/releases-unawaited
  scenario: check-then-delete

- lock: third/check-then-delete+releases-unawaited+silent-release
  scenario: check-then-delete
  violations: foreign-release late-notice
  defects: check-then-delete

- lock: third/plain-delete+releases-unawaited+silent-release
  scenario: check-then-delete
  violations: foreign-release late-notice
  defects: unchecked-release

- lock: third/releases-unawaited
  scenario: late-release

- lock: third/check-then-delete+releases-unawaited+silent-release
  scenario: late-release
  violations: late-notice lost-update overlap stale-write
  defects: check-then-delete
  limits: no-fencing

- lock: third/plain-delete+releases-unawaited+silent-release
  scenario: late-release
  violations: foreign-release late-notice lost-update overlap stale-write
  defects: unchecked-release
  limits: no-fencing

- lock: third/releases-by-worker+silent-release
  scenario: check-then-delete

- lock: third/check-then-delete+releases-by-worker+silent-release
  scenario: check-then-delete
  violations: foreign-release late-notice
  defects: check-then-delete

- lock: third/plain-delete+releases-by-worker+silent-release
  scenario: check-then-delete
  violations: foreign-release late-notice
  defects: unchecked-release

- lock: third/releases-by-worker+silent-release
  scenario: late-release

- lock: third/check-then-delete+releases-by-worker+silent-release
  scenario: late-release
  violations: late-notice lost-update overlap stale-write
  defects: check-then-delete
  limits: no-fencing

- lock: third/plain-delete+releases-by-worker+silent-release
  scenario: late-release
  violations: foreign-release late-notice lost-update overlap stale-write
  defects: unchecked-release
  limits: no-fencing

- lock: third/releases-unawaited+by-sections
  scenario: late-release

- lock: third/check-then-delete+releases-unawaited+by-sections
  scenario: late-release
  violations: lost-update overlap stale-write
  defects: check-then-delete
  limits: no-fencing

- name: loop-from-new
  lock: third/loop-from-new
  scenario: |
    clients: 2
    sections: 1
    think: 0s
    work: 1s

- name: loop-from-first-use
  lock: third/loop-from-first-use
  scenario: |
    clients: 2
    sections: 1
    think: 0s
    work: 1s

- name: unclosed-client
  lock: third/unclosed-client
  scenario: |
    clients: 2
    sections: 1
    think: 0s
    work: 1s

- name: loop-per-failure
  lock: third/loop-per-failure
  scenario: |
    clients: 2
    sections: 1
    think: 0s
    work: 1s

- name: loop-from-new+closes-nothing
  lock: third/loop-from-new+closes-nothing
  scenario: |
    clients: 2
    sections: 1
    think: 0s
    work: 1s
  violations: leak
  defects: goroutine-leak

- name: loop-from-new+leaves-goroutine
  lock: third/loop-from-new+leaves-goroutine
  scenario: |
    clients: 2
    sections: 1
    think: 0s
    work: 1s
  violations: leak
  defects: goroutine-leak

- name: loop-until-next-hold
  lock: third/loop-until-next-hold
  scenario: |
    clients: 2
    sections: 1
    think: 0s
    work: 1s
  violations: leak
  defects: goroutine-leak

- name: unclosed-client-per-use
  lock: third/unclosed-client-per-use
  scenario: |
    clients: 2
    sections: 6
    think: 0s
    work: 1s
  violations: leak
  defects: goroutine-leak

- name: loop-per-failure with failures
  lock: third/loop-per-failure
  scenario: |
    clients: 2
    sections: 1
    think: 0s
    work: 1s
    wait: 300ms
  violations: leak
  defects: goroutine-leak

- name: reads-env-clock
  lock: third/enters-on-timeout+reads-env-clock
  scenario: |
    clients: 2
    sections: 1
    think: 1s
    work: 5s
    wait: 1s
    faults: [client-clock: {client: all, by: +45s, at: 0s}]
  violations: lost-update no-lease overlap stale-write
  defects: enters-without-grant

- name: token-by-env-clock
  lock: third/enters-on-timeout+token-by-env-clock
  scenario: |
    clients: 2
    sections: 1
    think: 1s
    work: 5s
    wait: 1s
    faults: [client-clock: {client: all, by: +45s, at: 0s}]
  violations: lost-update no-lease overlap stale-write
  defects: enters-without-grant

- name: renews-before-delete
  lock: third/renews-before-delete+releases-unawaited
  scenario: |
    clients: 1
    sections: 1
    work: 1s

- name: renews-long-before
  lock: third/renews-long-before+releases-unawaited
  scenario: |
    clients: 1
    sections: 1
    work: 1s
  violations: zombie
  defects: renews-after-release

- name: request before the work
  lock: plain/none+as-handler+cache-inside
  scenario: |
    clients: 1
    sections: 1
    work: 1s
    faults: [message: {do: delay, by: 3s, on: command, command: GET}]

- name: a lock-out behind a long lease
  lock: plain/simple+no-expiry+lease=30m
  scenario: crash
  violations: leak stuck
  defects: no-expiry
  doubt: does-not-apply
