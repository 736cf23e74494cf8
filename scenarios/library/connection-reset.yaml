# From 1 s to 4 s after the first client entered, each of its connections is reset as soon as it
# carries a request. That spares idle connections, so a short partition closes those. The work ends
# at 6 s, and the lease at 30 s.
#
# A lock that depends on a connection, and silently reconnects, lets the waiter in meanwhile:
# overlap.
name: connection-reset
summary: A holder's connections are reset for three seconds, well within its lease.
source: "firewalls and proxies that drop connections"
story: >-
  A firewall resets the holder's connections for three seconds. A key with a lease survives that. A lock that is held by
  a connection, such as a subscription, is gone and must tell its holder.
fit: to-lock
clients: 2
sections: 1
lease: 30s
work: 6s
think: 0s..500ms
faults:
  - toxic: {type: reset_peer, stream: upstream, for: 3s, on: entered, after: 1s}
  - partition: {mode: drop, for: 10ms, on: entered, after: 1010ms}
happens: [holder-hit, contended]
expect:
  naive:    {overlap: none, stuck: none}
  published/queue:           {overlap: none, leak: every}
