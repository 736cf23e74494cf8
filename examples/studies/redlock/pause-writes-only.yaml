# The store of the essay. The old write arrives before the next holder has written, so the store has
# not seen the newer token.
name: pause-writes-only
summary: The holder pauses before its write, and the store checks tokens only on writes.
source: Kleppmann 2016, How to do distributed locking
clients: 2
servers: 5
sections: 1
client: {fence: writes}
lease: 5s
renew: 4900ms # after the work: the essays discuss a lock without renewals
work: 4s
faults:
  - pause: {for: 1m, on: checked, until: entered, plus: 1s}
happens: [taken-over]
expect:
  fenced: {overlap: every, stale-write: every, lost-update: every}
