# Each client shuts down 35 s to 38 s into its second section, with as much work left. That is more than
# a lease, so a lock must either go on renewing, or tell its holder to stop.
#
# A lock that ends its renewals at the shutdown looks like one that has reached its cap. The first
# section has no shutdown, and so shows whether the lock can last that long. `wait` outlasts both
# sections of the other client.
#
# The reference locks have no Close and follow no context, so the scenario does not apply to them.
# The Close of published/redisson-2.2.12 ends the renewals, and nothing tells its holder.
name: drain
summary: A service closes its lock, and lets a job finish that needs more than a lease.
source: "services that drain on SIGTERM: Close ends the background work, and then waits for the running job"
story: >-
  A new version is rolled out. The old process takes no more jobs, and its Close waits for the one that is running. If
  Close has ended the renewals first, the lease runs out, and the job is rolled back or runs beside the new process.
fit: to-lock
library: {order: 4, full-polling: long}
clients: 2
sections: 2
client: {shutdown: inside}
lease: 30s
work: 70s..76s
think: 0s
wait: 5m
happens: [contended]
expect:
  naive:    {leak: none}
  published/queue:           {leak: some}
  published/redisson-2.2.12: {overlap: every, leak: none}
