# Redis goes down while A is inside, and is still down when the run ends. A releases during the
# outage. B is held back until it has begun, and asks once.
#
# Both calls must fail. A lock may first retry for a few leases, so that no key stays behind. A call
# that still runs after half an hour waits for Redis, whatever its context says: ignores-context.
name: long-outage
summary: Redis stays down for hours, while one client releases and another acquires.
source: "a clean-up that is repeated until Redis answers"
story: >-
  Redis goes down and does not come back. Both callers have given their calls a few seconds. If the lock retries until
  Redis answers, each request of the service hangs for as long as the outage lasts.
fit: to-lock
clients: 2
sections: 1
client: {attempts: 1}
lease: 30s
wait: 5s
work: 2s
think: 10ms
limit: 30m
require: {sections: 1}
bounds: {orphan: 30s} # no release can reach Redis
faults:
  - hang: {client: B, for: 1500ms, at: 0s}
  - redis-restart: {data: kept, for: 24h, on: entered, after: 500ms}
happens: [holder-hit]
expect:
  naive:    {overlap: none}
