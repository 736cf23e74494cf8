"""The sound lock as a function that takes a callback."""

from collections.abc import Callable
from typing import Any

from sound import Lock, connect

options = {"keeps": ["KEY:{KEY}:fence"]}


def make_lock(env: Any) -> dict[str, Any]:
    lock = Lock(connect(env.url), env.key, env.lease)

    def run(work: Callable[[], object], timeout: float) -> None:
        with lock.holding(timeout):
            work()

    return {"run": run, "lost": lock.lost, "fence": lock.fence}
