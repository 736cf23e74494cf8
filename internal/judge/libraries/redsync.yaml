name: redsync
files: github.com/go-redsync/redsync
tested: [4.18.1]
example: [examples/peers/rightuse/redsync.go, examples/peers/rightuse/keep.go]
lease: WithExpiry
changes:
  - defects: [release-under-ended-context]
    summary: call mutex.UnlockContext(context.WithoutCancel(ctx))
  - defects: [no-renewal]
    summary: renew the lock with mutex.ExtendContext while the work runs
    steps:
      - from a goroutine, extend every third of the expiry, and again after 100 ms if Redis cannot be reached; end that before you unlock
      - &stop cancel the work's context if Extend fails with anything but a *redsync.RedisError, and by a timer a tenth of the expiry before mutex.Until()
      - &check read Until() after Lock and after each Extend, and compare the clock with it before each write
      - &update update redsync if it lacks RedisError or Until; 4.13 has both
    condition: a holder that hangs then keeps the lock for ever, so give the work a timeout
  - defects: [loss-not-reported, no-deadline, false-alarm, renewal-result-ignored]
    summary: stop the work when the lock is lost, and only then
    steps: [*stop, *check, *update]
  - defects: [renewal-retakes-key]
    in: [Extend, ExtendContext]
    summary: remove WithSetNXOnExtend, which lets Extend take a lost key again
    condition: on several servers, the lock is then lost if they restart one by one without their data
  - defects: [renewal-retakes-key]
    summary: end the old hold before you call Lock again
    steps:
      - once the key is gone or Extend is refused, stop the work and clear your own flag, whatever Unlock answers; a new Lock begins a new hold
  - defects: [lost-key]
    summary: keep a constraint in the database, and turn eviction off
    steps:
      - first move any cache to another server, because a full Redis then refuses writes
      - on several servers, add WithSetNXOnExtend, so that each Extend restores the key on a server that has lost it
    condition: that option hides the loss if a majority loses the key at once, so never use it on one server
  - defects: [release-hides-loss]
    summary: return the error of Unlock, because the work may have run without the lock
  - defects: [enters-without-grant, fails-open]
    summary: skip the work after any error of Lock
flaws:
  - defect: release-not-retried
    in: [Unlock, UnlockContext]
    rules: [failed-release]
    flaw: a failed Unlock is not retried
    scenario: refused-release
  - defect: reused-token
    in: [Lock, LockContext]
    rules: [earlier-try]
    flaw: all tries of one Lock have one value, so the late clean-up of a try can remove the key of a later one
    helps: call TryLockContext in a loop of your own, which draws a new value for each try
    scenario: sweep-long-b-evalsha205-expired
