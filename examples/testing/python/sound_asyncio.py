"""A sound Redis lock for asyncio, with its adapter. Test it with: simrun test sound_asyncio.py

Times are in seconds. The lease is the key's TTL; make it at least a second, and 100 times the latency.
"""

import asyncio
import contextlib
import random
import secrets
import time
from collections.abc import AsyncIterator, Callable, Coroutine
from typing import Any

import redis.asyncio as redis
from redis.asyncio.retry import Retry
from redis.backoff import NoBackoff

RETRY_PAUSE = 0.1  # the first pause after a renewal or a release has failed

# Tests the key, and sets it with its expiry, in one step. A request that is sent again finds its own token.
# The same step draws the fencing token, from a counter that never expires.
TAKE = """
local owner = redis.call('GET', KEYS[1])
if owner and owner ~= ARGV[1] then return 0 end
redis.call('SET', KEYS[1], ARGV[1], 'PX', ARGV[2])
return redis.call('INCR', KEYS[2])"""

# Compares and extends in one step. It never creates the key.
EXTEND = """
if redis.call('GET', KEYS[1]) ~= ARGV[1] then return 0 end
return redis.call('PEXPIRE', KEYS[1], ARGV[2])"""

# Compares and deletes in one step. The receipt keeps a repeated release from taking its own success for a loss.
FREE = """
if redis.call('GET', KEYS[1]) == ARGV[1] then
    redis.call('DEL', KEYS[1])
    redis.call('SET', KEYS[2], 1, 'PX', ARGV[2])
end
return redis.call('EXISTS', KEYS[2])"""


class LockLostError(Exception):
    """The lock was lost before its release."""


class ReleasePendingError(Exception):
    """The release is not confirmed, and continues in the background."""


class Hold:
    """Lasts from a grant to its release or loss."""

    def __init__(self, token: str, fence: int) -> None:
        self.token = token
        self.fence = fence  # pass it with each write, so that the store can refuse an earlier holder
        self.ended = asyncio.Event()  # the work must stop once it is set
        self.work: asyncio.Task[object] | None = None  # the end cancels it
        self._deadline = float("inf")
        self._timer: asyncio.TimerHandle | None = None

    def end_at(self, deadline: float) -> None:
        """Sets or moves the timer. It fires even while a renewal hangs."""
        self._deadline = deadline
        if self._timer:
            self._timer.cancel()
        if not self.ended.is_set():
            self._timer = asyncio.get_running_loop().call_later(deadline - time.monotonic(), self.end)

    def is_over(self) -> bool:
        """Also compares the clock, because the work may run before the timer after a pause."""
        return self.ended.is_set() or time.monotonic() >= self._deadline

    def end(self) -> None:
        self.ended.set()
        if self.work:
            self.work.cancel()
        if self._timer:
            self._timer.cancel()

    async def lasts_until(self, moment: float) -> bool:
        """Waits for that moment, or for the end of the hold."""
        with contextlib.suppress(asyncio.TimeoutError):
            await asyncio.wait_for(self.ended.wait(), moment - time.monotonic())
        return not self.ended.is_set()


