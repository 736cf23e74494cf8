# The keys expire after 5 s, and the waiter enters.
name: dead-holder
summary: The holder crashes.
source: antirez 2016, Is Redlock safe?
clients: 2
servers: 5
sections: 1
lease: 5s
renew: 4900ms # after the work: the essays discuss a lock without renewals
work: 4s
faults:
  - crash: {on: entered, after: 1s}
happens: [taken-over]
expect:
  redlock: {overlap: none, stale-write: none, stuck: none}
