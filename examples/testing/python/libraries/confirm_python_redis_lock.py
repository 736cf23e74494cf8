"""Shows two flaws of python-redis-lock, in about a minute. It needs no simrun."""

import argparse
import time
import uuid

import redis
import redis_lock  # type: ignore[import-untyped]


def unreported_loss(client: redis.Redis, name: str) -> None:
    a, b = (redis_lock.Lock(client, name, expire=3, auto_renewal=True) for _ in range(2))
    a.acquire()
    client.delete(f"lock:{name}")  # as a restart or an eviction would
    with b:
        time.sleep(3)  # A's renewal thread prints NotAcquired and ends
        print("B holds the lock, and A's thread has seen no exception")


def failed_wait(client: redis.Redis, name: str) -> None:
    a, b = (redis_lock.Lock(client, name, expire=30, auto_renewal=True) for _ in range(2))
    with a:
        start = time.monotonic()
        try:
            b.acquire()
        except redis.TimeoutError as error:
            print(f"B's acquire has no timeout, but raises {error!r} after {time.monotonic() - start:.0f} s")


if __name__ == "__main__":
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("port", type=int, help="of a Redis of your own on 127.0.0.1")
    client = redis.Redis("127.0.0.1", parser.parse_args().port)
    unreported_loss(client, uuid.uuid4().hex)
    failed_wait(client, uuid.uuid4().hex)
