# The object never expires, so the others wait until a person removes it.
name: runner-killed
summary: The holder is killed.
clients: 3
sections: 1
lease: 10s # how long the others may be locked out after a fault
work: 3s..5s
wait: 30s
limit: 1m
faults:
  - crash: {on: entered, after: 1s}
