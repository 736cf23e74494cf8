name: stall
summary: A client releases while the release of another hangs.
clients: 2
sections: 2
lease: 1s
think: 0s
work: 10ms
faults: [partition: {on: entered, for: 4s}]
