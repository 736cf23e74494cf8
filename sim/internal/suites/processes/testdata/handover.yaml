name: handover
summary: One busy client goes on through a planned failover.
clients: 1
sections: 60
work: 10ms
think: 250ms
faults:
  - failover: {lag: 1ms, old: primary, at: 2s}
