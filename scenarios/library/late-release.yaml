# A's first release shows which command removes the key. In its second release, at 8 s, that command
# takes 7 s. The Redis client sends it again after 5 s, and A enters its third section. The first copy
# arrives 2 s later. B is held back until A is inside again.
#
# If both acquires have the same token, the copy removes the new key, and B enters beside A.
name: late-release
summary: A copy of a release arrives when its client holds the lock again.
source: "go-redis, which resends a command after a timeout"
story: >-
  A release is held up in the network, so the Redis client sends it again. The client takes the lock once more, and then
  the first copy arrives. It must not remove the new key.
fit: to-lock
clients: 2
sections: 3
lease: 30s
work: 4s
think: 10ms
bounds: {orphan: 8s} # the key stays until a copy of the release arrives
faults:
  - hang: {client: B, for: 14s, at: 0s}
  - message: {do: delay, by: 7s, on: unlocking, nth: 2}
happens: [holder-hit]
expect:
  naive:    {overlap: every}
  token:    {overlap: none, stale-write: none}
  published/capped:          {stuck: none}
  published/queue:           {leak: every}
  published/redisson-2.2.12: {stuck: none}
