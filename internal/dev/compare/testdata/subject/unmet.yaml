name: unmet
summary: No run has the event that this scenario requires.
clients: 2
sections: 1
lease: 30s
work: 100ms
happens: [outlived]
