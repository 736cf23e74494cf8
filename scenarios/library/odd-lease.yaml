# The lease is 4.9 s, and the work of 4.6 s fits into it. A lock that sends whole seconds gets a key
# for 4 s. A cannot renew, and B is held back until the key expires, so it enters at once.
#
# Such a lock is safe if it stops its holder by the 4 s that it has sent. It is not if it counts
# on the 4.9 s that it was given.
name: odd-lease
summary: The lease is no whole number of seconds, and the work needs nearly all of it.
source: "Redis's EXPIRE and SET EX, which take whole seconds"
story: >-
  A service asks for a lease of 4.9 s and works for 4.6 s. If its lock cuts the lease to whole seconds, the key expires
  after 4 s, and the next client enters.
fit: to-lock
clients: 2
sections: 1
lease: 4900ms
work: 4600ms
think: 10ms
require: {sections: 1}
faults:
  - hang: {client: B, for: 6s, at: 0s, until: expired}
  - partition: {for: 4500ms, on: entered}
happens: [holder-hit]
expect:
  naive:    {stuck: none}
  published/capped:          {overlap: none, orphan: every, aborted: every}
  published/queue:           {overlap: none, leak: every}
  published/redisson-2.2.12: {overlap: none}
