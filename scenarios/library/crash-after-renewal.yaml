# The holder dies just after its first renewal, whenever its lock renews. The key must expire one
# lease later. The other client is paused until the crash, which saves its tries. If the lock
# never renews, that pause outlasts the work, so no race at its end decides the verdict.
name: crash-after-renewal
summary: A holder dies just after it has renewed its lease.
source: "Redis's SET, which removes a key's expiry unless it is given one"
story: >-
  A holder renews its lease and dies. If the renewal has removed the key's expiry, or has given it in the wrong unit,
  the key outlives the lease and the next client is locked out.
fit: to-lock
clients: 2
sections: 1
lease: 30s
work: 55s
think: 0s
limit: 4m
require: {sections: 1}
faults:
  - pause: {for: 60s, on: waiting, nth: 2, until: crashed}
  - crash: {on: renewing, after: 100ms}
happens: [renewal, taken-over]
expect:
  naive:    {stuck: none}
  watchdog: {overlap: none, stuck: none}
  published/capped:          {stuck: none}
  published/queue:           {overlap: none, leak: every}
  published/redisson-2.2.12: {stuck: none}
