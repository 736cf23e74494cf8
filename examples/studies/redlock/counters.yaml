# No server counts all three holders, so the second and the third get the same token.
name: counters
summary: Each client reaches another majority, and the second holder pauses before its write.
source: Kleppmann 2016, How to do distributed locking
clients: 3
servers: 5
sections: 1
lease: 5s
renew: 4900ms # after the work: the essays discuss a lock without renewals
work: 2s
faults:
  - partition: {client: A, server: [4, 5], at: 0s, for: 1m}
  - partition: {client: B, server: [2, 3], at: 0s, for: 1m}
  - partition: {client: C, server: [1, 5], at: 0s, for: 1m}
  - pause: {for: 1m, on: checked, nth: 2, until: entered, plus: 1s}
happens: [taken-over]
expect:
  counted: {overlap: every, stale-write: every}
