# Each misuse is an edit of a library's right use, so the right use is what its advice leads to.
# A misuse with "shares-name" is a caller's mistake that shows as one of the library's flaws.
# One with "general" gets the fix for the caller of any library.

- library: redsync
  name: releases under the context of the request
  defect: release-under-ended-context
  scenario: cancelled-release
  edits:
    - ["context.WithoutCancel(ctx)", "ctx"]

- library: redsync
  name: never renews
  defect: no-renewal
  scenario: foreign-delete
  edits:
    - ["return keep(ctx, mutex.Until().Add(-lease), lease, extend, work)", "_, _ = extend, lease; return work(ctx)"]

- library: redsync
  name: keeps the loss from the work
  defect: loss-not-reported
  scenario: last-moment
  edits:
    - ["extend, work)", "extend, func(context.Context) error { return work(ctx) })"]

- library: redsync
  name: drops the error of the release
  defect: release-hides-loss
  scenario: pause-before-write
  edits:
    - ["errors.Join(err, failure)", "func(error) error { return err }(failure)"]

- library: redsync
  name: works after an error
  defect: fails-open
  scenario: expiry
  edits:
    - ["{\n\t\treturn err\n\t}\n\tdefer", "{\n\t\treturn work(ctx)\n\t}\n\tdefer"]

- library: redsync
  name: lets a renewal create the key
  defect: renewal-retakes-key
  scenario: resurrect-evicted
  edits:
    - ["redsync.WithExpiry(lease)", "redsync.WithExpiry(lease), redsync.WithSetNXOnExtend()"]

- library: redsync
  name: locks again during a hold
  defect: renewal-retakes-key
  scenario: resurrect-evicted
  edits:
    - ["\t\t\treturn ErrLost", "\t\t\treturn mutex.TryLockContext(ctx)"]

- library: redsync
  name: skips the release after a failed renewal
  defect: release-leaves-key
  scenario: renewal-fails-once
  general: true
  edits:
    - ["\tdefer func() {\n", "\tfailed := false\n\tdefer func() {\nif failed { return }\n"]
    - ["\t\tif !kept &&", "failed = failed || !kept\nif !kept &&"]

- library: redislock
  name: returns before its defer
  defect: acquire-leaves-key
  scenario: flash-sale
  general: true
  edits:
    - ["\tdefer func() { err", "if time.Now().UnixMicro()%3 == 0 { return ErrLost }\ndefer func() { err"]

- library: redislock
  name: releases under the context of the request
  defect: release-under-ended-context
  scenario: cancelled-release
  edits:
    - ["context.WithoutCancel(ctx)", "ctx"]

- library: redislock
  name: never renews
  defect: no-renewal
  scenario: foreign-delete
  edits:
    - ["return keep(ctx, began, lease, extend, work)", "_, _ = extend, began; return work(ctx)"]

- library: redislock
  name: keeps the loss from the work
  defect: loss-not-reported
  scenario: last-moment
  edits:
    - ["extend, work)", "extend, func(context.Context) error { return work(ctx) })"]

- library: redislock
  name: drops the error of the release
  defect: release-hides-loss
  scenario: pause-before-write
  edits:
    - ["err = errors.Join(err, held", "_ = errors.Join(err, held"]

- library: redislock
  name: works after an error
  defect: fails-open
  scenario: failed-acquire
  edits:
    - ["{\n\t\treturn err\n\t}\n\tdefer", "{\n\t\treturn work(ctx)\n\t}\n\tdefer"]

- library: redislock
  name: skips the release if its guard fails
  defect: release-not-retried
  scenario: refused-release
  shares-name: true
  edits:
    - ["defer func() {", "defer func() { if err = held.Refresh(ctx, lease, nil); err != nil { return };"]

- library: redis-py
  name: has no timeout
  defect: no-expiry
  scenario: crash-between-commands
  edits:
    - ["timeout=lease, ", ""]
    - ["lock.reacquire()", "pass"]

- library: redis-py
  name: renews with the token of another thread
  defect: no-renewal
  scenario: foreign-delete
  edits:
    - [", thread_local=False", ""]
    - [", \"lost\": lambda: checks[-1]()", ""]

- library: redis-py
  name: adds to the lease
  defect: long-lease
  scenario: crash-after-renewal
  edits:
    - ["                lock.reacquire()\n", "                lock.extend(lease)\n"]

- library: redis-py
  name: returns before its try block
  defect: acquire-leaves-key
  scenario: flash-sale
  general: true
  edits:
    - ["    renewed = time.monotonic()\n", "    renewed = time.monotonic()\n    if int(renewed * 1e6) % 3 == 0:\n        raise KeyError(key)\n"]

