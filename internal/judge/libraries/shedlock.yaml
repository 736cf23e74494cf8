name: ShedLock
language: Java
files: shedlock-
tested: [6.10.0, 7.10.1]
example: [examples/testing/java/libraries/RightShedLock.java, examples/testing/java/libraries/Connections.java]
changes:
  - defects: [no-renewal]
    since: "6.7"
    summary: wrap the provider in new KeepAliveLockProvider(provider, scheduler)
    steps:
      - give it a scheduler of its own, Executors.newSingleThreadScheduledExecutor(), and make that no bean; a job on the same scheduler would block the renewals
      - set lockAtMostFor to at least 30 s for each job of that provider, which throws for a shorter one
      - turn safeUpdate on, or a renewal can overwrite another holder's key
      - &spring >-
        with Spring's provider, call new RedisLockProvider.Builder(connections).environment(environment).keyPrefix(prefix).safeUpdate(true).build();
        keep your environment and prefix ("default" and "job-lock" if you had none), or old and new nodes lock different keys
      - &others with the provider for Jedis or Lettuce, pass true to its constructor after the environment; that is part of the key, so pass "default" if you had none
      - &reactive ReactiveRedisLockProvider has no safeUpdate and cannot renew, so replace it with RedisLockProvider, on the same database
    condition: >-
      a job that hangs then keeps the lock for ever, so give it a timeout; if you know your longest job,
      set lockAtMostFor well above it instead, and accept no-renewal by name
  - defects: [unchecked-release, unchecked-renewal]
    since: "6.7"
    summary: turn the provider's safeUpdate on, so that it changes only its own key
    steps: [*spring, *others, *reactive]
  - defects: [release-leaves-key]
    rules: [key-left, first-key-left]
    summary: set lockAtLeastFor to zero; it keeps the key after the job on purpose
    condition: a short job can then run once on each node; if it must not, keep lockAtLeastFor and accept release-leaves-key by name
  - defects: [sticky-error]
    summary: give the lock a JedisConnectionFactory of its own; Lettuce keeps a silent connection
    steps:
      - add redis.clients:jedis, create the factory with your server's settings and the same database, and call its afterPropertiesSet(); without Spring, use JedisLockProvider
      - keep the provider's environment and prefix, which are part of the key
      - make it no bean, and leave spring.data.redis.client-type alone; either would replace the client of the whole application, and Jedis has no reactive API
      - or keep Lettuce, and set SocketOptions.tcpUserTimeout, which needs Lettuce 6.2.7 and Netty's epoll or io_uring; simrun ignores socket options, so then accept sticky-error by name
flaws:
  - defect: loss-not-reported
    rules: [no-notice]
    flaw: nothing notifies a holder that has lost the lock
    helps: let the database check a version or a constraint
    scenario: gc-pause
  - defect: rare-renewal
    rules: [only-try]
    flaw: KeepAliveLockProvider renews only at half of lockAtMostFor, and does not retry; a job that goes on well after its lease shows renewal-stops instead
    helps: set lockAtMostFor above the longest job
    scenario: renewal-fails-once
    optional: true
  - defect: renewal-stops
    rules: [silent]
    flaw: one failed renewal ends all renewals
    helps: set lockAtMostFor above the longest job
    scenario: redis-restart-kept
  - defect: release-hides-loss
    rules: [silent-release]
    flaw: unlock() does not report that the lock was lost
    helps: let the database check a version or a constraint
    scenario: gc-pause
  - defect: release-not-retried
    rules: [failed-release]
    flaw: a failed unlock() is not retried
    scenario: refused-release
  - defect: acquire-leaves-key
    rules: [unseen-grant, late-try]
    flaw: an acquire that times out may have the key, and leaves it
    scenario: cancelled-acquire
  - defect: acquire-not-idempotent
    rules: [own-key-refused]
    flaw: a SET NX that is sent twice is refused by its own key
    scenario: resent-acquire
  - defect: late-grant-trusted
    rules: [late-grant]
    flaw: a grant counts even if it arrives after its key has expired
    helps: let the database check a version or a constraint
    scenario: late-grant
