name: redis-py
language: Python
files: redis/(asyncio/)?lock\.py
tested: [5.0.8, 6.4.0, 7.4.1, 8.2.1]
example: [examples/testing/python/libraries/right_redis_py.py]
lease: timeout
changes:
  - defects: [no-expiry]
    summary: pass timeout= to client.lock(); blocking_timeout limits only the wait
    condition: the timeout must outlast your longest work, unless you renew the lock
  - defects: [long-lease]
    in: [extend]
    summary: renew with lock.reacquire(), or pass replace_ttl=True; extend() adds to the TTL
  - defects: [no-renewal]
    summary: renew the lock with lock.reacquire() while the work runs
    steps:
      - make a new Lock for each hold, with client.lock(..., thread_local=False); on a shared one, a thread can release another's hold
      - from a thread, call reacquire() every third of the timeout, and again after 0.1 s if Redis cannot be reached; end that before the release
      - &stop stop the work if reacquire() raises LockError, or once 90 % of the timeout has passed since you sent the last successful one
      - &check check both before each write; the adapter returns that check as "lost", a function without arguments
    asyncio-steps:
      - make a new Lock for each hold; on a shared one, a task can release another's hold
      - from a task, await reacquire() every third of the timeout, and again after 0.1 s if Redis cannot be reached; cancel that task before the release
      - &cancel run the work in a task of its own, and cancel it if reacquire() raises LockError
      - &timer as asyncio.timeout_at does, also cancel it by loop.call_at once 90 % of the timeout has passed since you sent the last successful reacquire(); compare loop.time() before each write too, because no timer runs while a call blocks the loop
    condition: a holder that hangs then keeps the lock for ever, so give the work a timeout
  - defects: [loss-not-reported, no-deadline, renewal-result-ignored]
    summary: stop the work when the lock is lost
    steps:
      - &note call lock.reacquire() right after acquire(), and note the time before that call and before each renewal
      - *stop
      - *check
    asyncio-steps: [*note, *cancel, *timer]
  - defects: [late-grant-trusted]
    summary: call lock.reacquire() right after acquire(); it raises if the key has expired
    steps:
      - make that call inside the try block whose finally releases, and count the lease from before it
  - defects: [release-hides-loss]
    summary: call lock.release() without asking locked() or owned() first
    steps:
      - pass its LockNotOwnedError on, because the work may have run without the lock
  - defects: [enters-without-grant]
    summary: skip the work if acquire() returns False, or use "with lock:", which raises
  - defects: [ignores-context]
    summary: limit the wait, and each request
    steps:
      - pass the time that the caller has left as blocking_timeout, and skip the work if acquire() returns False
      - if the client lacks a socket_timeout or a socket_connect_timeout, give the lock a client of its own on the same database, with both
flaws:
  - defect: release-not-retried
    in: &release [release, __enter__, __exit__, __aenter__, __aexit__]
    rules: [failed-release]
    since: "8.2"
    flaw: &once a failed release() is not retried
    helps: &again call release() again after a ConnectionError or a TimeoutError, for at most one lease
    scenario: refused-release
  - defect: release-not-retried
    in: *release
    rules: [failed-release]
    file: asyncio/
    since: "7.2"
    flaw: *once
    helps: *again
    scenario: refused-release
  - defect: release-not-retried
    in: *release
    rules: [failed-release]
    before: "8.2"
    flaw: release() forgets its token first, so it cannot be repeated after a failure
    scenario: refused-release
  - defect: acquire-leaves-key
    in: [acquire, __enter__, __aenter__]
    rules: [unseen-grant, late-try]
    flaw: an acquire() that fails may have the key, and leaves it
    scenario: cancelled-acquire
  - defect: acquire-not-idempotent
    in: [acquire, __enter__, __aenter__]
    rules: [own-key-refused]
    flaw: a SET NX that is sent twice waits for its own key
    scenario: resent-acquire
