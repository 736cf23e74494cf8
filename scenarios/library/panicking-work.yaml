# Each client's first section succeeds, its second panics, and its third shows whether the handler still works.
# simrun recovers the panic on the handler's goroutine. On any other, it ends the client's process.
#
# The reference locks do not wrap the work, so the scenario does not apply to them.
name: panicking-work
summary: The work panics, and the server recovers.
source: "Go handlers that release without defer"
story: >-
  A request hits a nil pointer while it holds the lock. The server logs the panic and goes on, but the handler never
  reaches its release. Its watchdog keeps the lock taken until the next deployment.
fit: to-lock
library: {order: -3}
clients: 2
sections: 3
client: {failing-work: panic}
lease: 30s
work: 5s
think: 1s..2s
wait: 2s
limit: 4m
require: {sections: 2} # a key that is renewed for ever keeps the other client out
happens: [contended]
expect:
  naive:    {overlap: none}
