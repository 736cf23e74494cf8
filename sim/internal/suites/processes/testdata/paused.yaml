name: paused
summary: A paused holder releases during the next hold.
clients: 2
sections: 1
lease: 3s
think: 0s
work: 1s
faults: [pause: {on: checked, for: 2500ms}]
