"""A handler with a lock and a habit. The test replaces the two names."""

import logging
import threading
import time
import uuid
from collections.abc import Callable, Iterator
from contextlib import contextmanager, suppress
from typing import Any

import redis

LOCK = "plain"
HABIT = "none"
LEASE = 30
RELEASE = "return redis.call('GET', KEYS[1]) == ARGV[1] and redis.call('DEL', KEYS[1])"

options: dict[str, Any] = {"lease": LEASE, "max_work": 2, "accept": ["minor"]}

Step = Callable[[], object]


def habits(client: redis.Redis, key: str) -> dict[str, dict[str, Step]]:
    """Returns the steps of each habit, by their place in the handler."""

    def count_request() -> None:
        both = client.pipeline()
        both.incr("rate:user")
        both.expire("rate:user", 60)
        both.execute()

    def log_time() -> None:
        logging.getLogger("jobs").debug("%s at %f", key, time.time())

    return {
        "none": {},
        "prefix": {},
        "cache-before": {"before": lambda: client.get("cache:price")},
        "rate-limit": {"before": count_request},
        "cache-inside": {"inside": lambda: client.get("cache:price")},
        "status": {
            "inside": lambda: client.set("job:status", "running", ex=3600),
            "done": lambda: client.delete("job:status"),
        },
        "progress": {"during": lambda: client.set("job:progress", "running", ex=5)},
        "counter": {"after": lambda: client.incr("stats:jobs")},
        "heartbeat": {"always": lambda: client.set("workers:alive", 1, ex=60)},
        "log-time": {"before": log_time, "inside": log_time},
        "log-ttl": {"done": lambda: client.pttl(key)},
    }


def repeat(step: Step | None, seconds: float) -> Step:
    """Repeats a step in a thread, and returns the function that stops it."""
    stopped = threading.Event()

    def loop(step: Step) -> None:
        while not stopped.wait(seconds):
            with suppress(redis.RedisError):
                step()

    if step:
        threading.Thread(target=loop, args=[step], daemon=True).start()
    return stopped.set


@contextmanager
def plain(client: redis.Redis, key: str) -> Iterator[None]:
    token = uuid.uuid4().hex
    if not client.set(key, token, nx=True, ex=LEASE):
        raise TimeoutError("the lock is taken")
    try:
        yield
    finally:
        client.eval(RELEASE, 1, key, token)


def make_lock(env: Any) -> dict[str, Any]:
    client = redis.Redis(host=env.host, port=env.port, db=env.db)
    key = "app:" + env.key if HABIT == "prefix" else env.key
    habit = habits(client, key)[HABIT]
    repeat(habit.get("always"), 7)

    def step(place: str) -> None:
        if place in habit:
            habit[place]()

    def run(work: Step, timeout: float) -> None:
        step("before")
        with plain(client, key) if LOCK == "plain" else client.lock(key, timeout=LEASE, blocking_timeout=timeout):
            step("inside")
            stop = repeat(habit.get("during"), 2)
            try:
                work()
            finally:
                stop()
            step("done")
        with suppress(redis.RedisError):
            step("after")

    return {"run": run}
