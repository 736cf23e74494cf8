name: Spring Integration
language: Java
files: spring-integration-redis/
tested: [7.2.0]
example: [examples/testing/java/libraries/RightRegistry.java, examples/testing/java/libraries/Connections.java]
changes:
  - defects: [no-renewal]
    summary: call registry.setRenewalTaskScheduler(scheduler) before you obtain a lock; alert on a failed unlock(), because its renewals go on
  - defects: [release-hides-loss]
    summary: let the exception of unlock() through, because the work may have run without the lock
  - defects: [enters-without-grant]
    summary: return if tryLock returns false, before the try block
  - defects: [ignores-context]
    summary: replace lock() with tryLock(wait, unit), and return if that fails
  - defects: [sticky-error]
    summary: >-
      give the lock a JedisConnectionFactory, as spring.data.redis.client-type=jedis does; Lettuce keeps a connection that
      has gone silent
flaws:
  - defect: loss-not-reported
    in: [tryLock, lock, lockInterruptibly]
    rules: [no-notice]
    flaw: nothing notifies a holder that has lost the lock
    helps: let the database check a version or a constraint
    scenario: gc-pause
  - defect: renews-after-release
    in: [tryLock, lock, lockInterruptibly]
    rules: [renewed]
    flaw: after a failed unlock(), the scheduler renews the key until that process takes the lock again
    helps: alert on a failed unlock(), and then delete the key or restart the process
    scenario: connection-reset
  - defect: release-not-retried
    in: [unlock]
    rules: [failed-release]
    flaw: a failed unlock() is not retried
    helps: alert on a failed unlock(), and then delete the key or restart the process
    scenario: connection-reset
  - defect: acquire-leaves-key
    in: [tryLock, lock, lockInterruptibly]
    rules: [unseen-grant, late-try]
    flaw: an acquire that times out may have the key, and leaves it
    scenario: cancelled-acquire
  - defect: late-grant-trusted
    in: [tryLock, lock, lockInterruptibly]
    rules: [late-grant]
    flaw: a grant counts even if it arrives after its key has expired
    helps: let the database check a version or a constraint
    scenario: late-grant
