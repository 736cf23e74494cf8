# The SDK repeats the PUT and gets 412 because of its own object.
name: lock-reply-lost
summary: The store creates the lock object, but its reply is lost.
source: https://github.com/opentofu/opentofu/issues/4405
clients: 3
sections: 1
lease: 10s # how long the others may be locked out after a fault
work: 3s..5s
wait: 30s
limit: 1m
bounds: {orphan: 5s} # the SDK waits before its retry
faults:
  - reply-lost: {on: command, command: PUT}
