# The servers' clocks are 10 % fast and the holder's is 10 % slow: 1.1 / 0.9. The keys expire after
# 24.5 s on the holder's clock, and it has left by then.
name: drift-margin
summary: The servers run 22 % faster than the holder, which uses 81 % of its lease.
source: antirez 2016, Is Redlock safe?
clients: 2
servers: 5
sections: 1
lease: 30s
renew: 29500ms # after the work: the essays discuss a lock without renewals
work: 24300ms
faults:
  - clock-rate: {rate: 1.2223, on: entered, for: 31s}
happens: [contended, holder-hit]
expect:
  redlock: {overlap: none, stale-write: none}
