# A round trip takes 120 ms, which is more than a tenth of the lease. A lock that waits only that long
# for its servers gives each grant back before it has heard of it, and nobody ever enters.
name: redlock-distant
summary: The lease is 1 s, and the three servers are in another region.
source: "the Redis documentation, Distributed locks: the timeout for each instance"
story: >-
  The servers answer every request, and well within the lease. The lock must wait long enough for them.
fit: to-lock
clients: 3
servers: 3
sections: 2
lease: 1s
work: 50ms..100ms
wait: 20s
network: 55ms..65ms
expect:
  naive:    {overlap: none}
  published/queue:           {overlap: none, leak: every}
