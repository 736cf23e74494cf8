# The SDK repeats the DELETE. By then the object may belong to another client.
name: unlock-reply-lost
summary: The store deletes the lock object, but its reply is lost.
clients: 3
sections: 1
lease: 10s # how long the others may be locked out after a fault
work: 3s..5s
wait: 30s
limit: 1m
faults:
  - reply-lost: {on: command, command: DELETE}
