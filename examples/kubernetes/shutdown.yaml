# kubetest cancels the operator's context in the middle of its last term.
name: shutdown
summary: The leader gets SIGTERM while it works, and its work takes 2 s to stop.
clients: 2
sections: 2
lease: 15s # LeaseDuration
work: 40s..45s
rollback: 2s # how long the work takes to stop
bounds: {stuck: 30s} # a successor waits for one lease and two polls
client: {close: inside}
happens: [contended]
