# For 9 s Redis answers LOADING, and 32 tries of A fail. B comes afterwards. A lock cannot
# be sure that a failed try has left no key, so it cleans up in the background, and Redis refuses that
# too. If each try has a goroutine of its own that retries, the load grows with every request: storm.
name: refused-tries
summary: Redis loads its data for a while, and one process makes many tries that fail.
source: "a service under load while Redis restarts"
story: >-
  Requests keep coming while Redis refuses all commands. Each fails at once. What the lock does in the background for
  these failed requests must not grow with their number.
fit: to-lock
clients: 2
sections: 1
client: {threads: 8, lock-objects: own, attempts: 4, acquire-context: {deadline: 200ms}}
lease: 30s
work: 1ms
think: 10ms
require: {sections: 1}
faults:
  - refuse: {error: LOADING, for: 9s, at: 0s}
  - hang: {client: B, for: 10s, at: 0s}
expect:
  naive:    {overlap: none, storm: none}
  published/queue:           {overlap: none, storm: none, leak: every}
