# Reader A dies inside. Reader B comes back at least every 24 s, so an expiry that the readers share
# never runs out. B stays away for 7 s or more, and the writer C must use such a gap once A's lease
# is over. If A's expiry ends the whole lock instead, B is inside at that moment in about half of the runs.
#
# The reference locks have no readers, so the scenario does not apply to them.
name: dead-reader
summary: A reader dies, while another reader and a writer go on.
source: "read-write locks that count their readers under one expiry"
story: >-
  A reader is killed, and never takes its count back. Its share must end after one lease. The other reader must neither
  keep that share alive, nor lose its own with it.
fit: to-lock
clients: 3
sections: 5
client: {readers: 2}
lease: 30s
work: 8s..14s
think: 7s..10s
faults:
  - crash: {client: A, on: entered, after: 1s}
happens: [holder-hit, contended]
expect:
  naive:    {overlap: none}
