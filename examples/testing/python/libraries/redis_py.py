"""redis-py's Lock for threads, at its default settings."""

from typing import Any

import redis


def make_lock(env: Any) -> dict[str, Any]:
    lock = redis.Redis(env.host, env.port, db=env.db).lock(env.key, timeout=env.lease)
    return {"acquire": lambda timeout: lock.acquire(blocking_timeout=timeout), "release": lock.release}
