# The object never expires, so the others wait.
name: runner-paused
summary: The holder freezes for 30 s.
clients: 3
sections: 1
lease: 10s # how long the others may be locked out after a fault
work: 3s..5s
wait: 30s
limit: 1m
faults:
  - pause: {for: 30s, on: entered, after: 1s}
