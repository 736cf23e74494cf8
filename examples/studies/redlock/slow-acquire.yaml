# The client's time limit for a try ends before the grants arrive, so it does not enter on them.
name: slow-acquire
summary: The network holds back all grants for longer than the lease.
source: antirez 2016, Is Redlock safe?
clients: 2
servers: 5
sections: 1
lease: 5s
renew: 4900ms # after the work: the essays discuss a lock without renewals
work: 4s
faults:
  - partition: {for: 1m, on: locked, mode: hold, until: entered, plus: 1s}
happens: [taken-over]
expect:
  redlock: {overlap: none, stale-write: none}
