# The key is deleted 50 ms after the first client entered. The second client is held up until
# 0.4 s, and is inside until 1.4 s. The first client extends its lease at 0.7 s, before any lock
# has renewed, and finds the other's key. The second client extends its own key at 1.1 s.
#
# No lock can prevent the overlap. An Extend that compares the owner fails, and its client rolls back.
name: extend
summary: Two holders extend their leases, and one of them has lost its key to the other.
source: "Extend of redsync, and Refresh of redislock"
story: >-
  Redis evicts the first client's key, and the next client enters. The first client then asks for more time. An Extend
  that does not check the owner prolongs the other client's key, and reports success.
fit: to-lock
clients: 2
sections: 1
client: {extend: 700ms}
lease: 30s
work: 1s
think: 0s
faults:
  - pause: {for: 400ms, on: waiting, nth: 2}
  - delete: {keys: lock, on: entered, after: 50ms}
happens: [extended, lease-lost]
expect:
  naive:    {overlap: every, foreign-renewal: none}
  published/capped:          {unsupported: every}
  published/queue:           {unsupported: every}
  published/redisson-2.2.12: {unsupported: every}
