name: redlock
language: Node
files: redlock/
tested: [5.0.0-beta.2]
example: [examples/testing/node/libraries/right-redlock.mjs]
lease: duration, with that call's automaticExtensionThreshold at half of it,
changes:
  - defects: [no-renewal]
    since: &five 5.0.0-beta.2
    summary: replace acquire() and release() with redlock.using(), which renews
    steps:
      - "call redlock.using(keys, duration, { retryCount: 0, automaticExtensionThreshold: duration / 2 }, routine); to wait, repeat that call after a pause, but only if the routine has not begun"
      - do not set that threshold on the Redlock, where it makes the using() of a short lock throw
      - &signal pass the routine's signal to the work, and call signal.throwIfAborted() before each write
    condition: a holder that hangs then keeps the lock for ever, so give the work a timeout
  - defects: [loss-not-reported]
    since: *five
    summary: stop the work when the signal of redlock.using() is aborted
    steps:
      - *signal
    condition: using() aborts it only after the lease has ended, so let the database check a version or a constraint too
  - defects: [ignores-context]
    summary: limit the wait, and each request
    steps:
      - "give this lock a Redlock and an ioredis client of its own, with the same database and keyPrefix, and with { socketTimeout: 2000, connectTimeout: 2000, maxRetriesPerRequest: 0 }"
      - leave that Redlock's retryCount at its default, because -1 retries for ever; end your own retries at the caller's deadline
    condition: socketTimeout needs ioredis 5.4 or later, and also ends each longer blocking command of that client
  - defects: [release-hides-loss]
    summary: pass the error of the release on; the lock may have been lost
    condition: do not retry the work after that error, because it may have completed
  - defects: [false-alarm, gives-up-early, renewal-stops]
    in: [using, acquire]
    since: *five
    summary: wait in your own loop, because redlock counts the lease from before its first try
    steps:
      - "pass { retryCount: 0 } to using() or acquire(), and repeat that call after a pause"
      - repeat using() only if its routine has not begun, because a failed release throws the same ExecutionError as a refusal
      - "also pass { automaticExtensionThreshold: duration / 2 } to using(); on the Redlock, it makes the using() of a short lock throw"
      - if a timer of your own has stopped the work or the renewals, correct that instead
    condition: keep the Redlock's own retryCount above 0, or using() repeats a refused renewal without a pause
flaws:
  - defect: no-deadline
    in: [using]
    rules: [not-stopped]
    flaw: using() aborts its signal only after a renewal has used all its retries
    helps: let the database check a version or a constraint
    scenario: partition
  - defect: renewal-result-ignored
    in: [using]
    rules: [refusal-ignored]
    flaw: using() repeats a refused renewal until the lease ends, and only then aborts its signal
    helps: let the database check a version or a constraint
    scenario: eviction
  - defect: release-not-retried
    in: [using, release]
    rules: [failed-release]
    flaw: a release is retried only retryCount times, and not at all if Redis refuses its DEL
    scenario: refused-release
