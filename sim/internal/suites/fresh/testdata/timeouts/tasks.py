"""A lock with a fixed lease, whose client has the timeout that the fix of ignores-context advises for asyncio."""

import uuid
from typing import Any

import redis.asyncio as redis

DROP = "return redis.call('GET', KEYS[1]) == ARGV[1] and redis.call('DEL', KEYS[1]) or 0"

options = {"max_work": 1, "accept": ["minor"]}


async def make_lock(env: Any) -> dict[str, Any]:
    client = redis.Redis.from_url(env.url, socket_timeout=2, socket_connect_timeout=2)
    token = ""

    async def try_acquire() -> bool:
        nonlocal token
        token = uuid.uuid4().hex
        return bool(await client.set(env.key, token, nx=True, px=int(env.lease * 1000)))

    async def release() -> bool:
        return bool(await client.eval(DROP, 1, env.key, token))

    return {"try_acquire": try_acquire, "release": release}
