# This is slow-replies for the first lease, so it also tests locks that never renew. The answer
# to the first grant takes 4.5 s, and no renewal arrives after it.
#
# A holder that counts the lease from its request leaves before the key expires. A holder that
# counts from the answer, or not at all, is inside with the next client. The key has no holder
# while the answer is on its way, so the bound of orphan is longer than the delay.
name: slow-grant
summary: The lock is granted slowly, and then its holder is cut off from Redis.
source: "the Redlock specification: a lease counts from before the request"
story: >-
  Redis grants the lock, and the answer takes 4.5 s. The client enters and loses its connection. If it counts its lease
  from the answer, it trusts the lock for 4.5 s after Redis has dropped the key.
fit: to-lock
clients: 2
sections: 1
lease: 30s
cap: 20 # the work fits, so only a fault stops it
work: 65s
bounds: {orphan: 6s}
faults:
  - message: {do: delay, by: 4500ms, part: reply, on: locked}
  - partition: {for: 70s, on: entered}
happens: [taken-over]
expect:
  naive:    {overlap: every}
  guarded:  {overlap: none, stale-write: none, aborted: every}
  published/capped:          {stuck: none}
  published/queue:           {overlap: none, leak: every}
  published/redisson-2.2.12: {stuck: none}
