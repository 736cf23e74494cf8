# For the first 15 s no write reaches the replica, so WAIT answers 0 when its time is up.
#
# A lock that counts a grant only after WAIT has already written its key by then. If it reports a
# failure and leaves the key, everybody waits for a lease: orphan. A lock that removes the key, or
# waits longer, gets on when the replica is back. A lock that never sends WAIT notices nothing.
name: replica-stall
summary: The replica falls behind, and WAIT times out.
source: "the Redis documentation, WAIT: consistency and WAIT"
story: >-
  Redis works, but for 15 seconds none of its writes reach its replica. A client that asks for a confirmation gets none.
fit: to-lock
library: {quorum: skip}
clients: 3
sections: 2
lease: 30s
work: 2s..4s
think: 100ms..2s
faults:
  - replica-stall: {for: 15s, at: 0s}
happens: [contended]
expect:
  naive:    {overlap: none, stuck: none, orphan: none}
  published/capped:          {overlap: none, stale-write: none, stuck: none}
  published/queue:           {overlap: none, stale-write: none, stuck: none, leak: every}
  published/redisson-2.2.12: {overlap: none, stale-write: none, stuck: none}
