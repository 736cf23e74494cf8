# Server 3 returns only after every key that it forgot would have expired.
name: restart-late
summary: The holder reaches three of five servers, and one restarts without its data after more than a lease.
source: antirez 2016, Is Redlock safe?
clients: 2
servers: 5
sections: 1
lease: 5s
renew: 4900ms # after the work: the essays discuss a lock without renewals
work: 4s
faults:
  - partition: {server: [4, 5], on: waiting, for: 8s}
  - redis-restart: {data: lost, server: 3, for: 5500ms, on: entered, after: 1s}
happens: [holder-hit]
expect:
  redlock: {overlap: none, stale-write: none}
