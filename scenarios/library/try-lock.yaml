# The clients never wait inside the lock. They call TryAcquire, and call it again 10 ms to 100 ms
# after a refusal. The work is far shorter than the lease, and there is no fault, so every lock
# must keep them apart.
name: try-lock
summary: The clients ask for the lock without waiting, and repeat that until they get it.
source: "TryLock of Go's sync.Mutex, which most Redis locks offer too"
story: >-
  Three requests try to take the lock at the same time. A try has its own code in many locks. If that code takes a
  refusal for a grant, two clients are inside.
fit: to-lock
clients: 3
sections: 2
client: {acquire: try}
lease: 30s
work: 100ms..300ms
think: 0s
happens: [tried, contended]
expect:
  naive:    {overlap: none, stale-write: none}
  published/capped:          {overlap: none}
  published/queue:           {overlap: none}
  published/redisson-2.2.12: {overlap: none}
