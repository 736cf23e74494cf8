# Redlock keeps four keys. The other locks use only server 1, and fenced loses its counter too.
name: one-crash
summary: One of five reachable servers restarts without its data.
source: Kleppmann 2016, How to do distributed locking
clients: 2
servers: 5
sections: 1
lease: 5s
renew: 4900ms # after the work: the essays discuss a lock without renewals
work: 4s
faults:
  - redis-restart: {data: lost, server: 1, for: 100ms, on: entered, after: 1s}
happens: [holder-hit]
expect:
  guarded: {overlap: every, stale-write: every}
  fenced: {old-fence: every, stale-write: every}
  redlock: {overlap: none, stale-write: none}
