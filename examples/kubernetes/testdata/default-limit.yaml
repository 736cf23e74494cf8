# 15 s - 10 s - 2 s leave 3 s for the reply and the stop.
name: default-limit
summary: A reply and a stop that just fit the defaults.
clients: 2
sections: 1
lease: 15s # LeaseDuration
work: 40s..45s
rollback: 1s # how long the work takes to stop
bounds: {stuck: 30s} # a successor waits for one lease and two polls
faults:
  - message: {do: delay, by: 1990ms, part: reply, on: command, command: PUT, nth: 3}
  - partition: {for: 40s, on: command, command: PUT, nth: 3, after: 2490ms}
happens: [holder-hit]
