name: ShedLock
language: Java
files: shedlock-
tested: [6.10.0]
example: [examples/testing/java/libraries/RightShedLock.java, examples/testing/java/libraries/Connections.java]
changes:
  - defects: [no-renewal]
    summary: wrap the provider in new KeepAliveLockProvider(provider, scheduler); it needs a lockAtMostFor of at least 30 s
  - defects: [unchecked-release, unchecked-renewal]
    since: "6.10"
    summary: build the provider with new RedisLockProvider.Builder(connections).safeUpdate(true).build()
  - defects: [release-leaves-key]
    summary: lockAtLeastFor keeps the key on purpose; if you need that, accept release-leaves-key, and otherwise set it to zero
  - defects: [sticky-error]
    summary: >-
      give the lock a JedisConnectionFactory, as spring.data.redis.client-type=jedis does; Lettuce keeps a connection that
      has gone silent
flaws:
  - defect: loss-not-reported
    rules: [no-notice]
    flaw: nothing notifies a holder that has lost the lock
    helps: let the database check a version or a constraint
    scenario: gc-pause
  - defect: rare-renewal
    rules: [only-try]
    flaw: KeepAliveLockProvider renews only at half of lockAtMostFor, and does not retry
    helps: set lockAtMostFor above the longest job
    scenario: renewal-fails-once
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
