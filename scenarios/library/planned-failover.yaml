# A's first section opens its connection, and then the replica takes over. A stays with the old
# primary, which grants its second section and confirms its renewals. B connects only afterwards, so
# the new primary grants B the same lock.
#
# No lock can notice this: each server gives true answers about its own key. Both also count
# fencing tokens on from the same number.
name: planned-failover
summary: Sentinel promotes the replica, and the old primary goes on granting and renewing for 10 s.
source: "the Redis documentation, High availability with Redis Sentinel: SENTINEL FAILOVER"
story: >-
  An operator moves the primary for maintenance. One client misses the announcement, and its connection stays with the
  old primary until Sentinel closes it. Until then both servers grant the lock, and the old one answers each renewal
  with "still yours".
fit: to-lock
library: {quorum: skip}
clients: 2
sections: 2
lease: 9s
work: 4s
think: 100ms
faults:
  - hang: {client: B, for: 5s, at: 0s}
  - failover: {lag: 10ms, old: primary, on: released, after: 50ms}
expect:
  naive:    {overlap: every}
  published/queue:           {overlap: every, leak: every}
