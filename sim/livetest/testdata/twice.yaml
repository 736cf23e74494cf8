name: twice
summary: Two clients take the lock twice.
clients: 2
sections: 2
lease: 4s
think: 0s
work: 100ms
