# Twice, a client's wall clock steps back by two leases while its lease runs out. The first time, the client is
# paused before it has read its grant, until another client is inside. The second time, it is cut off during its work.
#
# A lock that measures these times on the wall clock takes the lease for valid: overlap. One that uses a
# monotonic clock notices nothing. A Go lock sees the step only through Env.Now.
name: stepped-clock
summary: A client's wall clock steps back during an acquire, and another's during a hold.
source: "Kleppmann 2016, How to do distributed locking"
story: >-
  NTP sets a client's clock back while it stands still in its acquire. Later it does so while a holder is cut off from Redis.
  Both leases are over, but by the wall clock they have only just begun.
fit: to-lock
clients: 3
sections: 1
lease: 30s
work: 35s
think: 0s..500ms
wait: 10m
client: {reply-timeout: 2m}
bounds: {starved: 10m}
faults:
  - pause: {for: 70s, on: locked, until: entered, plus: 100ms}
  - client-clock: {by: -60s, on: locked, after: 5s}
  - partition: {for: 36s, on: entered, nth: 2, after: 1s}
  - client-clock: {by: -60s, on: entered, nth: 2, after: 5s}
expect:
  naive:    {overlap: every}
  guarded:  {overlap: none, stale-write: none}
  published/queue: {overlap: none, leak: every}
