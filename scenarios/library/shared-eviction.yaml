# The key is deleted 1 s after the first thread entered. A thread that polls enters soon after,
# which no lock can prevent. The first thread releases at 3 s, while the second is still inside.
#
# With a token for each acquire, that release fails. With one token for the process, it removes
# the second thread's key, and the third thread enters too.
#
# A lock that queues its threads within the process lets none of them overlap.
name: shared-eviction
summary: A thread loses its key, and releases while another thread of its process holds the lock.
source: "redis-py's documentation of thread_local"
story: >-
  The requests of one process share a lock object. Redis evicts the key of the first, and the second enters. If the lock
  has one token for both, the release of the first frees the lock under the second.
fit: to-lock
clients: 1
sections: 1
client: {threads: 3}
lease: 30s
work: 3s
think: 0s
require: {sections: 2}
faults:
  - delete: {keys: lock, on: entered, after: 1s}
happens: [lease-lost]
expect:
  naive:    {stuck: none}
  published/queue:           {overlap: every, stuck: none}
