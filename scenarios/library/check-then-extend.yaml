# The first renewal shows which command extends the key. In the second renewal that command is
# held back, and the holder is cut off. The key expires, the next client enters, and the command
# arrives 300 ms later.
#
# A PEXPIRE after a GET extends the other client's key. A script that compares, or a transaction
# under WATCH, does not. The work of 95 s leaves a holder time to hear of its loss, even if it
# renews late.
name: check-then-extend
summary: The last command of a renewal arrives when the next client holds the lock.
source: "the race of redis-py PR#1031, in a renewal"
story: >-
  A holder asks Redis whether the key is still its own, and Redis says yes. The command that extends the key is held up
  until the lease is over and the next client is inside. It then extends the next client's key.
fit: to-lock
clients: 2
sections: 1
lease: 30s
cap: 20
work: 95s
faults:
  - message: {do: delay, by: 2m, on: renewing, nth: 2, until: entered, plus: 300ms}
  - partition: {for: 2m, on: renewing, nth: 2, until: entered, plus: 1s}
happens: [renewal, taken-over]
expect:
  naive:    {overlap: every}
  watchdog: {overlap: every, stale-write: none, aborted: every}
  guarded:  {overlap: none, stale-write: none, aborted: every}
  published/capped:          {stuck: none}
  published/queue:           {overlap: none, leak: every}
  published/redisson-2.2.12: {stuck: none}
