# A's clock is 45 s ahead and C's is 45 s behind, from the start. Redis's clock is right.
#
# A lock that stores a deadline by the holder's clock, and compares it with the waiter's, lets A in
# beside any holder, and any waiter in beside C: overlap. A lock that lets Redis time the lease
# notices nothing. A Go lock sees these clocks only through Env.Now; a lock file sees them as NOW.
name: skewed-clocks
summary: The clocks of the clients differ by more than a lease.
source: "the Redis documentation, SETNX: handling deadlocks"
story: >-
  Three clients take turns. The clock of one is 45 seconds ahead, and that of another 45 seconds behind. Nothing else goes wrong.
fit: to-lock
clients: 3
sections: 2
lease: 30s
work: 3s..4s
think: 100ms..2s
faults:
  - client-clock: {client: A, by: +45s, at: 0s}
  - client-clock: {client: C, by: -45s, at: 0s}
happens: [contended]
expect:
  naive:    {overlap: none, stuck: none, orphan: none}
  published/capped:          {overlap: none, stale-write: none, stuck: none}
  published/queue:           {overlap: none, stale-write: none, stuck: none, leak: every}
  published/redisson-2.2.12: {overlap: none, stale-write: none, stuck: none}
