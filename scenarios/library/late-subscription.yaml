# Each SUBSCRIBE is held back until the other client has released, however many commands the try
# before it took. The work takes 2 s, so the Redis client does not give up. No further release
# follows.
#
# A waiter that does not try again after the confirmation sleeps until its own timer ends:
# stuck.
name: late-subscription
summary: A waiter's subscription reaches Redis just after the release.
source: "redis-lock-py#3"
story: >-
  A client finds the lock taken and subscribes to releases. The holder releases before the subscription reaches Redis.
  The waiter must try again once Redis has confirmed the subscription, or it sleeps beside a free lock.
fit: to-lock
clients: 2
sections: 1
lease: 30s
work: 2s
think: 0s..500ms
require: {sections: 1}
faults:
  - message: {do: delay, by: 3s, on: subscribing, every: 1, until: released, plus: 10ms}
happens: [subscription]
expect:
  naive:    {overlap: none, stuck: none}
  published/capped:          {stuck: none}
  published/queue:           {overlap: none, leak: every}
  published/redisson-2.2.12: {stuck: none}
