"""Shows that redis-py's Lock lets a second client in while the first still works. It needs no simrun."""

import argparse
import asyncio
import time
import uuid

import redis
import redis.asyncio

LEASE = 1


def threads(port: int, key: str) -> None:
    a, b = (redis.Redis("127.0.0.1", port).lock(key, timeout=LEASE) for _ in range(2))
    a.acquire()
    time.sleep(1.5 * LEASE)
    print("threads: A has not released, and B's acquire returns", b.acquire(blocking=False))


async def tasks(port: int, key: str) -> None:
    async with redis.asyncio.Redis(host="127.0.0.1", port=port) as client:
        a, b = (client.lock(key, timeout=LEASE) for _ in range(2))
        await a.acquire()
        await asyncio.sleep(1.5 * LEASE)
        print("asyncio: A has not released, and B's acquire returns", await b.acquire(blocking=False))


if __name__ == "__main__":
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("port", type=int, help="of a Redis of your own on 127.0.0.1")
    port = parser.parse_args().port
    threads(port, uuid.uuid4().hex)
    asyncio.run(tasks(port, uuid.uuid4().hex))
