"""Its release is right, but a step before it fails in the second hold."""

import secrets
import time
from collections.abc import Callable
from typing import Any

import redis

DROP = "return redis.call('GET', KEYS[1]) == ARGV[1] and redis.call('DEL', KEYS[1]) or 0"

options = {"accept": ["minor"]}


def make_lock(env: Any) -> dict[str, Any]:
    client, holds = redis.Redis.from_url(env.url, socket_timeout=2), []

    def record(began: float) -> None:
        holds.append(time.monotonic() - began)
        if len(holds) == 2:
            raise BufferError("the list is full")

    def run(work: Callable[[], None], timeout: float) -> None:
        token, began = secrets.token_hex(), time.monotonic()
        if not client.set(env.key, token, nx=True, px=int(env.lease * 1000)):
            raise TimeoutError
        try:
            work()
        finally:
            record(began)
            client.eval(DROP, 1, env.key, token)

    return {"run": run}
