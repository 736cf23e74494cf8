name: wakes
summary: A holder wakes after its lease, just before its check.
clients: 2
sections: 1
lease: 3s
think: 0s
work: 1us
faults: [pause: {on: read, for: 5s}]
