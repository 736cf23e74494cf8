# Every 2 min, the timers of three servers fire within 20 s of each other, and the job outlasts the
# lease. The key must keep the later servers out: double-run. It must also be gone by the next period,
# whether it was renewed or not: missed-run.
#
# The scenario is for a lock that is a claim, and the reference locks are none.
name: periodic-long-job
summary: A job that outlasts the lease must run once in each period, and the servers' timers differ by 20 s.
source: "cron jobs that run on every instance of a service"
story: >-
  The later timers fire while the job runs. They must skip it, and in the next period somebody must run it again.
fit: to-lock
clients: 3
sections: 3
client: {ask-every: 2m, timer-delay: 0s..20s, attempts: 1, acquire-context: {deadline: 1s}}
lease: 30s
work: 40s..50s
think: 0s
require: {sections: 1}
expect:
  naive:    {missed-run: none}
