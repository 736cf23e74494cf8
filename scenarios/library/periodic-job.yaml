# Every 2 min, the timers of three servers fire within 3 s of each other. Each asks once, for at most
# 1 s. The job takes less time than the timers differ, so only a key that stays keeps the later servers
# from running it again: double-run. A key that outlives the period skips the next run: missed-run.
#
# The scenario is for a lock that is a claim, and the reference locks are none.
name: periodic-job
summary: A short job must run once in each period, and the servers' timers differ by seconds.
source: "cron jobs that run on every instance of a service"
story: >-
  The first server takes the key, runs the job and is done before the next timer fires. If the key went with the job,
  the job runs again.
fit: to-lock
clients: 3
sections: 3
client: {ask-every: 2m, timer-delay: 0s..3s, attempts: 1, acquire-context: {deadline: 1s}}
lease: 30s
work: 50ms..200ms
think: 0s
require: {sections: 1}
expect:
  naive:    {missed-run: none}
