"""The sound lock as a function that takes a callback."""

from collections.abc import Awaitable, Callable
from typing import Any

from sound_asyncio import Lock, connect

options = {"keeps": ["KEY:{KEY}:fence"]}


async def make_lock(env: Any) -> dict[str, Any]:
    lock = Lock(connect(env.url), env.key, env.lease)

    async def run(work: Callable[[], Awaitable[object]], timeout: float) -> None:
        async with lock.holding(timeout):
            await work()

    return {"run": run, "lost": lock.lost, "fence": lock.fence}
