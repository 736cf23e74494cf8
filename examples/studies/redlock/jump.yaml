# The holder has servers 1, 2 and 3. After the jump the other client gets 3, 4 and 5.
name: jump
summary: The holder reaches three of five servers, and the clock of one jumps forward.
source: Kleppmann 2016, How to do distributed locking
clients: 2
servers: 5
sections: 1
lease: 5s
renew: 4900ms # after the work: the essays discuss a lock without renewals
work: 4s
faults:
  - partition: {server: [4, 5], on: waiting, for: 8s}
  - clock-jump: {by: 6s, server: 3, on: entered, after: 1s}
happens: [holder-hit]
expect:
  redlock: {overlap: every, stale-write: every}
