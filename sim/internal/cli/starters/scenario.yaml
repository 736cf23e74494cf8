# docs/scenarios.md lists all keys, and "simrun explain FILE" describes this file in words.
name: my-scenario # also names the folder of its results
summary: A holder is cut off from Redis for longer than its lease.

clients: 2
sections: 2 # how often each client wants the lock
lease: 10s # the TTL of the lock's key
work: 20s..25s # the seed picks a value from a range
wait: 5m # how long a client waits for the lock

# docs/faults.md lists all faults. This one hits the first client that gets the lock,
# at any moment of its work. For a fixed moment, write after: 1s.
faults:
  - partition: {on: entered, after: any, for: 30s}

# Optional: in how many runs a lock has two holders (overlap): none, some or every.
# These reference locks run by default. To run your own, name its file on the command line.
expect:
  watchdog: {overlap: some}
  guarded: {overlap: none}
