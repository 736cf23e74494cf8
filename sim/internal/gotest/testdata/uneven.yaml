name: uneven
summary: Toxiproxy draws each delay from math/rand.
clients: 2
sections: 1
work: 1s
faults:
  - toxic: {type: latency, attributes: {latency: 200, jitter: 150}, for: 20s, on: entered}
