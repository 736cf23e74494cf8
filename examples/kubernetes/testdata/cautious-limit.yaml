# 15 s - 6 s - 2 s leave 7 s for the reply and the stop.
name: cautious-limit
summary: The slowest reply that cautious accepts, and the slowest stop that the README allows.
clients: 2
sections: 1
lease: 15s # LeaseDuration
work: 40s..45s
rollback: 4s # how long the work takes to stop
bounds: {stuck: 30s} # a successor waits for one lease and two polls
faults:
  - message: {do: delay, by: 2990ms, part: reply, on: command, command: PUT, nth: 3}
  - partition: {for: 40s, on: command, command: PUT, nth: 3, after: 3490ms}
happens: [holder-hit]
