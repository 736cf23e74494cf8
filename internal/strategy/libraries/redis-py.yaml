name: redis-py
files: redis/(asyncio/)?lock\.py
tested: [5.0.8, 6.4.0, 7.4.1, 8.2.1]
example: examples/testing/python/libraries/right_redis_py.py
changes:
  - defects: [no-expiry]
    fix: pass timeout= to client.lock(); blocking_timeout limits only the wait
  - defects: [no-renewal]
    fix: >-
      pass thread_local=False to client.lock(). While the work runs, call lock.reacquire() from a thread or a task every third
      of the timeout, and again after 0.1 s if Redis cannot be reached.
      Stop the work if reacquire() raises LockError, or once 90 % of the timeout has passed since you sent the last
      successful one. Check both before each write; the adapter returns that check as "lost", a function without arguments
  - defects: [loss-not-reported, no-deadline, renewal-result-ignored]
    fix: >-
      stop the work if reacquire() raises LockError, or once 90 % of the timeout has passed since you sent the last
      successful one. Check both before each write; the adapter returns that check as "lost", a function without arguments
  - defects: [late-grant-trusted]
    fix: call lock.reacquire() right after acquire(), and count the lease from before that call; it raises if the key has expired
  - defects: [release-hides-loss]
    fix: call lock.release() without asking locked() or owned() first, and pass its LockNotOwnedError on
  - defects: [enters-without-grant]
    fix: skip the work if acquire() returns False, or use "with lock:", which raises
  - defects: [ignores-context]
    fix: pass blocking_timeout to acquire(), and give the client a socket_timeout and a socket_connect_timeout
flaws:
  - defect: release-not-retried
    in: [release, __enter__, __exit__, __aenter__, __aexit__]
    rules: [failed-release]
    flaw: release() forgets its token first, so it cannot be repeated after a failure
    helps: a shorter lease shortens the wait
    scenario: refused-release
  - defect: acquire-leaves-key
    in: [acquire, __enter__, __aenter__]
    rules: [unseen-grant, late-try]
    flaw: an acquire() that fails may have the key, and leaves it
    helps: a shorter lease shortens the wait
    scenario: cancelled-acquire
  - defect: acquire-not-idempotent
    in: [acquire, __enter__, __aenter__]
    rules: [own-key-refused]
    flaw: a SET NX that is sent twice waits for its own key
    helps: a shorter lease shortens the wait
    scenario: resent-acquire
