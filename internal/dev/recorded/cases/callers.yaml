# Caps, checks for a loss, the mistakes of callers, and locks that resemble another defect.

- name: an undeclared timeout
  lock: callers/timeout
  scenario: overrun
  seed: 1
  violations: aborted
  defects: false-alarm
  doubt: missing-event

- name: a declared timeout
  lock: callers/declared-timeout
  scenario: overrun
  seed: 1
  violations: aborted
  limits: cap

- name: a timeout below its declaration
  lock: callers/declares-more
  scenario: overrun
  seed: 1
  violations: aborted
  defects: false-alarm
  doubt: missing-event

- name: a fixed timeout in a short fault
  lock: callers/fixed-timeout
  scenario: renewal-fails-once
  seed: 1
  violations: aborted
  limits: cap

- name: a timer that renewals do not move
  lock: callers/unmoved-timer
  scenario: overrun
  seed: 1
  violations: aborted
  defects: false-alarm
  doubt: missing-event

- name: a cap that the lock reports
  lock: callers/reports-cap
  scenario: hung-holder
  seed: 1
  violations: late-notice overlap
  limits: cap paused-holder

- name: a hung holder with a declared cap
  lock: short-cap/none
  scenario: hung-holder
  seed: 1
  violations: late-notice overlap
  limits: cap paused-holder

- name: a hung holder whose renewals add the expiry
  lock: short-cap/no-expiry
  scenario: hung-holder
  seed: 1
  violations: late-notice overlap
  limits: cap paused-holder

- name: a cap that counts from before a pause
  lock: short-cap/none
  scenario: |
    clients: 1
    sections: 1
    work: 25s
    faults: [pause: {for: 9s, on: waiting, after: 10us}]
  seed: 1
  violations: aborted
  limits: cap

- name: a cap that counts from before a slow handshake
  lock: callers/timeout-from-try
  scenario: |
    clients: 2
    sections: 1
    work: 25s
    faults:
      - crash: {on: entered}
      - reset: {client: all, on: entered, after: 28s}
      - partition: {client: all, on: entered, after: 28s, for: 4s}
  seed: 1
  violations: aborted
  limits: cap

- name: a cap that counts from a lost request
  lock: callers/timeout-from-try
  scenario: |
    clients: 2
    sections: 1
    work: 25s
    faults:
      - crash: {on: entered}
      - message: {do: drop, client: all, on: entered, after: 28s}
  seed: 1
  violations: aborted
  limits: cap

- name: an early timeout after a fault in an earlier try
  lock: callers/declares-more
  scenario: |
    clients: 2
    sections: 1
    work: 25s
    faults:
      - crash: {on: entered}
      - partition: {client: all, on: entered, after: 5s, for: 4s}
  seed: 1
  violations: aborted
  defects: false-alarm

- name: a cap that failed renewals never reach
  lock: short-cap/no-own-clock
  scenario: last-moment
  seed: 1
  violations: aborted overlap
  defects: no-deadline
  limits: cap cut-off

- name: failed work leaves the key
  lock: callers/returns-early
  scenario: failed-work
  seed: 1
  violations: orphan
  defects: error-skips-release

- name: failed work leaves an unwatched key
  lock: callers/returns-early-by-sections
  scenario: failed-work
  seed: 1
  violations: stuck
  defects: error-skips-release

- name: failed work leaves renewals
  lock: callers/keeps-ticker
  scenario: failed-work
  seed: 1
  violations: leak
  defects: error-skips-release

- name: failed work is tried again
  lock: callers/retries-work
  scenario: failed-work
  seed: 1

- name: work that has written is tried again
  lock: callers/retries-after-loss
  scenario: |
    clients: 1
    sections: 1
    work: 1s
    faults: [delete: {keys: lock, on: read}]
  seed: 1
  violations: called-again late-notice
  defects: repeated-work
  limits: lost-key

- name: work that was rolled back is tried again
  lock: callers/retries-after-loss
  scenario: |
    clients: 1
    sections: 1
    work: 25s
    faults: [delete: {keys: lock, on: read}]
  seed: 1
  violations: late-notice
  limits: lost-key

- name: successful work leaves the key too
  lock: callers/never-releases
  scenario: failed-work
  seed: 1
  violations: orphan
  defects: release-leaves-key

- name: the check compares the clock
  lock: losses/only-clock
  scenario: |
    clients: 2
    sections: 1
    work: 4s
    faults: [pause: {for: 2m, on: read, after: 3999ms, until: entered, plus: 1s}]
  seed: 1
  violations: late-notice overlap
  limits: paused-holder

- name: Lost starts a goroutine
  lock: losses/goroutine-in-lost
  scenario: distant-redis
  seed: 1

- name: Lost can be called only once
  lock: losses/shared-channel
  scenario: distant-redis
  seed: 1

- name: a late refusal stops the next hold
  lock: losses/stops-latest-hold
  scenario: late-renewal
  seed: 1
  violations: aborted
  defects: false-alarm

- name: a late refusal stops only its own hold
  lock: losses/stops-its-own-hold
  scenario: late-renewal
  seed: 1

- name: EXISTS before a renewal
  lock: exists-then-expire
  scenario: check-then-extend
  seed: 1
  violations: aborted foreign-renewal
  defects: unchecked-renewal
  limits: cut-off

- name: EXISTS before a release
  lock: exists-then-delete
  scenario: check-then-delete
  seed: 1
  violations: foreign-release late-notice
  defects: unchecked-release

- name: a deadline before the release
  lock: stores-deadline
  scenario: |
    clients: 2
    sections: 1
    work: 1s
  seed: 1
  violations: orphan
  defects: release-under-ended-context

- name: a second key keeps waiters out
  lock: takes-two-keys
  scenario: |
    clients: 2
    sections: 1
    work: 8s
    think: 0s
    faults: [delete: {keys: lock, on: entered, after: 1s}]
  seed: 1
  violations: late-notice
  limits: lost-key

- name: a swap of a time
  lock: swaps-time
  scenario: try-lock
  seed: 1
  doubt: unknown

- name: a swap of a flag
  lock: swaps-flag
  scenario: try-lock
  seed: 1
  doubt: unknown

- name: a swap of a token
  lock: swaps-token
  scenario: |
    clients: 2
    sections: 1
    think: 0s
    work: 300ms
    limit: 1s
    require: {sections: 1}
  seed: 1
  violations: foreign-release leak orphan
  defects: acquire-leaves-key no-expiry waiter-renews-key

- name: a late grant is thrown away
  lock: discards-late-grant
  scenario: |
    clients: 2
    sections: 1
    think: 0s
    lease: 3s
    work: 150ms
    wait: 180ms
  seed: 1
  violations: orphan
  defects: acquire-leaves-key

- name: a resent acquire counts twice
  lock: counts-by-thread
  scenario: resent-acquire
  seed: 1
  violations: orphan
  defects: acquire-not-idempotent

- name: a pause before a refusal
  lock: sleeps-before-refusal
  scenario: distant-redis
  seed: 1
  violations: stuck
  defects: long-backoff

- name: a pause before the release
  lock: sleeps-before-release
  scenario: distant-redis
  seed: 1
