# Redis is down for 30 min. A asks once at the start, and is then held back for 29 min, so the run costs
# little. Its other tries use the same lock object. Each has the time for its client library's own
# retries, and so ends with an error before its deadline. B comes well afterwards, when a key that a
# late try of A has left is gone.
#
# If A enters all the same, Redis recovers at once and grants the lock to B. As in failed-tries, the
# outage keeps its length with any lease.
name: half-hour-outage
summary: Redis is down for half an hour, and one client asks at its start and near its end.
source: "a fallback that works without the lock once Redis has been down for some minutes"
story: >-
  Few requests come while Redis is down. However long it has been down, the next one must stay outside too.
fit: to-lock
clients: 2
sections: 1
client: {attempts: 30}
lease: 30s
wait: 5s
work: 5s
think: 10ms
require: {sections: 1}
faults:
  - redis-restart: {data: kept, for: 30m, at: 0s, until: entered}
  - hang: {client: B, for: 41m, at: 0s, until: entered, plus: 10ms}
  - hang: {client: A, for: 29m, on: waiting}
expect:
  naive:    {overlap: none}
