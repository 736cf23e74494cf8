# A is paused for 96 % of the lease while its grant is on the way. That is within the margin of most
# locks, so they discard the grant and ask again. B is held back until the key expires, or A is done.
#
# The second try meets A's own key, which has 1.2 s left. A lock must renew that key, or remove it and
# take a new one. If it only recognizes its token, it counts on a lease that Redis never gave. The
# key has no holder during the pause, so the bound of orphan is a lease.
name: ask-again
summary: The answer that grants the lock arrives in the last tenth of the lease.
source: "SET NX GET, which returns the caller's own token and leaves the expiry as it is"
story: >-
  Redis grants the lock, and the client reads the answer only 28.8 s later. That is too late to use, so it asks again and
  finds its own token. If it takes that for a new lease, its key expires a second later, and the next client enters.
fit: to-lock
clients: 2
sections: 1
lease: 30s
work: 11s
think: 10ms
limit: 3m
require: {sections: 1}
bounds: {orphan: 30s}
faults:
  - hang: {client: B, for: 42s, at: 0s, until: expired}
  - pause: {for: 28800ms, on: locked}
happens: [holder-hit]
expect:
  naive:    {overlap: some}
  token:    {overlap: some, foreign-release: none}
  watchdog: {foreign-release: none}
  guarded:  {overlap: none, stale-write: none}
  published/capped:          {stuck: none}
  published/queue:           {overlap: none, leak: every}
  published/redisson-2.2.12: {overlap: some, stuck: some}
