# 15 s - 2 s leave 13 s for the pause and the stop.
name: pause-limit
summary: The longest pause that the README allows.
clients: 2
sections: 1
lease: 15s # LeaseDuration
work: 40s..45s
rollback: 100ms # how long the work takes to stop
bounds: {stuck: 30s} # a successor waits for one lease and two polls
faults:
  - pause: {for: 12890ms, on: entered, after: 4s..8s}
happens: [holder-hit]
