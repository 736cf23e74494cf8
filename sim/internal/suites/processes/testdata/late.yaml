name: late
summary: A release after the lease.
clients: 2
sections: 1
lease: 2s
think: 0s
work: 3s
