# Locks whose authors have applied a fix too literally or only in part, and their sound twins.

- name: an endless clean-up
  lock: third/undoes-for-ever
  scenario: long-outage
  violations: blocked
  defects: ignores-context

- name: an endless clean-up at 2 s
  lock: third/undoes-for-ever+lease=2s
  scenario: long-outage
  violations: blocked
  defects: ignores-context

- name: an endless release
  lock: third/releases-for-ever
  scenario: long-outage
  violations: blocked
  defects: ignores-context

- name: a release for ten minutes
  lock: third/releases-for-10m
  scenario: long-outage

- name: a release for a lease of 5 min
  lock: third/lease=5m
  scenario: long-outage

- name: no timer
  lock: third/stops-only-after-errors
  scenario: hung-renewal
  violations: late-notice overlap
  defects: no-deadline
  limits: cut-off

- name: no timer at 3 s
  lock: third/stops-only-after-errors+lease=3s
  scenario: hung-renewal
  violations: overlap
  defects: no-deadline
  limits: cut-off

- name: no timer at 2 min
  lock: third/stops-only-after-errors+lease=2m
  scenario: hung-renewal
  violations: late-notice overlap
  defects: no-deadline
  limits: cut-off

- name: a timer for the whole lease
  lock: third/no-margin
  scenario: last-moment
  violations: aborted overlap
  defects: no-margin
  limits: cut-off

- name: an own token at 2 min
  lock: third/asks-again+lease=2m
  scenario: ask-again
  violations: late-notice overlap
  defects: own-token-trusted
  limits: paused-holder

- name: two steps timed by the reply
  lock: fencing/trusts-late-grant
  scenario: ask-again
  seed: 5
  violations: late-notice overlap
  defects: lease-counted-from-reply
  limits: paused-holder

- name: one token
  lock: third/owner-as-token
  scenario: late-release
  violations: late-notice lost-update overlap stale-write
  defects: reused-token
  limits: no-fencing

- name: a fraction in the renewal
  lock: third/renews-in-seconds
  scenario: odd-renewal
  violations: aborted
  defects: fractional-lease
  doubt: missing-event

- name: a fraction and no report
  lock: third/renews-in-seconds+never-tells+accept=loss-not-reported
  scenario: odd-renewal
  violations: late-notice lost-update overlap stale-write
  defects: fractional-lease loss-not-reported
  limits: no-fencing

- name: no report at 3 s
  lock: third/never-tells+lease=3s+accept=loss-not-reported
  scenario: gc-pause
  violations: late-notice lost-update overlap stale-write
  defects: loss-not-reported
  limits: no-fencing paused-holder

- name: a renewal by its digest
  lock: third/renews-by-digest
  scenario: redis-restart
  violations: ignored-loss late-notice lost-update overlap stale-write
  defects: script-not-reloaded
  limits: lost-key no-fencing

- name: a release whose reply is lost
  lock: third/none
  scenario: sweep-tiny-a-evalsha2-reset-reply

- name: an expiry in the next turn
  lock: third/expires-after-set
  scenario: sweep-brisk-a-pexpire1-late
  violations: orphan zombie
  defects: no-expiry
  limits: cut-off
