# The client wakes beside the next holder. Its try has timed out, so it discards the grants.
name: paused-acquire
summary: A client pauses for longer than the lease while the grants are on their way.
source: Kleppmann 2016, How to do distributed locking
clients: 2
servers: 5
sections: 1
lease: 5s
renew: 4900ms # after the work: the essays discuss a lock without renewals
work: 4s
faults:
  - pause: {for: 1m, on: locked, until: entered, plus: 1s}
happens: [taken-over]
expect:
  redlock: {overlap: none, stale-write: none}
  token: {overlap: some}
