"""redis-py's Lock for asyncio, at its default settings."""

from typing import Any

import redis.asyncio


async def make_lock(env: Any) -> dict[str, Any]:
    lock = redis.asyncio.Redis(host=env.host, port=env.port, db=env.db).lock(env.key, timeout=env.lease)
    return {"acquire": lambda timeout: lock.acquire(blocking_timeout=timeout), "release": lock.release}
