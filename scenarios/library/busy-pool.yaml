# Other requests use both connections for 0.8 s before each acquire and each release. The first
# holder enters after 0.8 s and works for 0.1 s. Its release then waits for a connection until
# 1.7 s, and its request's deadline passes at 1.4 s.
#
# A lock that sends the release under the request's context leaves its key for 30 s: orphan. So
# does a lock that checks the context only when the release begins.
name: busy-pool
summary: The request's deadline passes while its release waits for a connection.
source: "go-redis: a command that waits for the pool is dropped when its context ends"
story: >-
  A service is under load, and its connection pool is busy. A request finishes its work in time, but its deadline passes
  before the release is sent. Redis is healthy, and the lock stays taken for a whole lease.
fit: to-lock
clients: 2
sections: 2
client: {pool: 2, pool-busy: 800ms, request-deadline: 1400ms, attempts: 1}
lease: 30s
work: 100ms
think: 5s..8s
require: {sections: 1}
bounds: {orphan: 4s, stuck: 35s} # stuck is above a lease, so that an orphan is not counted twice
happens: [finished]
expect:
  naive:    {overlap: none, orphan: none}
  published/queue:           {overlap: none, orphan: none, leak: every}
