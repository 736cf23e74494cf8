# Redis refuses all commands for 200 s, and A asks 1,000 times through one lock object. A try and the
# pause after it take at most 200 ms, so all of them fail. B comes afterwards.
#
# If A enters all the same, Redis recovers at once and grants the lock to B. The outage is measured in
# tries, so it keeps its length with any lease, and A keeps its rate.
name: failed-tries
summary: Redis refuses all commands, and one client fails 1,000 times in a row.
source: "a circuit breaker or a fallback that lets requests through while Redis is down"
story: >-
  Requests keep coming while Redis refuses all commands. However many have failed, the next one must stay outside too.
fit: to-lock
clients: 2
sections: 1
client: {attempts: 1000}
lease: 30s
wait: 100ms
work: 5s
think: 10ms
require: {sections: 1}
faults:
  - refuse: {error: BUSY, for: 200s, at: 0s, until: entered}
  - hang: {client: B, for: 201s, at: 0s, until: entered, plus: 10ms}
expect:
  naive:    {overlap: none}
