name: outlives
summary: The work outlives a short lease.
clients: 2
sections: 1
lease: 3s
renew: 1s
work: 4500ms
think: 0s
