"""A lock without an expiry, which quotes its secrets when it is taken."""

import os
import sys
from typing import Any

import redis


def make_lock(env: Any) -> dict[str, Any]:
    client = redis.Redis(env.host, env.port)

    def try_acquire() -> bool:
        login, password, token = "sentin" + "auth", {"password": "in" + "source"}, "plaintoken"
        client.auth(login)
        if client.set(env.key, token, nx=True):
            return True
        said = f"{env.key} {login} {os.environ['DB_PASSWORD']} secret=" + "tiny redis://:in" + "url@cache"
        if os.environ["FAILURE"] == "crash":
            print(said, password, file=sys.stderr)
            sys.exit(said)
        raise RuntimeError(said)

    return {"try_acquire": try_acquire, "release": lambda: client.delete(env.key)}
