name: few
summary: The run ends before the second client can have had its turn.
clients: 2
sections: 1
work: 20s
limit: 15s
require: {sections: 2}
