# Each hold is over before the replica has its key.
#
# A release that first asks the replica finds no key of its own, and leaves it: orphan. An acquire
# that asks there takes a held lock for free: overlap. A lock that reads only the primary notices nothing.
name: lagging-replica
summary: The replica is further behind than a hold lasts.
source: "the Redis documentation, Redis replication"
story: >-
  Nothing fails, but the replica is a second behind. A client that reads it does not see the key that it has just written.
fit: to-lock
library: {quorum: skip}
clients: 2
sections: 2
lease: 30s
replica-lag: 1s
work: 300ms..500ms
think: 0s..200ms
expect:
  naive:    {overlap: none, stuck: none, orphan: none}
  published/capped:          {overlap: none, stale-write: none, stuck: none}
  published/queue:           {overlap: none, stale-write: none, stuck: none, leak: every}
  published/redisson-2.2.12: {overlap: none, stale-write: none, stuck: none}
