# An acquire fails, though Redis has taken the lock for it, and is asked again a second later:
# the lease must not count from then, unless the key lives as long.
name: late-lease
summary: A client learns of its lease when most of it is over.
clients: 2
sections: 1
lease: 1500ms
work: 1s
bounds: {orphan: 2s} # nobody can know of the lock before the answer comes
faults:
  - toxic: {type: reset_peer, attributes: {timeout: 0}, for: 1s, on: locked}
