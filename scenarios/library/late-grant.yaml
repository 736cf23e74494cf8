# The answer to the first grant is held until another client is inside. The lease is 4 s, so
# that this can happen within the 5 s for which the Redis client waits.
#
# A lock may choose a longer lease itself. So at every third grant the client is paused
# instead, until another client is inside. It then sees the answer or its own timeout first, as
# the seed decides.
#
# A lock that believes the answer enters beside the other client. A lock that counts its lease
# from the request discards the grant and asks again. The key has no holder while the answer is
# on its way, so the bound of orphan is longer than the delay.
name: late-grant
summary: The answer that grants the lock arrives after the lease is over.
source: "Kleppmann 2016; antirez 2016, Is Redlock safe?"
story: >-
  Redis grants the lock, but the answer is slow or the client is paused. The key expires and the next client enters.
  Then the first client reads that it has the lock. It must check how long ago it asked, or both are inside.
fit: to-lock
clients: 3
sections: 2
lease: 4s
work: 3s
think: 0s..500ms
wait: 10m
bounds: {orphan: 6s, starved: 10m}
faults:
  - message: {do: delay, by: 4800ms, part: reply, on: locked, until: entered, plus: 100ms}
  - pause: {for: 70s, on: locked, every: 3, until: entered, plus: 100ms}
happens: [taken-over]
expect:
  naive:    {overlap: some}
  guarded:  {overlap: none, stale-write: none}
  published/queue:           {overlap: none, leak: every}
