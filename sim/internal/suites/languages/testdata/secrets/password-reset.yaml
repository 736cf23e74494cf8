name: password-reset
summary: A holder crashes while another client waits.
clients: 2
sections: 1
think: 0s
work: 1s
faults:
  - crash: {on: entered, after: 500ms}
