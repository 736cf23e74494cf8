name: Spring Integration
language: Java
files: spring-integration-redis/|spring-integration-core/LockRegistry\.java
tested: [6.5.3, 7.2.1]
example: [examples/testing/java/libraries/RightRegistry.java, examples/testing/java/libraries/Connections.java]
lease: expireAfter
changes:
  - defects: [no-renewal]
    since: "6.4"
    summary: call registry.setRenewalTaskScheduler(scheduler) before you take a lock
    steps:
      - give it a scheduler of its own, a new ThreadPoolTaskScheduler() on which you call initialize()
      - make that no bean, and do not pass Spring Boot's; it has one thread, so a @Scheduled job that holds the lock would block its own renewals
      - alert if unlock() cannot reach Redis, and then restart that process, because it may go on renewing the key
    condition: all locks of that registry then renew, and a holder that hangs keeps its lock for ever, so give the work a timeout
  - defects: [release-hides-loss]
    summary: let the exception of unlock() or executeLocked() through
    steps:
      - treat the work as failed, because it may have run without the lock
  - defects: [enters-without-grant]
    summary: return if tryLock returns false, before the try block
  - defects: [ignores-context]
    in: [executeLocked]
    summary: limit the wait with executeLocked(key, wait, work), which throws a TimeoutException
  - defects: [ignores-context]
    in: [tryLock]
    summary: pass the time that the caller has left to tryLock as its wait
  - defects: [ignores-context]
    summary: replace lock() with tryLock(wait, unit), and return if that returns false
    steps:
      - return before the try block, so that no unlock() follows a refusal
  - defects: [sticky-error]
    summary: give the lock a JedisConnectionFactory of its own; Lettuce keeps a silent connection
    steps:
      - add redis.clients:jedis, create the factory with your server's settings and the same database, and call its afterPropertiesSet(); keep the registryKey
      - make it no bean, and leave spring.data.redis.client-type alone; either would replace the client of the whole application, and Jedis has no reactive API
      - or keep Lettuce, and set SocketOptions.tcpUserTimeout, which needs Lettuce 6.2.7 and Netty's epoll or io_uring; simrun ignores socket options, so then accept sticky-error by name
flaws:
  - defect: loss-not-reported
    in: &acquire [tryLock, lock, lockInterruptibly, executeLocked]
    rules: [no-notice]
    flaw: nothing notifies a holder that has lost the lock
    helps: let the database check a version or a constraint
    scenario: gc-pause
  - defect: renews-after-release
    in: *acquire
    rules: [renewed]
    flaw: after a failed unlock(), the scheduler renews the key until that process takes the lock again
    helps: alert if unlock() cannot reach Redis, and then restart that process
    scenario: connection-reset
  - defect: release-not-retried
    in: [unlock, executeLocked]
    rules: [failed-release]
    flaw: a failed unlock() is not retried later
    helps: if the registry renews, alert if unlock() cannot reach Redis, and then restart that process; otherwise the wait ends with the lease
    scenario: connection-reset
  - defect: acquire-leaves-key
    in: *acquire
    rules: [unseen-grant, late-try]
    flaw: an acquire that times out may have the key, and leaves it
    scenario: cancelled-acquire
  - defect: late-grant-trusted
    in: *acquire
    rules: [late-grant]
    flaw: a grant counts even if it arrives after its key has expired
    helps: let the database check a version or a constraint
    scenario: late-grant
  - defect: reused-token
    in: [unlock, executeLocked]
    rules: [earlier-acquire]
    flaw: all holds of a registry have one token, so an unlock() that times out and arrives late frees its next hold
    helps: let the database check a version or a constraint
    scenario: late-release
