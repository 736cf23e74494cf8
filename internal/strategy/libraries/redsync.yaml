name: redsync
files: github.com/go-redsync/redsync
tested: [4.18.1]
example: examples/peers/rightuse/redsync.go
changes:
  - defects: [release-under-ended-context]
    fix: call mutex.UnlockContext(context.WithoutCancel(ctx))
  - defects: [no-renewal]
    fix: >-
      while the work runs, call mutex.ExtendContext from a goroutine every third of the expiry, and again after 100 ms if Redis
      cannot be reached.
      Cancel the work's context if Extend fails with anything but a *redsync.RedisError, and by a timer a tenth of the expiry
      before mutex.Until(). Read Until() after Lock and after each Extend, and compare the clock with it before each write
  - defects: [loss-not-reported, no-deadline, false-alarm, renewal-result-ignored]
    fix: >-
      cancel the work's context if Extend fails with anything but a *redsync.RedisError, and by a timer a tenth of the expiry
      before mutex.Until(). Read Until() after Lock and after each Extend, and compare the clock with it before each write
  - defects: [release-hides-loss]
    fix: return the error of Unlock, which means that the work may have run without the lock
  - defects: [enters-without-grant, fails-open]
    fix: skip the work after any error of Lock
flaws:
  - defect: release-not-retried
    in: [Unlock, UnlockContext]
    rules: [failed-release]
    flaw: a failed Unlock is not retried
    helps: a shorter lease shortens the wait
    scenario: refused-release
