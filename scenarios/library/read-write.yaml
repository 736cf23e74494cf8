# The readers A and B overlap, and one of them leaves first. The writer C must wait for both, and they
# for it. Each section is far shorter than the lease, but a chain of readers can outlast it.
#
# The reference locks have no readers, so the scenario does not apply to them.
name: read-write
summary: Two readers and a writer take turns at a read-write lock.
source: "read-write locks that count their readers, and delete the key at a release"
story: >-
  Readers come and go while a writer waits. If the first reader to leave frees the lock, or the first reader's expiry
  counts for all, the writer enters beside a reader.
fit: to-lock
clients: 3
sections: 5
client: {readers: 2}
lease: 30s
work: 4s..12s
think: 1s..3s
happens: [contended, finished]
expect:
  naive:    {overlap: none}
