"""The right use of redis-py's Lock, which leaves the renewals to its caller."""

import contextlib
import threading
import time
from collections.abc import Callable, Iterator
from typing import Any

import redis


@contextlib.contextmanager
def locked(client: redis.Redis, key: str, lease: float, wait: float) -> Iterator[Callable[[], bool]]:
    """Yields a function that reports whether the lock is lost. Call it before each write."""
    lock, ended = client.lock(key, timeout=lease, thread_local=False), threading.Event()
    if not lock.acquire(blocking_timeout=wait):
        raise TimeoutError(f"{key} is taken")
    renewed = time.monotonic()

    def renew() -> None:
        nonlocal renewed
        while not ended.wait(max(renewed + lease / 3 - time.monotonic(), 0.1)):
            sent = time.monotonic()
            try:
                lock.reacquire()
                renewed = sent
            except redis.exceptions.LockError:
                ended.set()
            except redis.RedisError:
                continue

    try:
        lock.reacquire()  # the grant may have been slow, so the lease counts from here
        threading.Thread(target=renew, daemon=True).start()
        yield lambda: ended.is_set() or time.monotonic() > renewed + 0.9 * lease
    finally:
        ended.set()
        lock.release()


# The adapter for simrun.

options = {"accept": ["minor", "library"]}


def make_lock(env: Any) -> dict[str, Any]:
    client, checks = redis.Redis.from_url(env.url, socket_timeout=2, socket_connect_timeout=2), []

    def run(work: Callable[[], None], timeout: float) -> None:
        with locked(client, env.key, env.lease, timeout) as lost:
            checks.append(lost)
            work()

    return {"run": run, "lost": lambda: checks[-1]()}
