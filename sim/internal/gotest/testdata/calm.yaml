name: calm
summary: Two clients take turns.
clients: 2
sections: 1
work: 1s
