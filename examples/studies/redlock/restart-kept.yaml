# Server 3 still has the key, so the other client gets only 4 and 5.
name: restart-kept
summary: The holder reaches three of five servers, and one restarts at once with its data.
source: antirez 2016, Is Redlock safe?
clients: 2
servers: 5
sections: 1
lease: 5s
renew: 4900ms # after the work: the essays discuss a lock without renewals
work: 4s
faults:
  - partition: {server: [4, 5], on: waiting, for: 8s}
  - redis-restart: {data: kept, server: 3, for: 100ms, on: entered, after: 1s}
happens: [holder-hit]
expect:
  redlock: {overlap: none, stale-write: none}
