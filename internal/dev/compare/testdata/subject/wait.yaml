name: wait
summary: B waits.
fit: to-lock
clients: 2
sections: 1
work: 6s
think: 0s
bounds: {stuck: 2s}
