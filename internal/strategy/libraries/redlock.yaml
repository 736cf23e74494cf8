name: redlock
language: Node
files: redlock/
tested: [5.0.0-beta.2]
example: [examples/testing/node/libraries/right-redlock.mjs]
changes:
  - defects: [no-renewal]
    summary: >-
      replace acquire and release with redlock.using(keys, duration, (signal) => work(signal)), which renews, and set
      automaticExtensionThreshold to half of the duration. Let the work stop when the signal is aborted
  - defects: [loss-not-reported]
    summary: >-
      pass the signal of redlock.using() to the work, and call signal.throwIfAborted() before each write. If you do, lower
      the retryCount of the Redlock, because a refused renewal uses all its retries before it aborts that signal
  - defects: [ignores-context]
    summary: >-
      give ioredis { socketTimeout: 2000, connectTimeout: 2000, maxRetriesPerRequest: 0 }, and give redlock a retryCount
      other than -1
  - defects: [release-hides-loss]
    summary: pass the ExecutionError of release() or using() on, because the work may have run without the lock
  - defects: [false-alarm, gives-up-early]
    summary: >-
      redlock counts the lease from before its first try. Call redlock.using(keys, duration, { retryCount: 0 }, routine), and
      retry in your own loop. If a timer of your own has stopped the work, correct that instead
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
