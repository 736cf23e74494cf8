"""python-redis-lock with automatic renewal, on a client with redis-py's default settings."""

from typing import Any

import redis
import redis_lock  # type: ignore[import-untyped]


def make_lock(env: Any) -> dict[str, Any]:
    client = redis.Redis(env.host, env.port, db=env.db)
    lock: Any = None

    def acquire(timeout: float) -> bool:
        nonlocal lock
        lock = redis_lock.Lock(client, env.key, expire=env.lease, auto_renewal=True)
        return bool(lock.acquire(timeout=max(1, timeout)))  # it rounds down, and 0 means no timeout

    return {"acquire": acquire, "release": lambda: lock.release()}
