# Two readers ask at once, and each works for 8 s. If one waits for the other, that is longer than
# the 5 s that a client may wait beside a free lock.
#
# The reference locks have no readers, so the scenario does not apply to them.
name: readers-share
summary: Two readers want a read-write lock, and no writer does.
source: "RLock of Go's sync.RWMutex"
story: >-
  Two requests read the same record. A read-write lock lets both in at once.
fit: to-lock
clients: 2
sections: 1
client: {readers: 2}
lease: 30s
work: 8s
think: 0s
happens: [finished]
expect:
  naive:    {overlap: none}
