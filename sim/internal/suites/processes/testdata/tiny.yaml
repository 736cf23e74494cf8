name: tiny
summary: Two clients take the lock twice.
clients: 2
sections: 2
work: 100ms
