# This is expiry with a lease of 30.5 s. The work of 35 s needs a renewal. B is held back until the
# key expires, or A is done.
#
# Redis refuses an EXPIRE with a fraction of a second. A lock that sends one loses its key, although
# it renews any lease of whole seconds.
name: odd-renewal
summary: The lease is no whole number of seconds, and the work needs a renewal.
source: "Redis's EXPIRE, which takes whole seconds"
story: >-
  A service asks for a lease of 30.5 s and works for 35 s. If its lock renews by EXPIRE with 30.5, Redis refuses each
  renewal. The key expires, and the next client enters.
fit: to-lock
clients: 2
sections: 1
lease: 30500ms
work: 35s
think: 10ms
faults:
  - hang: {client: B, for: 36s, at: 0s, until: expired}
happens: [renewal, outlived]
expect:
  naive:    {overlap: every}
  watchdog: {overlap: none, stale-write: none}
  published/capped:          {overlap: none}
  published/queue:           {overlap: none, leak: every}
  published/redisson-2.2.12: {overlap: none}
