name: early
summary: A client is cut off as it starts.
clients: 2
sections: 2
lease: 10s
work: 100ms
faults:
  - partition: {for: 5s, on: waiting, nth: 1}
