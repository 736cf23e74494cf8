name: brief
summary: The work outlives the lease, and each lock behaves as expected.
clients: 2
sections: 1
lease: 3s
work: 4500ms
expect:
  naive: {overlap: every}
  token: {overlap: every}
  watchdog: {overlap: none}
  fenced: {overlap: none}
