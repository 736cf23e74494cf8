# The first holder has the older token, but reaches the store second.
name: order
summary: The holder pauses before its first read, until the next client has read.
source: antirez 2016, Is Redlock safe?
clients: 2
servers: 5
sections: 1
lease: 5s
renew: 4900ms # after the work: the essays discuss a lock without renewals
work: 4s
faults:
  - pause: {for: 1m, on: acquired, until: read, plus: 1s}
happens: [taken-over]
expect:
  fenced: {stale-write: none}
