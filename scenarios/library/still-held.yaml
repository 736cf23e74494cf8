# The key is deleted 50 ms after the first client entered. The second client is held up until
# then, and is inside from 0.4 s to 1.1 s. The first client asks at 0.7 s, before any lock has
# renewed, so only the answer to that question can stop its write.
#
# No lock can prevent the overlap. naive and the published locks cannot be asked.
name: still-held
summary: A holder has lost its key to another client, and asks before its write whether it still holds the lock.
source: "the difference between locked() and owned() in redis-py, and between isLocked and isHeldByCurrentThread in Redisson"
story: >-
  Redis evicts the first client's key, and the next client enters. Before it writes, the first client asks its lock
  whether it still holds. A lock that only checks that a key exists, or answers from memory, says yes.
fit: to-lock
clients: 2
sections: 1
client: {before-write: ask}
lease: 30s
work: 700ms
think: 0s
faults:
  - pause: {for: 400ms, on: waiting, nth: 2}
  - delete: {keys: lock, on: entered, after: 50ms}
happens: [asked, lease-lost]
expect:
  naive:    {false-hold: none}
  token:    {overlap: every, stale-write: none, false-hold: none}
  published/capped:          {false-hold: none}
  published/redisson-2.2.12: {false-hold: none}
