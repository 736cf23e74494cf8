name: redislock
files: github.com/bsm/redislock
tested: [0.10.0]
example: examples/peers/rightuse/redislock.go
changes:
  - defects: [release-under-ended-context]
    fix: call lock.Release(context.WithoutCancel(ctx))
  - defects: [no-renewal]
    fix: >-
      while the work runs, call lock.Refresh from a goroutine every third of the TTL, and again after 100 ms if Redis
      cannot be reached.
      Cancel the work's context if Refresh returns ErrNotObtained, and by a timer at 90 % of the TTL, counted from before
      the last successful Obtain or Refresh. Compare the clock with that time before each write. Retry Obtain in your own loop,
      because a RetryStrategy hides that time
  - defects: [loss-not-reported, no-deadline, false-alarm, renewal-result-ignored]
    fix: >-
      cancel the work's context if Refresh returns ErrNotObtained, and by a timer at 90 % of the TTL, counted from before
      the last successful Obtain or Refresh. Compare the clock with that time before each write. Retry Obtain in your own loop,
      because a RetryStrategy hides that time
  - defects: [release-hides-loss]
    fix: return the error of Release, which means that the work may have run without the lock
  - defects: [enters-without-grant, fails-open]
    fix: skip the work after any error of Obtain
flaws:
  - defect: release-not-retried
    in: [Release]
    rules: [failed-release]
    flaw: a failed Release is not retried
    helps: a shorter lease shortens the wait
    scenario: refused-release
  - defect: acquire-leaves-key
    in: [Obtain, ObtainMulti]
    rules: [unseen-grant, late-try]
    flaw: an Obtain that fails may leave its key, and does so for ever if an ACL forbids PEXPIRE
    helps: allow that command, and choose a short lease
    scenario: sweep-brisk-b-evalsha2-fail-call2
