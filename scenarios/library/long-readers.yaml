# Each section lasts longer than the lease. So the first reader leaves when the other one has only its
# renewals to show that it is alive. The writer C waits meanwhile.
#
# The reference locks have no readers, so the scenario does not apply to them.
# Other locks inherit these expectations, and a limit may excuse their overlap.
name: long-readers
summary: Two readers work for longer than the lease, while a writer waits.
source: "read-write locks with a mark for each reader, as Redisson's"
story: >-
  A reader's renewal extends the lock, but not the reader's own mark. Another reader leaves, finds no live mark, and
  deletes the lock. The writer enters beside the first reader.
fit: to-lock
clients: 3
sections: 2
client: {readers: 2}
lease: 30s
work: 35s..55s
think: 1s..2s
happens: [contended, outlived]
expect:
  naive:    {leak: none}
