"""redis-py's asyncio Lock for short work: no renewals, and a timeout on the work."""

import asyncio

import redis.asyncio as redis

options = {"accept": ["minor", "library"]}


async def make_lock(env):
    client = redis.Redis.from_url(env.url, socket_timeout=2, socket_connect_timeout=2)

    async def hold(lock, work):
        await lock.reacquire()  # the grant may have been slow
        await work()

    async def run(work, timeout):
        async with client.lock(env.key, timeout=env.lease, blocking_timeout=timeout) as lock:
            await asyncio.wait_for(hold(lock, work), 0.9 * env.lease)

    return {"run": run}
