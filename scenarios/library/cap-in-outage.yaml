# Renewals are due every 2 s, and a cap of two renewals stops the holder after 6 s. The first renewal
# fails, and the last is held up until after the cap. The lease of 30 s outlasts all of that.
#
# A cap that begins again after a failure comes too late. So does one that waits for the renewal to
# return. A lock without a cap finishes its work.
name: cap-in-outage
summary: One renewal fails, and the next is still on its way when the cap is due.
source: the requirement of a renewal cap in a Java article of 2022
story: >-
  Redis is out of reach twice, for a moment each, while a holder works for longer than its cap allows. The cap must
  stop the holder on time, whatever has become of its renewals.
fit: to-lock
clients: 1
sections: 1
lease: 30s
renew: 2s
cap: 2
work: 8s
faults:
  - toxic: {type: reset_peer, stream: upstream, for: 800ms, on: entered, after: 1500ms}
  - partition: {for: 2700ms, on: entered, after: 3800ms}
happens: [holder-hit]
expect:
  naive:    {aborted: none}
  capped:   {aborted: every}
  fenced-capped: {aborted: every}
  published/capped:          {stale-write: none}
  published/queue:           {stale-write: none, leak: every}
  published/redisson-2.2.12: {stale-write: none}
