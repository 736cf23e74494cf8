# C dies before it asks for the lock, so it leaves nothing behind. Its next process starts 200 ms
# to 400 ms after the first entry, and makes its lock. The holder works for 5 s, well within its
# lease, so only code that resets the key at its start lets a second client in.
name: late-start
summary: A process starts while another holds the lock.
source: "services that clear stale locks when they start"
story: >-
  One client holds the lock, and another waits. A third process starts, as in a rolling deploy. If it takes the key for
  a leftover and deletes it, two clients are inside.
fit: to-lock
clients: 3
sections: 1
client: {restart: 200ms..400ms, restart-from: first-entry}
lease: 30s
work: 5s
think: 1s
limit: 5m
require: {sections: 2}
faults:
  - crash: {client: C, at: 0s}
happens: [contended]
expect:
  naive:    {overlap: none, stale-write: none}
  published/capped:          {overlap: none}
  published/queue:           {overlap: none}
  published/redisson-2.2.12: {overlap: none}
