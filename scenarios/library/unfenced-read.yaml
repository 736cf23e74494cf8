# This is pause-before-write with another store: it compares fencing tokens only in writes.
#
# The old write arrives 1 s to 2 s after the next client has read, and that client works for 4 s.
# So the store has not yet seen the newer token, and accepts both writes. No lock can prevent
# this. The read must raise the store's token, as it does in all other scenarios.
name: unfenced-read
summary: A holder stops before its write, and the store checks fencing tokens only on writes.
source: the store of Kleppmann 2016, "How to do distributed locking"
story: >-
  A holder with token 1 stops just before its write. The next client gets token 2 and reads the stock without showing
  its token. The store accepts the write with token 1, and then the write with token 2, so one sale is lost. In
  pause-before-write the read raises the store's token, and the store refuses the old write.
fit: to-lock
clients: 3
sections: 1
client: {fence: writes}
lease: 30s
work: 4s
faults:
  - pause: {for: 2m, on: checked, until: entered, plus: 1s..2s}
happens: [taken-over]
expect:
  naive:    {overlap: every, stale-write: every}
  token:    {overlap: every, stale-write: every, foreign-release: none}
  fenced:   {overlap: every, stale-write: every, lost-update: every, foreign-release: none, rejected: none}
  published/capped:          {overlap: every, stale-write: every, foreign-release: some}
  published/queue:           {overlap: none, stale-write: none, leak: every}
