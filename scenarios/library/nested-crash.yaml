# Each client enters two deep, with 1 s of work between the steps. The first holder dies 100 ms
# after its inner release. Its key must expire within a lease, and the waiter must then enter
# within 5 s.
#
# naive, token and redlock are not reentrant, so the scenario does not apply to them.
name: nested-crash
summary: A holder dies between its inner and its outer release.
source: "the RLock of Redisson, whose inner release sets the expiry again"
story: >-
  A holder has entered twice and released once when its process is killed. If that release has removed the key's
  expiry, or set it in the wrong unit, nobody gets the lock again.
fit: to-lock
clients: 2
sections: 1
client: {depth: 2}
lease: 30s
work: 3s
think: 0s
require: {sections: 1}
faults:
  - crash: {on: inner-released, after: 100ms}
happens: [reentry, taken-over]
expect:
  naive:    {overlap: none, stuck: none}
  published/capped:          {stale-write: none}
  published/queue:           {stale-write: none}
  published/redisson-2.2.12: {stale-write: none}
