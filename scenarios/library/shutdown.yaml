# 6 s to 8 s into its section, each client shuts down. Its holder stays inside for at least 6 s more:
# it either finishes its work, or is notified and rolls back. A waiter that finds the key gone enters
# within that time. The holder leaves after 16 s at most, so the lease suffices without a renewal.
#
# The reference locks have no Close and follow no context, so the scenario does not apply to them.
# Other locks inherit these expectations, and a limit may excuse their overlap.
name: shutdown
summary: A service closes its lock from another goroutine while the work winds down.
source: "services that handle SIGTERM: one goroutine cancels the jobs and closes the locks"
story: >-
  A new version is rolled out. The signal handler cancels the job's context and closes the lock, and the job needs a few
  seconds to stop. If the lock frees its key at once, the new process starts beside the old one.
fit: to-lock
clients: 2
sections: 1
client: {shutdown: inside}
lease: 30s
work: 12s..16s
think: 0s
rollback: 6s..8s
happens: [contended]
expect:
  naive:    {leak: none}
  published/queue:           {leak: some}
