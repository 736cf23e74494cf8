# A works for 8 s. B is held back until A is inside and Redis refuses every command, which lasts
# for 1 s. After that, B's tries time out every 2 s. So the lock sees both ways in which an
# acquire fails while another client holds the key.
name: failed-acquire
summary: A waiter's acquire fails with an error, and then times out, while another client holds the lock.
source: "an unlock in a finally block that also runs after a failed tryLock"
story: >-
  The second client does not get the lock: first Redis answers with an error, then its time is up. It must stay outside,
  and must leave the holder's key alone when it cleans up.
fit: to-lock
library: {order: -9}
clients: 2
sections: 1
lease: 30s
work: 8s
think: 10ms
wait: 2s
require: {sections: 1}
faults:
  - hang: {client: B, for: 1500ms, at: 0s}
  - refuse: {error: BUSY, for: 1s, at: 1200ms}
happens: [contended, timed-out]
expect:
  naive:    {overlap: none, foreign-release: none}
  published/capped:          {overlap: none}
  published/queue:           {overlap: none, leak: every}
  published/redisson-2.2.12: {overlap: none}
