# The first holder's key is deleted at 12 s. The other client is paused until that section is
# over, so the loss harms nobody. The holder then takes the lock again and works for longer than
# a lease. A lock whose renewals ended for good with the loss lets the other client in.
name: after-loss
summary: A client loses its key once, takes the lock again and needs its renewals.
source: "redisson#3714"
story: >-
  A renewal finds the key gone and stops, but stays registered. When the client takes the lock again, no new renewal
  starts, and the key expires during the work.
fit: to-lock
clients: 2
sections: 2
lease: 30s
renew: 10s
work: 45s
think: 0s
faults:
  - pause: {for: 52s, on: waiting, nth: 2}
  - delete: {keys: lock, on: entered, after: 12s, nth: 1}
bounds: {late-notice: 35s} # other scenarios judge how soon a holder notices
happens: [lease-lost]
allow: [lost-key]
expect:
  naive:    {overlap: every}
  token:    {overlap: every, foreign-release: none}
  watchdog: {overlap: none, stale-write: none, aborted: every}
  published/capped:          {stale-write: none}
  published/queue:           {leak: every}
  published/redisson-2.2.12: {stale-write: none}