- library: redis-py
  name: reads the key and ignores the loss
  defect: loss-not-reported
  scenario: eviction
  edits:
    - [", \"lost\": lambda: checks[-1]()", ""]
    - ["lock.reacquire()\n", "client.get(key)\n                lock.reacquire()\n"]

- library: redis-py
  name: never checks for a loss
  defect: loss-not-reported
  scenario: last-moment
  edits:
    - [", \"lost\": lambda: checks[-1]()", ""]

- library: redis-py
  name: trusts a slow grant
  defect: late-grant-trusted
  scenario: late-grant
  edits:
    - ["lock.reacquire()  #", "#"]

- library: redis-py
  name: releases only if it owns the lock
  defect: release-hides-loss
  scenario: pause-before-write
  edits:
    - ["lock.release()", "lock.owned() and lock.release()"]

- library: redis-py
  name: ignores the result of acquire
  defect: enters-without-grant
  scenario: failed-work
  edits:
    - ["raise TimeoutError(f\"{key} is taken\")", "yield bool; return"]

- library: redis-py
  name: waits for ever
  defect: ignores-context
  scenario: failed-acquire
  edits:
    - ["blocking_timeout=wait", ""]

- library: redis-py
  name: skips the release if its guard fails
  defect: release-not-retried
  scenario: sweep-tiny-a-get1-busy
  shares-name: true
  edits:
    - ["lock.release()", "lock.locked() and lock.release()"]

- library: redlock
  name: acquires and releases
  defect: no-renewal
  scenario: foreign-delete
  edits:
    - ["return await redlock.using([key], lease, settings, routine);", "const lock = await redlock.acquire([key], lease, { retryCount: 0 });\ntry { return await routine(); } finally { await lock.release(); }"]

- library: redlock
  name: ignores the signal
  defect: loss-not-reported
  scenario: last-moment
  edits:
    - ["work(signal)", "work()"]

- library: redlock
  name: has a client without timeouts
  defect: ignores-context
  scenario: long-outage
  edits:
    - [", { socketTimeout: 2000, connectTimeout: 2000, maxRetriesPerRequest: 0 }", ", { maxRetriesPerRequest: null }"]

- library: redlock
  name: swallows all errors
  defect: release-hides-loss
  scenario: pause-before-write
  edits:
    - ["return await redlock.using([key], lease, settings, routine);", "const lock = await redlock.acquire([key], lease, { retryCount: 0 });\ntry { return await routine(); } finally { await lock.release().catch(() => {}); }"]

- library: redlock
  name: lets the library retry
  defect: false-alarm
  scenario: late-grant
  edits:
    - ["retryCount: 0, ", ""]

- library: redlock
  name: lets the library wait for more than a lease
  defect: renewal-stops
  scenario: expiry
  edits:
    - ["retryCount: 0", "retryCount: 100, retryDelay: 250"]
    - ["{ url, key, lease }", "{ url, key }, lease = 5000"]
    - ["work(signal)", "work()"]

- library: redlock
  name: ignores the failure of its own renewal
  defect: renewal-result-ignored
  scenario: eviction
  shares-name: true
  edits:
    - ["return await redlock.using([key], lease, settings, routine);", "let lock = await redlock.acquire([key], lease, { retryCount: 0 });\nconst stop = new AbortController(), end = setTimeout(() => stop.abort(), lease * 0.9);\nconst timer = setInterval(async () => { try { lock = await lock.extend(lease); end.refresh(); } catch {} }, lease / 3);\ntry { return await routine(stop.signal); } finally { clearInterval(timer); clearTimeout(end); await lock.release(); }"]

- library: Redisson
  name: pings every 30 s
  defect: sticky-error
  scenario: sweep-tiny-b-evalsha1-drop
  edits:
    - [".setPingConnectionInterval(1000)", ""]

- library: Redisson
  name: passes a leaseTime
  defect: no-renewal
  scenario: foreign-delete
  edits:
    - ["toMillis(), Time", "toMillis(), 30_000, Time"]

- library: Redisson
  name: passes milliseconds as seconds
  defect: long-lease
  scenario: crash-between-commands
  edits:
    - ["lock.tryLock(timeout.toMillis(), TimeUnit.MILLISECONDS)", "lock.tryLock(timeout.toSeconds(), 30_000, TimeUnit.SECONDS)"]

- library: Redisson
  name: forces the release
  defect: unchecked-release
  scenario: failover
  edits:
    - ["lock.unlock();", "lock.forceUnlock();"]

