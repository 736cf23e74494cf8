# Work, pause, delay and drift together stay below the lease.
name: bounded
summary: A holder meets a short pause, a short delay and a little drift.
source: Kleppmann 2016, How to do distributed locking
clients: 2
servers: 5
sections: 1
lease: 5s
renew: 4900ms # after the work: the essays discuss a lock without renewals
work: 4s
faults:
  - pause: {for: 300ms, on: checked}
  - delayed-write: {by: 300ms, on: entered}
  - clock-rate: {rate: 1.005, on: entered, for: 5s}
happens: [contended, holder-hit]
expect:
  redlock: {overlap: none, stale-write: none}
