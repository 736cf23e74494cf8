# Every 5 s, three clients try the lock once at the same moment. A message takes 1 ms to 20 ms, so
# often each of them is first at one of the three servers. If all then give up, nobody does the work
# although the lock was free: all-refused.
name: redlock-try
summary: Clients try three independent servers once, at the same moment, and each gets one of them.
source: "the Redis documentation, Distributed locks: retry on failure"
story: >-
  A timer fires on three hosts, and each skips the job if the lock is taken. Each gets one server of three. If all of
  them report that somebody else holds the lock, the job does not run.
fit: to-lock
clients: 3
servers: 3
sections: 12
client: {acquire: try, attempts: 1, ask-every: 5s}
lease: 30s
work: 1s
think: 0s
network: 1ms..20ms
require: {sections: 1}
happens: [tried]
allow: [split-vote]
expect:
  naive:    {overlap: none, all-refused: none}
  published/capped:          {overlap: none}
  published/queue:           {overlap: none, leak: every}
  published/redisson-2.2.12: {overlap: none}
