# As drift-margin, but the holder allows for the error of only one clock.
name: drift-half-margin
summary: The servers run 22 % faster than the holder, which uses 90 % of its lease.
source: antirez 2016, Is Redlock safe?
clients: 2
servers: 5
sections: 1
lease: 30s
renew: 29500ms # after the work: the essays discuss a lock without renewals
work: 27s
faults:
  - clock-rate: {rate: 1.2223, on: entered, for: 31s}
happens: [lease-lost]
expect:
  redlock: {overlap: every, stale-write: every}
