# The write leaves after the next client has read. Only the store can refuse it.
name: pause
summary: The holder pauses between its last check and its write, until its lease is over.
source: Kleppmann 2016, How to do distributed locking
clients: 2
servers: 5
sections: 1
lease: 5s
renew: 4900ms # after the work: the essays discuss a lock without renewals
work: 4s
faults:
  - pause: {for: 1m, on: checked, until: entered, plus: 1s}
happens: [taken-over]
expect:
  guarded: {overlap: every, stale-write: every}
  fenced: {overlap: every, stale-write: none, rejected: every}
  redlock: {overlap: every, stale-write: every}
