# As in failed-tries, A asks 1,000 times within 200 s. Here Redis is down, so each try fails with a
# network error, which a lock may count apart from the errors that Redis sends.
name: failed-connections
summary: Redis refuses all connections, and one client fails 1,000 times in a row.
source: "a circuit breaker that counts only network errors, and then lets requests through"
story: >-
  Requests keep coming while Redis is down. However many have failed, the next one must stay outside too.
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
  - redis-restart: {data: kept, for: 200s, at: 0s, until: entered}
  - hang: {client: B, for: 201s, at: 0s, until: entered, plus: 10ms}
expect:
  naive:    {overlap: none}
