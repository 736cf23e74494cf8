# In resurrect, a lock with its own clock notices the pause. Here its clock shows nothing wrong,
# and only the renewal can tell. The key is deleted 50 ms after the first client entered. The
# second client is held up until then, finds the lock free, and is gone within a second.
#
# The first client's section hangs for 65 s, long enough for any lock to renew or give up. A
# renewal that reports the missing key stops the holder before it writes.
name: resurrect-evicted
summary: A holder's key is evicted, and another client comes and goes before the next renewal.
source: "redsync WithSetNXOnExtend; redisson#3829"
story: >-
  Redis evicts the first client's key. The next client enters, writes and leaves. The first client's renewal finds the
  lock free. If it silently takes the lock again, the first client writes from an old read.
fit: to-lock
library: {quorum: skip}
clients: 2
sections: 1
lease: 30s
work: 200ms
think: 0s
faults:
  - pause: {for: 400ms, on: waiting, nth: 2}
  - hang: {for: 65s, on: read}
  - delete: {keys: lock, on: entered, after: 50ms}
happens: [lease-lost, taken-over]
allow: [lost-key, paused-holder]
expect:
  naive:    {overlap: every, stale-write: every}
  watchdog: {overlap: every, stale-write: none, aborted: every}
  published/capped:          {stuck: none}
  published/queue:           {overlap: every, leak: every}
  published/redisson-2.2.12: {stuck: none}
