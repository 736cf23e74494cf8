# The other client gets servers 3, 4 and 5.
name: restart
summary: The holder reaches three of five servers, and one restarts at once without its data.
source: Kleppmann 2016, How to do distributed locking
clients: 2
servers: 5
sections: 1
lease: 5s
renew: 4900ms # after the work: the essays discuss a lock without renewals
work: 4s
faults:
  - partition: {server: [4, 5], on: waiting, for: 8s}
  - redis-restart: {data: lost, server: 3, for: 100ms, on: entered, after: 1s}
happens: [holder-hit]
expect:
  redlock: {overlap: every, stale-write: every}