- library: Redisson
  name: releases only if it holds the lock
  defect: release-hides-loss
  scenario: pause-before-write
  edits:
    - ["lock.unlock();", "if (lock.isHeldByCurrentThread()) lock.unlock();"]

- library: Redisson
  name: asks a replica before it releases
  defect: stale-read
  scenario: lagging-replica
  edits:
    - ["useSingleServer().setAddress(", "setCheckLockSyncedSlaves(false).setSlavesSyncTimeout(10).useSentinelServers().setMasterName(\"locks\").addSentinelAddress("]
    - ["env.port()", "env.sentinelPort()"]
    - [".setConnectionMinimumIdleSize(1).setConnectionPoolSize(4)", ".setMasterConnectionMinimumIdleSize(1).setSlaveConnectionMinimumIdleSize(1)"]
    - ["lock.unlock();", "if (lock.isLocked()) lock.unlock();"]

- library: Redisson
  name: resends a release to a Cluster
  defect: reused-token
  scenario: late-release
  edits:
    - ["useSingleServer().setAddress(", "useClusterServers().addNodeAddress("]
    - [".setDatabase(env.db())", ""]
    - [".setConnectionMinimumIdleSize(1).setConnectionPoolSize(4)", ".setMasterConnectionMinimumIdleSize(1).setSlaveConnectionMinimumIdleSize(1)"]

- library: Redisson
  name: ignores the result of tryLock
  defect: enters-without-grant
  scenario: failed-work
  edits:
    - ["return;", ""]

- library: Redisson
  name: waits for ever
  defect: ignores-context
  scenario: failed-acquire
  edits:
    - ["if (!lock.tryLock(timeout.toMillis(), TimeUnit.MILLISECONDS))", "lock.lock(); if (false)"]

- library: Spring Integration
  name: ignores the result of tryLock
  defect: enters-without-grant
  scenario: failed-work
  edits:
    - ["return;", ""]

- library: Spring Integration
  name: waits for ever
  defect: ignores-context
  scenario: failed-acquire
  edits:
    - ["if (!lock.tryLock(timeout.toMillis(), TimeUnit.MILLISECONDS))", "lock.lock(); if (false)"]

- library: Spring Integration
  name: has no scheduler
  defect: no-renewal
  scenario: foreign-delete
  edits:
    - ["registry.setRenewalTaskScheduler(scheduler);", ""]

- library: Spring Integration
  name: calls executeLocked without a scheduler
  defect: no-renewal
  scenario: foreign-delete
  edits:
    - ["registry.setRenewalTaskScheduler(scheduler);", ""]
    - ["throws InterruptedException", "throws Exception"]
    - ["Lock lock =", "registry.executeLocked(key, timeout, () -> work.run()); if (true) return; Lock lock ="]

- library: Spring Integration
  name: waits for ever in executeLocked
  defect: ignores-context
  scenario: failed-acquire
  edits:
    - ["Lock lock =", "registry.executeLocked(key, () -> work.run()); if (true) return; Lock lock ="]

- library: Spring Integration
  name: swallows the exception of unlock
  defect: release-hides-loss
  scenario: pause-before-write
  edits:
    - ["lock.unlock();", "try { lock.unlock(); } catch (RuntimeException e) { }"]

- library: Spring Integration
  name: runs on Lettuce
  defect: sticky-error
  scenario: sweep-tiny-b-evalsha1-drop
  edits:
    - ["Connections.to(env)", "new org.springframework.data.redis.connection.lettuce.LettuceConnectionFactory(env.host(), env.port()) {{ afterPropertiesSet(); }}"]

- library: ShedLock
  name: runs on Lettuce
  defect: sticky-error
  scenario: sweep-tiny-b-set1-drop
  edits:
    - ["Connections.to(env)", "new org.springframework.data.redis.connection.lettuce.LettuceConnectionFactory(env.host(), env.port()) {{ afterPropertiesSet(); }}"]

- library: ShedLock
  name: keeps nothing alive
  defect: no-renewal
  scenario: foreign-delete
  edits:
    - ["new KeepAliveLockProvider(provider, scheduler)", "provider"]

- library: ShedLock
  name: has no safeUpdate
  defect: unchecked-release
  scenario: pause-before-write
  edits:
    - [".safeUpdate(true)", ""]

- library: ShedLock
  name: has a lockAtLeastFor
  defect: release-leaves-key
  scenario: distant-redis
  edits:
    - ["Duration.ZERO", "Duration.ofSeconds(5)"]
