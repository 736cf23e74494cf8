name: short-wait
summary: The holder dies, and its rival gives up after two minutes.
clients: 2
sections: 2
client: {attempts: 1}
work: 3s
require: {sections: 1}
faults:
  - crash: {on: entered, nth: 2, after: 1s}
