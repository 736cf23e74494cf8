"""A lock under test in Python: redis-py's own Lock.

To test your lock, change start, acquire and release. For a lock that renews, also change work and add
check to `does`: both return {"lost": "lease lost"} as soon as the lock knows of a loss.
See docs/worker-protocol.md.
"""
import json
import sys
import time

import redis
from redis.backoff import NoBackoff
from redis.exceptions import ConnectionError, LockError, RedisError, TimeoutError
from redis.retry import Retry

lock = None


def start(ask):
    global lock
    if ask["version"] != 1:
        return {"error": "version 1 only"}
    host, port = ask["redis"].rsplit(":", 1)
    timeout = max(5 / ask["scale"], 0.05)
    client = redis.Redis(host, int(port), password=ask["password"] or None, socket_timeout=timeout,
                         socket_connect_timeout=timeout, retry=Retry(NoBackoff(), 1))
    lock = client.lock(ask["key"], timeout=ask["lease_ms"] / 1000, sleep=max(0.1 / ask["scale"], 0.002))


def acquire(ask):
    if not lock.acquire(blocking_timeout=ask.get("wait_ms", 0) / 1000):
        return {"error": "not acquired"}


def work(ask):
    left = ask.get("ms", 0) / 1000
    while left > 0:  # in slices, so that time in which the process is stopped does not count
        begun = time.monotonic()
        time.sleep(min(left, 0.005))
        left -= min(time.monotonic() - begun, 0.01)


def release(ask):
    lock.release()


does = {"start": start, "acquire": acquire, "work": work, "release": release}

for line in sys.stdin:
    ask = json.loads(line)
    try:  # check, send and stop need nothing: this lock does not report that it is lost
        answer = does.get(ask["do"], lambda ask: None)(ask) or {}
    except RedisError as err:
        print(repr(err), file=sys.stderr)
        unreachable = isinstance(err, (ConnectionError, TimeoutError))
        answer = {"error": "not held" if isinstance(err, LockError) else "network" if unreachable else f"other error: {err}"}
    print(json.dumps({"id": ask["id"], "ok": not answer, **answer}), flush=True)
    if ask["do"] == "stop":
        break
