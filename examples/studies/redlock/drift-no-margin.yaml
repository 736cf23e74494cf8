# The keys expire after 27.3 s. The lock allows for only 1 % of drift; lock.WithDrift sets more.
name: drift-no-margin
summary: All servers run 10 % fast, and the holder uses 97 % of its lease.
source: Kleppmann 2016, How to do distributed locking
clients: 2
servers: 5
sections: 1
lease: 30s
renew: 29500ms # after the work: the essays discuss a lock without renewals
work: 29s
faults:
  - clock-rate: {rate: 1.1, on: entered, for: 31s}
happens: [lease-lost]
expect:
  redlock: {overlap: every, stale-write: every}
