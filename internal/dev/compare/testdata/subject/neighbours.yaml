name: neighbours
summary: Other clients use other keys.
clients: 2
sections: 1
lease: 30s
work: 100ms
client: {neighbours: keys}
