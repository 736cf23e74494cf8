# Each message takes 10 ms to 25 ms, as between two regions. There is no fault, and the work is far
# shorter than the lease, so every lock must keep the clients apart.
#
# A lock that relies on a quick answer fails: one that writes its token, pauses for a few
# milliseconds and reads it back, for example.
name: distant-redis
summary: Redis is in another region, and each round trip takes up to 50 ms.
source: "Fischer's lock, which is safe only while its pause outlasts a write"
story: >-
  Three clients ask at almost the same time. The gap between two commands of an acquire is now tens of milliseconds,
  and a rival's commands fit into it.
fit: to-lock
clients: 3
sections: 2
lease: 30s
work: 200ms..400ms
think: 0s..50ms
network: 10ms..25ms
happens: [contended]
expect:
  naive:    {overlap: none, stale-write: none}
  published/capped:          {overlap: none}
  published/queue:           {overlap: none, leak: every}
  published/redisson-2.2.12: {overlap: none}
