name: brief
summary: Two clients take turns.
clients: 2
sections: 1
lease: 3s
renew: 300ms
work: 200ms
think: 0s
