name: short
summary: The work outlives the lease.
clients: 2
sections: 1
lease: 3s
work: 4500ms
