# From A's entry on, each of its commands fails at once. B is held back until the key expires, so
# its first try comes at that very moment, however seldom its lock polls.
#
# The rollback takes 50 ms. A lock that stops its holder a margin before the end of the lease
# leaves time for that. A lock that stops it at the very end has two clients inside.
name: last-moment
summary: All renewals of a holder fail, and the next client asks at the moment the key expires.
source: "the Redlock specification: the validity of a lock is its lease less a margin"
story: >-
  The first client cannot renew its lease. Its lock must tell it early enough to roll back and leave, because the next
  client may enter within a millisecond of the expiry.
fit: to-lock
clients: 2
sections: 1
lease: 30s
cap: 20 # the work fits, so only a fault stops it
work: 65s
think: 10ms
rollback: 50ms
limit: 3m
require: {sections: 1} # a key without expiry stays
bounds: {orphan: 30s} # no release of A can reach Redis
faults:
  - hang: {client: B, for: 70s, at: 0s, until: expired}
  - toxic: {type: reset_peer, stream: upstream, for: 70s, on: entered, until: entered, plus: 100ms}
happens: [taken-over]
expect:
  naive:    {overlap: every}
  guarded:  {overlap: none, aborted: every}
  published/capped:          {stuck: none, aborted: every}
  published/queue:           {overlap: none, leak: every}
