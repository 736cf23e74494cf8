# The first renewal is held up, and the work ends at that moment. The client releases and acquires again, and then
# the renewal arrives. It takes at most 1.5 s, which is less than the timeout of most clients.
#
# Redis refuses the old token. That says nothing about the new hold, whose work must go on for more than a lease.
name: late-renewal
summary: A renewal arrives after its holder has released the lock and acquired it again.
source: "locks that keep one flag or channel for all their holds"
story: >-
  A worker finishes a job while a renewal is on its way, and takes the lock for the next job. Redis refuses
  the old renewal. If the lock takes that for a loss, it stops a job that has a valid lease.
fit: to-lock
clients: 1
sections: 2
client: {work-ends: at-fault}
lease: 30s
work: 40s
think: 0s
faults:
  - message: {do: delay, by: 1500ms, on: renewing, until: entered, plus: 50ms}
happens: [renewal]
expect:
  naive:    {overlap: none}
