"""The sound lock as a context manager."""

from typing import Any

from sound import Lock, connect

options = {"keeps": ["KEY:{KEY}:fence"]}


def make_lock(env: Any) -> dict[str, Any]:
    lock = Lock(connect(env.url), env.key, env.lease)
    return {"hold": lock.holding, "lost": lock.lost, "fence": lock.fence}
