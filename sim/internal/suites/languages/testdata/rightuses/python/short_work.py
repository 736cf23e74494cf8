"""redis-py's asyncio Lock for short work: no renewals, and a timeout on the work."""

import asyncio
from collections.abc import Awaitable, Callable
from typing import Any

import redis.asyncio as redis

options = {"accept": ["minor", "library"]}

Work = Callable[[], Awaitable[None]]


async def make_lock(env: Any) -> dict[str, Any]:
    client = redis.Redis.from_url(env.url, socket_timeout=2, socket_connect_timeout=2)

    async def hold(lock: Any, work: Work) -> None:
        await lock.reacquire()  # the grant may have been slow
        await work()

    async def run(work: Work, timeout: float) -> None:
        async with client.lock(env.key, timeout=env.lease, blocking_timeout=timeout) as lock:
            await asyncio.wait_for(hold(lock, work), 0.9 * env.lease)

    return {"run": run}
