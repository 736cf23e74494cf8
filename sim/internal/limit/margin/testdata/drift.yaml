# The one holder is cut off from Redis, whose clock steps forward a little. guarded ends its
# lease of 100 s early by the margin that it leaves for drift, 1 % and 2 ms: it is told too
# late once Redis's clock gains more than 1.002 s.
name: drift-margin
summary: A holder that is cut off trusts its own clock, and Redis's gains on it.
clients: 1
sections: 1
lease: 100s
work: 150s
network: 10us..20us
bounds: {late-notice: 1ms}
faults:
  - partition: {client: A, on: entered, for: 140s}
  - clock-jump: {by: 100ms, on: entered, after: 10s}
