# The one holder renews its lease of 9 s every 3 s. It must stop if it is cut off until that lease ends.
name: rollback
summary: A holder is cut off, and must not give up its work.
clients: 1
sections: 1
lease: 9s
work: 20s
network: 10us..20us
faults:
  - partition: {client: A, for: 1s, on: entered, after: 1s}
expect:
  guarded: {aborted: none}
