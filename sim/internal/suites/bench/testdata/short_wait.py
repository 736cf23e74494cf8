"""redis-py's Lock, which gives up after five seconds. BENCH_LEASE has its lease in seconds."""

import os
from collections.abc import Callable
from typing import Any

import redis

LEASE = int(os.environ["BENCH_LEASE"])
options: dict[str, Any] = {"lease": LEASE, "max_work": 2, "accept": ["minor", "library"]}


def make_lock(env: Any) -> dict[str, Any]:
    client = redis.Redis(host=env.host, port=env.port, db=env.db)

    def run(work: Callable[[], None], timeout: float) -> None:
        with client.lock(env.key, timeout=LEASE, blocking_timeout=5):
            work()

    return {"run": run}
