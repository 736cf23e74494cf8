name: ShedLock
files: shedlock-
tested: [6.10.0]
example: examples/testing/java/libraries/RightShedLock.java
changes:
  - defects: [no-renewal]
    fix: wrap the provider in new KeepAliveLockProvider(provider, scheduler); it needs a lockAtMostFor of at least 30 s
  - defects: [unchecked-release, unchecked-renewal]
    fix: build the provider with new RedisLockProvider.Builder(connections).safeUpdate(true).build(); upgrade to 6.10 if that is missing
  - defects: [release-leaves-key]
    fix: lockAtLeastFor keeps the key on purpose; if you need that, accept release-leaves-key, and otherwise set it to zero
  - defects: [sticky-error]
    fix: >-
      give the lock a JedisConnectionFactory, as spring.data.redis.client-type=jedis does; Lettuce keeps a connection that
      has gone silent
flaws:
  - defect: loss-not-reported
    because: [nothing notified]
    flaw: nothing notifies a holder that has lost the lock
    helps: let the database check a version or a constraint
    scenario: gc-pause
  - defect: rare-renewal
    because: [and that try failed]
    flaw: KeepAliveLockProvider renews only at half of lockAtMostFor, and does not retry
    helps: set lockAtMostFor above the longest job
    scenario: renewal-fails-once
  - defect: renewal-stops
    because: [did not renew in the last]
    flaw: one failed renewal ends all renewals
    helps: set lockAtMostFor above the longest job
    scenario: redis-restart-kept
  - defect: release-hides-loss
    because: [removed nothing]
    flaw: unlock() does not report that the lock was lost
    helps: let the database check a version or a constraint
    scenario: gc-pause
  - defect: release-not-retried
    because: [was not repeated]
    flaw: a failed unlock() is not retried
    helps: a shorter lease shortens the wait
    scenario: refused-release
  - defect: acquire-leaves-key
    because: [neither entered nor removed, arrived late]
    flaw: an acquire that times out may have the key, and leaves it
    helps: a shorter lease shortens the wait
    scenario: cancelled-acquire
  - defect: acquire-not-idempotent
    because: [did not recognize]
    flaw: a SET NX that is sent twice is refused by its own key
    helps: a shorter lease shortens the wait
    scenario: resent-acquire
  - defect: late-grant-trusted
    because: [after the end of its lease]
    flaw: a grant counts even if it arrives after its key has expired
    helps: let the database check a version or a constraint
    scenario: late-grant
