# Each client's first section succeeds, its second fails, and its third is cancelled if its language can do that.
# The history shows what a handler does after each, and the fourth section whether it still works.
# A waiter gives up after 2 s and asks again, which shows what it does after a refusal.
#
# The reference locks do not wrap the work, so the scenario does not apply to them.
name: failed-work
summary: The work returns an error, throws, or is cancelled.
source: "handlers that release without defer or finally"
story: >-
  A query fails while its request holds the lock. The handler passes the error on, and never reaches its release.
  The lock stays taken for the rest of its lease, or for as long as its watchdog runs.
fit: to-lock
library: {order: -4}
clients: 2
sections: 4
client: {failing-work: errors}
lease: 30s
work: 5s
think: 1s..2s
wait: 2s
limit: 4m
require: {sections: 2} # a key that is renewed for ever keeps the other client out
happens: [contended]
expect:
  naive:    {overlap: none}