class Lock:
    """One task's lock. The client needs timeouts, as connect sets them."""

    def __init__(self, client: redis.Redis, key: str, lease: float) -> None:
        self.client, self.key, self.lease = client, key, lease
        self.lease_ms = round(lease * 1000)
        self.hold: Hold | None = None

    async def acquire(self, timeout: float) -> bool:
        """Tries until it has the lock, the time is up, a request fails, or the task is cancelled."""
        if self.hold:
            raise RuntimeError("this Lock is already held")
        end, pause = time.monotonic() + timeout, 0.1
        while not await self.try_once():
            # The jitter keeps waiters from moving in step.
            await asyncio.sleep(min(random.uniform(pause / 2, pause), end - time.monotonic()))
            if time.monotonic() >= end:
                return False
            pause = min(2 * pause, 1)
        return True

    async def release(self) -> None:
        """Takes at most a second. It ends the hold first, so that a failure leaves neither renewals nor state."""
        hold, self.hold = self.hold, None
        if not hold:
            raise RuntimeError("this Lock is not held")
        hold.end()
        freed = in_background(self.remove(hold.token, time.monotonic() + self.lease))
        await asyncio.wait([freed], timeout=1)  # neither its timeout nor a cancellation stops the removal
        if not freed.done():
            raise ReleasePendingError
        if not freed.result():
            raise LockLostError

    @contextlib.asynccontextmanager
    async def holding(self, timeout: float) -> AsyncIterator[Hold]:
        """Holds the lock during an async with block."""
        if not await self.acquire(timeout):
            raise TimeoutError(f"{self.key} is taken")
        try:
            assert self.hold
            yield self.hold
        finally:
            await self.release()

    async def run(self, work: Callable[[], Coroutine[Any, Any, object]], timeout: float) -> None:
        """Runs the work in a task that a loss cancels, so the work need not ask lost()."""
        async with self.holding(timeout) as hold:
            hold.work = asyncio.create_task(work())
            try:
                await hold.work
            except asyncio.CancelledError:
                if hold.is_over():
                    raise LockLostError from None
                raise

    def lost(self) -> bool:
        """Reports whether the work must stop. Outside run(), call it before each write."""
        return not self.hold or self.hold.is_over()

    def fence(self) -> int:
        return self.hold.fence if self.hold else 0

    # The acquire.

    async def try_once(self) -> bool:
        token, sent = self.new_token(), time.monotonic()
        try:
            fence = await self.take(token)
        except BaseException:  # also a cancellation
            self.clean_up(token)  # Redis may have granted the key all the same
            raise
        if not fence:
            return False
        if time.monotonic() >= self.deadline(sent):  # the grant took so long that the lease may be over
            self.clean_up(token)
            return False
        self.hold = Hold(token, fence)
        self.watch(self.hold, sent)
        return True

    def new_token(self) -> str:
        """Each try has its own, so that a late release or clean-up cannot remove a later key."""
        return secrets.token_hex(16)

    def clean_up(self, token: str) -> None:
        """Removes the key of a failed try. A refusal ends that, or the load on Redis would grow with each failed try."""
        end = time.monotonic() + self.lease

        async def remove_later() -> None:
            await asyncio.sleep(RETRY_PAUSE)  # the try may still be on its way
            while time.monotonic() < end:
                try:
                    await self.free(token)
                    return
                except redis.ResponseError, redis.BusyLoadingError, redis.AuthenticationError:
                    return
                except redis.RedisError:
                    await asyncio.sleep(1)

        in_background(remove_later())

    # The hold.

    def deadline(self, sent: float) -> float:
        """The lease counts from before the request. A tenth is left for clock drift and for the work to stop."""
        return sent + 0.9 * self.lease

    def watch(self, hold: Hold, sent: float) -> None:
        hold.end_at(self.deadline(sent))
        in_background(self.keep_renewing(hold, sent))

    async def keep_renewing(self, hold: Hold, sent: float) -> None:
        due = sent + self.lease / 3
        while await hold.lasts_until(due):
            sent = time.monotonic()
            try:
                kept = await self.extend(hold.token)
            except redis.RedisError:
                due = time.monotonic() + RETRY_PAUSE  # the timer ends the retries
                continue
            if kept:
                hold.end_at(self.deadline(sent))
            else:
                hold.end()
            due = sent + self.lease / 3

    # The release.

    async def remove(self, token: str, end: float) -> bool:
        """Tries until Redis answers, or until the key has expired anyway."""
        pause = RETRY_PAUSE
        while True:
            try:
                return await self.free(token)
            except redis.RedisError:
                if time.monotonic() + pause >= end:
                    raise
            await asyncio.sleep(pause)
            pause = min(2 * pause, 1)

    # The requests.

    def beside(self, name: str) -> str:
        """Names a further key. The braces keep it in the key's slot of a Redis Cluster."""
        return f"{self.key}:{{{self.key}}}:{name}"

    async def take(self, token: str) -> int:
        """Returns the fencing token, or 0 if the key is taken."""
        return await self.eval(TAKE, [self.key, self.beside("fence")], token)

    async def extend(self, token: str) -> bool:
        return await self.eval(EXTEND, [self.key], token) == 1

    async def free(self, token: str) -> bool:
        return await self.eval(FREE, [self.key, self.beside(f"released:{token}")], token) == 1

    async def eval(self, script: str, keys: list[str], token: str) -> int:
        """Calls a script by its digest, and loads it if Redis answers NOSCRIPT."""
        return int(await self.client.register_script(script)(keys, [token, self.lease_ms]))


_tasks: set[asyncio.Task[object]] = set()  # the event loop has only weak references


def in_background(action: Coroutine[Any, Any, object]) -> asyncio.Task[object]:
    task = asyncio.create_task(action)
    _tasks.add(task)
    task.add_done_callback(_tasks.discard)
    return task


def connect(url: str) -> redis.Redis:
    """Each request has a timeout, because nobody cancels a renewal or a removal. More retries would multiply it."""
    return redis.Redis.from_url(url, socket_timeout=2, socket_connect_timeout=2, retry=Retry(NoBackoff(), 1))


# The adapter for simrun.

options = {"keeps": ["KEY:{KEY}:fence"]}


async def make_lock(env: Any) -> dict[str, Any]:
    lock = Lock(connect(env.url), env.key, env.lease)
    return {"acquire": lock.acquire, "release": lock.release, "lost": lock.lost, "fence": lock.fence}
