# Redis restarts while a client works, and is back 3 s later with all its data. The client
# releases at 1 s. A lock that gives up on the first refused connection leaves its key to
# keep everybody out for the rest of the lease.
name: release-while-redis-restarts
summary: A lock is released while Redis restarts.
clients: 1
sections: 1
lease: 30s
work: 1s
faults:
  - redis-restart: {data: kept, for: 3s, on: entered}
