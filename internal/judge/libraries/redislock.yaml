name: redislock
files: github.com/bsm/redislock
tested: [0.10.0]
example: [examples/peers/rightuse/redislock.go, examples/peers/rightuse/keep.go]
lease: TTL
changes:
  - defects: [release-under-ended-context]
    summary: call lock.Release(context.WithoutCancel(ctx))
  - defects: [no-renewal]
    summary: renew the lock with lock.Refresh while the work runs
    steps:
      - from a goroutine, refresh every third of the TTL, and again after 100 ms if Redis cannot be reached; end that before you release
      - &stop cancel the work's context if Refresh returns ErrNotObtained, and by a timer at 90 % of the TTL, counted from before the last successful Obtain or Refresh
      - &check compare the clock with that time before each write
      - &retry retry only Obtain in your own loop, because a RetryStrategy hides that time
    condition: a holder that hangs then keeps the lock for ever, so give the work a timeout
  - defects: [loss-not-reported, no-deadline, false-alarm, renewal-result-ignored]
    summary: stop the work when the lock is lost, and only then
    steps: [*stop, *check, *retry]
  - defects: [release-hides-loss]
    summary: return the error of Release, because the work may have run without the lock
  - defects: [enters-without-grant, fails-open]
    summary: skip the work after any error of Obtain
flaws:
  - defect: release-not-retried
    in: [Release]
    rules: [failed-release]
    flaw: a failed Release is not retried
    scenario: refused-release
  - defect: acquire-leaves-key
    in: [Obtain, ObtainMulti]
    rules: [unseen-grant, late-try]
    flaw: an Obtain that fails may have the key, and leaves it
    scenario: sweep-brisk-b-evalsha2-proxy-error
