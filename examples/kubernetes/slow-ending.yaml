# The work has at most 3 s to stop: LeaseDuration - RenewDeadline - RetryPeriod.
name: slow-ending
summary: The leader is cut off, and its work takes 10 s to stop.
clients: 2
sections: 1
lease: 15s # LeaseDuration
work: 40s..45s
rollback: 10s # how long the work takes to stop
bounds: {stuck: 30s} # a successor waits for one lease and two polls
faults:
  - partition: {for: 40s, on: entered, after: 4s..8s}
happens: [taken-over]
