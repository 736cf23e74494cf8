# One toxic closes a connection for which another still holds data back. Toxiproxy's goroutine
# waited for ever, and the lock was blamed for a leak.
name: two-toxics
summary: A connection is slow, and then closed.
clients: 1
sections: 1
lease: 2s
work: 1us
faults:
  - toxic: {type: bandwidth, attributes: {rate: 1}, for: 200ms, on: entered}
  - toxic: {type: limit_data, for: 100ms, on: entered}
