# The holder gives up and releases at 4.5 s. Its write arrives at 7 s, after the next client has read.
name: slow-write
summary: The holder's write is delayed until its lease is over.
source: Kleppmann 2016, How to do distributed locking
clients: 2
servers: 5
sections: 1
lease: 5s
renew: 4900ms # after the work: the essays discuss a lock without renewals
work: 4s
write-timeout: 500ms
faults:
  - delayed-write: {by: 3s, on: entered}
happens: [contended]
expect:
  redlock: {stale-write: every}
