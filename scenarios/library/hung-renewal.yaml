# A is cut off from its entry until B is inside. Its Redis client waits for a reply for longer than
# that, so the first renewal neither succeeds nor fails. B is held back until the key expires.
#
# A lock that stops its holder when a renewal fails is safe only while the client's timeouts and
# retries fit into the lease. A lock with a timer of its own does not depend on them.
name: hung-renewal
summary: A renewal gets neither an answer nor an error for the whole lease.
source: "Redis clients without a read timeout, such as redigo and redis-py by default"
story: >-
  The holder's packets are lost, and its Redis client keeps waiting for the answer to a renewal. No error tells the lock
  that something is wrong. Unless a timer stops the holder, it is still inside when the next client enters.
fit: to-lock
clients: 2
sections: 1
client: {reply-timeout: 2m}
lease: 30s
work: 40s
think: 10ms
limit: 3m
require: {sections: 1} # a key without expiry stays
faults:
  - hang: {client: B, for: 70s, at: 0s, until: expired}
  - partition: {for: 70s, on: entered, until: entered, plus: 1s}
happens: [renewal, taken-over]
expect:
  naive:    {overlap: every}
  guarded:  {overlap: none, stale-write: none, aborted: every}
  published/capped:          {stale-write: none}
  published/queue:           {overlap: none, leak: every}
