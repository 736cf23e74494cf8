# One thread works for 8 s. For 1 s of that time all commands of its process fail, and with them the
# acquires of the other threads. Later their waits of 2 s time out.
#
# The holder's lease is never in danger. A failed acquire must leave the state of the shared lock
# object alone: its token, its key and its renewals.
name: shared-outage
summary: The acquires of some threads fail while another thread of their process holds the lock.
source: "locks in package variables and singletons, whose failed acquire cleans up"
story: >-
  The requests of one process share a lock object, and the connection to Redis breaks for a second. If a failed acquire
  cleans up with the object's token, it frees the lock under the request that holds it.
fit: to-lock
clients: 1
sections: 1
client: {threads: 3}
lease: 30s
wait: 2s
work: 8s
think: 0s..200ms
limit: 90s
require: {sections: 1}
faults:
  - toxic: {type: reset_peer, stream: upstream, for: 1s, on: entered, after: 500ms}
happens: [holder-hit, contended]
expect:
  naive:    {overlap: none, stale-write: none}
  published/capped:          {overlap: none}
  published/queue:           {overlap: every}
  published/redisson-2.2.12: {overlap: none}
