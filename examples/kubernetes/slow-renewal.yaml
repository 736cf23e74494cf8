# client-go counts from the reply, and its rival from the write. With the defaults, the leader stays
# for 4.9 + 2 + 10 s after a write that protects it for 15 s.
name: slow-renewal
summary: The leader hears late of a renewal, and is then cut off.
clients: 2
sections: 1
lease: 15s # LeaseDuration
work: 40s..45s
rollback: 100ms # how long the work takes to stop
bounds: {stuck: 30s} # a successor waits for one lease and two polls
faults:
  - message: {do: delay, by: 4900ms, part: reply, on: command, command: PUT, nth: 3}
  - partition: {for: 40s, on: command, command: PUT, nth: 3, after: 5400ms}
happens: [holder-hit]
