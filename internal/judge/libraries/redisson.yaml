# Its fair lock has the same files, and so gets the flaws of the plain one.
name: Redisson
language: Java
files: redisson/
tested: [3.27.2, 3.40.2, 4.9.0]
example: [examples/testing/java/libraries/RightRedisson.java]
lease: setLockWatchdogTimeout, which all locks of the client share,
changes:
  - defects: [no-renewal]
    summary: drop the argument leaseTime, as in tryLock(wait, unit); it turns the watchdog off
    steps:
      - the lease is then 30 s; config.setLockWatchdogTimeout(millis) changes it for all locks of that client
    condition: a holder that hangs then keeps the lock for ever, so give the work a timeout
  - defects: [long-lease, short-lease]
    summary: correct the TimeUnit, which applies to both the wait and the leaseTime
    steps:
      - without a leaseTime, correct config.setLockWatchdogTimeout(), which takes milliseconds and applies to all locks of that client
    condition: a leaseTime turns the watchdog off, so it must outlast your longest work
  - defects: [unchecked-release, waiter-deletes-key]
    summary: call unlock() instead of forceUnlock(), and only after tryLock has returned true
    condition: unlock() must run on the thread that took the lock
  - defects: [release-hides-loss]
    summary: let the IllegalMonitorStateException of unlock() through
    steps:
      - call unlock() without asking isHeldByCurrentThread() or isLocked() first, but only after tryLock has returned true
  - defects: [enters-without-grant]
    summary: return if tryLock returns false, before the try block
  - defects: [ignores-context]
    in: [tryLock]
    summary: pass the time that the caller has left to tryLock as its wait
  - defects: [ignores-context]
    summary: replace lock() with tryLock(wait, unit), and return if that returns false
    steps:
      - return before the try block, so that no unlock() follows a refusal
  - defects: [sticky-error]
    summary: call setPingConnectionInterval(1000) on the server's Config
    steps:
      - only a ping finds a dead connection in the pool, and the default is 30 s
    condition: a ping that takes over 1 s can close its connection, so choose a longer interval if your Redis is ever that slow; with a large pool or a long lease, the pings also make this test several times slower
  - defects: [stale-read]
    summary: call setReadMode(ReadMode.MASTER) on the Config of the Sentinel or Cluster servers
    steps:
      - by default isLocked() asks a replica, and in old versions so does isHeldByCurrentThread()
    condition: all reads of that client then go to the primary
  - defects: [reused-token]
    rules: [earlier-acquire]
    in: [unlock]
    summary: call setRetryAttempts(0) on the server's Config, so that no unlock() is sent twice
    steps:
      - Redisson resends it under Sentinel or Cluster, and before 3.37 also to a single server
      - call unlock() only after tryLock has returned true, because any other can arrive during a later hold too
    condition: no command of that client is then retried, and after a failed unlock() others wait until the lease ends
flaws:
  - defect: loss-not-reported
    in: &acquire [tryLock, lock, lockInterruptibly]
    rules: [no-notice]
    since: "3.27"
    flaw: nothing notifies a holder that has lost the lock
    helps: ask isHeldByCurrentThread() before each write, and let the database check a version or a constraint
    scenario: gc-pause
  - defect: loss-not-reported
    in: *acquire
    rules: [no-notice]
    before: "3.27"
    flaw: nothing notifies a holder that has lost the lock
    helps: ask isHeldByCurrentThread() before each write, with ReadMode.MASTER under Sentinel or Cluster, and let the database check a version or a constraint
    scenario: gc-pause
  - defect: no-deadline
    in: [isHeldByCurrentThread, tryLock, lock, lockInterruptibly]
    rules: [not-stopped]
    flaw: a holder that is cut off works on until it asks
    helps: let the database check a version or a constraint
    scenario: partition
    optional: true
  - defect: missed-wakeup
    in: *acquire
    rules: [no-message]
    flaw: if the key vanishes without a release, a waiter sleeps for the TTL that it last saw
    scenario: shared-eviction
  - defect: acquire-leaves-key
    in: *acquire
    rules: [unseen-grant, late-try]
    flaw: an acquire that times out may have the key, and leaves it
    scenario: cancelled-acquire
  - defect: acquire-not-idempotent
    in: *acquire
    rules: [copy-counted, late-try-counted]
    since: "3.37"
    flaw: an acquire that arrives twice counts as two entries; Redisson itself resends one under Sentinel or Cluster, but not to a single server
    scenario: resent-acquire
  - defect: acquire-not-idempotent
    in: *acquire
    rules: [copy-counted, late-try-counted]
    before: "3.37"
    flaw: an acquire is resent after a lost reply, and then counts as two entries
    helps: with a single server, upgrade to Redisson 3.37 or later; under Sentinel or Cluster those resend too, and the wait ends with the lease
    scenario: resent-acquire
  - defect: release-not-retried
    in: [unlock]
    rules: [failed-release]
    since: "3.37"
    flaw: unlock() is retried only retryAttempts times, and on a single server not after a lost reply
    scenario: refused-release
  - defect: release-not-retried
    in: [unlock]
    rules: [failed-release]
    before: "3.37"
    flaw: unlock() is retried at most retryAttempts times
    scenario: refused-release
  - defect: renews-after-release
    in: *acquire
    rules: [renewed]
    flaw: a renewal that is being retried or waits for a connection can follow an unlock() that has failed
    scenario: limit-dropped3s-at10s-work10500ms-lease30s
  - defect: subscription-leak
    in: *acquire
    rules: [after-fault]
    flaw: a subscription can outlive its wait after a fault; for example, an UNSUBSCRIBE that Redis refuses counts as done
    helps: it ends with its connection, and no data is at risk
    scenario: sweep-long-b-unsubscribe1-busy
