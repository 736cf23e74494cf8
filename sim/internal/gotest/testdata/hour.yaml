name: hour
summary: The lease tells a test's lock to spin.
clients: 1
lease: 1h
work: 1s
