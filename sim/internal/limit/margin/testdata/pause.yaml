# The one holder works 4 s of its lease of 10 s, and stops for a while in between. The lease
# is lost to it, unnoticed, once 4 s and the pause are more than 10 s: from a pause of 6 s.
name: pause
summary: A holder stops for a while during its work.
clients: 1
sections: 1
lease: 10s
work: 4s
network: 10us..20us
bounds: {late-notice: 1ms}
faults:
  - pause: {client: A, for: 1s, on: entered, after: 1s}
