# Ordinary features of locks that must not mislead the judge.

- name: a count is no token
  lock: counts-in
  scenario: &late |
    clients: 2
    sections: 1
    think: 0s
    lease: 2s
    work: 3s
  seed: 1
  violations: false-release foreign-release late-notice lost-update overlap stale-write
  defects: loss-not-reported no-renewal unchecked-release
  limits: no-fencing

- name: a step of a count is no token
  lock: counts-in-by-steps
  scenario: *late
  seed: 1
  violations: false-release foreign-release late-notice lost-update overlap stale-write
  defects: loss-not-reported no-renewal unchecked-release
  limits: no-fencing

- name: the key explains a lock with BySections
  lock: overwrites-by-sections
  scenario: &brief |
    clients: 2
    sections: 1
    think: 0s
    work: 1s
  seed: 1
  violations: lost-update overlap stale-write
  defects: non-atomic-acquire
  limits: no-fencing

- name: the key does not blame a lock with BySections
  lock: sound-by-sections
  scenario: clock-back
  seed: 1
  violations: stuck
  limits: clock-skew

- name: an encoded token
  lock: encodes-at-release
  scenario: *brief
  seed: 1
  violations: orphan
  defects: release-leaves-key

- name: a decoded token
  lock: decodes-at-release
  scenario: *brief
  seed: 1
  violations: orphan
  defects: release-leaves-key

- name: a release that leaves the first of two keys
  lock: encodes-at-release
  scenario: two-keys
  seed: 1
  violations: orphan stuck
  defects: release-leaves-key

- name: a renewal of several requests is under way
  lock: renews-under-watch
  scenario: |
    clients: 1
    sections: 1
    think: 0s
    work: 10.15s
    network: 100ms..101ms
  seed: 1
  violations: orphan
  defects: release-leaves-key

- name: an ACL stops a script before its fencing token
  lock: draws-once
  scenario: |
    clients: 2
    sections: 1
    think: 0s
    work: 3ms
    faults: [message: {client: B, do: error, call: 3, on: command, command: EVAL, nth: 2}]
  seed: 1
  violations: old-fence
  limits: forbidden-command
  needs: forbidden-command/tokens

- name: a slow poll among threads
  lock: polls-seldom
  scenario: shared-eviction
  seed: 1
  violations: late-notice stuck
  defects: long-backoff
  limits: lost-key

- name: a try arrives two leases late
  lock: forgets-late-try
  scenario: sweep-long-b-eval1-late
  seed: 1
  violations: late-notice lost-update orphan overlap stale-write
  defects: loss-not-reported no-renewal
  limits: late-request no-fencing

- name: a closed client leaves a key without expiry
  lock: never-expires
  scenario: early-close
  seed: 1
  violations: leak orphan stuck
  defects: no-expiry

- name: an acquire recognizes its key after a timeout
  lock: resends-after-3s
  scenario: reply-lost
  seed: 1
  violations: orphan
  limits: cut-off
  needs: cut-off/orphan/2

- name: an acquire recognizes its key too late
  lock: resends-after-6s
  scenario: |
    clients: 2
    sections: 1
    work: 1s
    wait: 1m
    bounds: {orphan: 1s}
    faults: [reply-lost: {client: any, on: locked}]
  seed: 1
  violations: orphan
  defects: unexplained?acquire-not-idempotent
  near-miss: cut-off/orphan/2

- name: a key of its own that no release removes
  lock: prefixes-twice
  scenario: *brief
  seed: 1
  violations: orphan
  defects: release-leaves-key

- name: a copy after a late reply counts too
  lock: counts-late-copy
  scenario: |
    clients: 2
    sections: 2
    work: 100ms
    faults: [message: {client: A, do: delay, part: reply, by: 2s, on: command, command: eval, nth: 3}]
  seed: 1
  violations: orphan
  defects: acquire-not-idempotent

- name: one fixed key
  lock: has-one-key
  scenario: two-keys
  seed: 1
  doubt: does-not-apply

- name: the refused clients enter
  lock: inverts-grant
  scenario: *brief
  seed: 1
  violations: lost-update orphan overlap stale-write
  defects: acquire-leaves-key enters-without-grant

- name: a jump of the clock does not excuse a fallback
  lock: falls-back
  scenario: |
    clients: 2
    sections: 1
    think: 0s
    work: 5s
    faults: [clock-jump: {by: 40s, at: 1s}]
  seed: 1
  violations: false-release late-notice lost-update no-lease overlap stale-write
  defects: enters-without-grant release-hides-loss
  limits: clock-skew

- name: a release is sent again after a timeout
  lock: resends-after-3s
  scenario: |
    clients: 2
    sections: 1
    think: 0s
    work: 100ms
    bounds: {orphan: 1s}
    faults: [message: {do: reset, on: releasing}]
  seed: 1
  violations: orphan
  limits: cut-off

- name: the timeout of a try is not that of its caller
  lock: limits-each-try
  scenario: &waiter-cut-off |
    clients: 2
    sections: 1
    think: 0s
    lease: 60s
    work: 42s
    faults: [partition: {client: B, for: 33s, at: 1s}]
  seed: 1
  violations: stuck
  defects: long-backoff

- name: quick tries with a timeout each
  lock: limits-each-quick-try
  scenario: *waiter-cut-off
  seed: 1

- name: the last request of a release in the background is lost
  lock: releases-later
  scenario: |
    clients: 1
    sections: 1
    work: 100ms
    faults: [message: {do: drop, on: command, script: del}]
  seed: 1
  violations: orphan
  defects: release-not-retried

- name: the last request of a release in the background is refused
  lock: releases-later
  scenario: |
    clients: 1
    sections: 1
    work: 100ms
    faults: [message: {do: error, on: command, script: del}]
  seed: 1
  violations: orphan
  defects: release-not-retried
