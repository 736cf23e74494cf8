# With one server, redlock has no time limit for a try, and the Redis client waits for 5 s. So the
# grant arrives, and only the check of the elapsed time keeps the client out.
name: late-grant
summary: A grant arrives after its lease is over, but before any timeout.
source: antirez 2016, Is Redlock safe?
clients: 2
sections: 1
lease: 3s
renew: 2900ms # after the work: the essays discuss a lock without renewals
work: 2s
faults:
  - message: {do: delay, by: 4800ms, part: reply, on: locked, until: entered, plus: 100ms}
happens: [taken-over]
expect:
  redlock: {overlap: none, stale-write: none}
  token: {overlap: every}
