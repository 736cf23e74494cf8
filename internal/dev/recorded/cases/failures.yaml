# Handlers whose work fails, is cancelled or panics, and handlers that release after a refusal.

- lock: failures/defers
  scenario: panicking-work
  seed: 1

- lock: failures/defers
  scenario: failed-work
  seed: 1

- lock: failures/wraps-panic
  scenario: panicking-work
  seed: 1

- lock: failures/other-goroutine
  scenario: panicking-work
  seed: 1

- lock: failures/no-defer
  scenario: failed-work
  seed: 1

- lock: failures/no-defer
  scenario: panicking-work
  seed: 1
  violations: leak orphan stuck zombie
  defects: error-skips-release

- lock: failures/recovers-without-release
  scenario: panicking-work
  seed: 1
  violations: orphan
  defects: error-skips-release

- lock: failures/skips-on-canceled
  scenario: failed-work
  seed: 1
  violations: orphan
  defects: release-under-ended-context

- lock: failures/skips-on-ended-context
  scenario: failed-work
  seed: 1
  violations: orphan
  defects: release-under-ended-context

- lock: failures/flag-after-error
  scenario: failed-work
  seed: 1
  violations: false-refusal stuck
  defects: release-keeps-state

- lock: failures/flag-after-cancel
  scenario: failed-work
  seed: 1
  violations: false-refusal stuck
  defects: release-keeps-state

- lock: failures/flag-after-panic
  scenario: panicking-work
  seed: 1
  violations: false-refusal stuck
  defects: release-keeps-state

- lock: failures/stray-replaces-error
  scenario: failed-work
  seed: 1
  violations: stray-release
  defects: release-without-grant

- lock: failures/stray-joins-error
  scenario: failed-work
  seed: 1
  violations: stray-release
  defects: release-without-grant

- lock: failures/stray-keeps-error
  scenario: failed-work
  seed: 1

- lock: failures/one-error-for-both
  scenario: failed-work
  seed: 1

- lock: failures/charges
  scenario: failed-work
  seed: 1
  violations: broken-rule
  limits: unfinished-work

- lock: failures/charges
  scenario: panicking-work
  seed: 1
  violations: broken-rule
  limits: unfinished-work

- lock: failures/charges-and-retries
  scenario: failed-work
  seed: 1
  violations: broken-rule
  limits: unfinished-work

- name: returns-early with one section
  lock: callers/returns-early
  scenario: |
    clients: 2
    sections: 1
    work: 5s
    limit: 2m
    client: {last-work: fails}
  seed: 1
  violations: orphan
  defects: error-skips-release

- name: keeps-ticker with one section
  lock: callers/keeps-ticker
  scenario: |
    clients: 2
    sections: 1
    work: 5s
    limit: 2m
    client: {last-work: fails}
  seed: 1
  violations: leak
  defects: error-skips-release

- name: never-releases with one section
  lock: callers/never-releases
  scenario: |
    clients: 2
    sections: 1
    work: 5s
    limit: 2m
    client: {last-work: fails}
  seed: 1
  violations: orphan
  defects: release-leaves-key

- name: a timeout stops the work
  lock: failures/skips-on-timeout
  scenario: |
    clients: 1
    sections: 1
    work: 1m
  seed: 1
  violations: aborted orphan
  defects: release-leaves-key
  limits: cap

- lock: failures/deletes-after-error
  scenario: eviction
  seed: 1
  violations: foreign-release late-notice overlap
  defects: unchecked-release
  limits: lost-key
  doubt: missing-event

- name: a lost try with a timeout of 1m
  lock: patient/reply-timeout-1m
  scenario: |
    clients: 1
    sections: 1
    work: 1s
    faults: [message: {do: drop, on: command, command: set}]
  seed: 1
  violations: stuck
  defects: sticky-error

- name: a lost try with a timeout of 5s
  lock: patient/reply-timeout-5s
  scenario: |
    clients: 1
    sections: 1
    work: 1s
    faults: [message: {do: drop, on: command, command: set}]
  seed: 1

- name: a lost try that is resent after 20s
  lock: patient/resends-after-20s
  scenario: |
    clients: 1
    sections: 1
    work: 1s
    faults: [message: {do: drop, on: command, command: set}]
  seed: 1
  violations: stuck
  defects: long-backoff

- name: a reset try that is resent after 20s
  lock: patient/resends-after-20s
  scenario: |
    clients: 1
    sections: 1
    work: 1s
    faults: [message: {do: reset, on: command, command: set}]
  seed: 1
  violations: stuck
  defects: long-backoff

- name: a reset try that is resent after 3s
  lock: patient/resends-after-3s
  scenario: |
    clients: 1
    sections: 1
    work: 1s
    faults: [message: {do: reset, on: command, command: set}]
  seed: 1

- name: a try that is repeated after a pause and counts twice
  lock: patient/counts-each-take+asks-again-and-renews
  scenario: |
    clients: 2
    sections: 1
    lease: 4s
    work: 100ms
    faults: [pause: {for: 3900ms, on: locked}]
  seed: 1
  violations: orphan
  defects: acquire-not-idempotent

- name: a try that is repeated after a pause and is never released
  lock: patient/release-only-looks+asks-again-and-renews
  scenario: |
    clients: 2
    sections: 1
    lease: 4s
    work: 100ms
    faults: [pause: {for: 3900ms, on: locked}]
  seed: 1
  violations: orphan
  defects: release-leaves-key
