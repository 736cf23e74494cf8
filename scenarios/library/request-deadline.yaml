# A request needs up to 0.3 s for a connection, 0.1 s for its work, and up to 0.3 s for another
# connection. Its deadline is drawn from 0 to 0.7 s. So it passes at any step: before the acquire
# is sent, in the wait for the lock, in the work, or in the release.
#
# Redis answers every command. Wherever the deadline falls, no key may stay behind.
# `published/queue` leaves one when its last try gets the lock and still reports a timeout.
name: request-deadline
summary: Each request has one deadline, which may pass at any step.
source: "HTTP and gRPC handlers that pass the request's context to every call"
story: >-
  A service passes each request's context to the lock. Under load, requests time out while they wait, work or release.
  One request that leaves its key behind keeps all later requests out.
fit: to-lock
clients: 2
sections: 8
client: {pool: 2, pool-busy: 0s..300ms, request-deadline: 0s..700ms, attempts: 1}
lease: 30s
work: 100ms
think: 500ms..1500ms
require: {sections: 1}
bounds: {orphan: 4s, stuck: 35s} # stuck is above a lease, so that an orphan is not counted twice
happens: [finished]
expect:
  naive:    {overlap: none, orphan: none}
  published/queue:           {overlap: none, orphan: some, leak: every}
