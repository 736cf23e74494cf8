name: Redisson
language: Java
files: redisson/
tested: [3.40.2, 4.8.0]
example: [examples/testing/java/libraries/RightRedisson.java]
changes:
  - defects: [no-renewal]
    summary: drop the argument leaseTime, as in tryLock(wait, unit); it turns the watchdog off
  - defects: [long-lease, short-lease]
    summary: correct the TimeUnit, which applies to both the wait and the leaseTime; or drop leaseTime, so that the watchdog renews
  - defects: [unchecked-release, waiter-deletes-key]
    summary: call unlock() instead of forceUnlock(), and only after tryLock has returned true
  - defects: [release-hides-loss]
    summary: let the IllegalMonitorStateException of unlock() through; if isHeldByCurrentThread() guards the call, add an else that reports the loss
  - defects: [enters-without-grant]
    summary: return if tryLock returns false, before the try block
  - defects: [ignores-context]
    summary: replace lock() with tryLock(wait, unit), and return if that fails
  - defects: [sticky-error]
    summary: call setPingConnectionInterval(1000) on the server's Config; only a ping finds a dead connection in the pool
flaws:
  - defect: loss-not-reported
    in: [tryLock, lock, lockInterruptibly]
    rules: [no-notice]
    flaw: nothing notifies a holder that has lost the lock
    helps: ask isHeldByCurrentThread() before each write, and let the database check a version or a constraint
    scenario: gc-pause
  - defect: missed-wakeup
    in: [tryLock, lock, lockInterruptibly]
    rules: [no-message]
    flaw: if the key vanishes without a release, a waiter sleeps for the TTL that it last saw
    scenario: shared-eviction
  - defect: acquire-leaves-key
    in: [tryLock, lock, lockInterruptibly]
    rules: [unseen-grant, late-try]
    flaw: an acquire that times out may have the key, and leaves it
    scenario: cancelled-acquire
  - defect: acquire-not-idempotent
    in: [tryLock, lock, lockInterruptibly]
    rules: [copy-counted, late-try-counted]
    flaw: an acquire that arrives twice counts as two entries, although Redisson itself resends none to a single server
    scenario: resent-acquire
  - defect: release-not-retried
    in: [unlock]
    rules: [failed-release]
    flaw: unlock() is retried only retryAttempts times, and on a single server not after a lost reply
    scenario: refused-release
  - defect: subscription-leak
    in: [tryLock, lock, lockInterruptibly]
    rules: [after-fault]
    flaw: an UNSUBSCRIBE that Redis refuses counts as done
    helps: it ends with its connection, and no data is at risk
    scenario: sweep-long-b-unsubscribe1-busy
