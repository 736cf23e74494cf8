"""python-redis-lock with automatic renewal, judged as -strategy watchdog. See docs/worker-protocol.md."""
import json
import sys
import time

import redis
import redis_lock

cfg = client = lock = None


def start(ask):
    global cfg, client
    if ask["version"] != 1:
        return {"error": "version 1 only"}
    if ask["lease_ms"] % 1000:
        return {"error": "this lock counts whole seconds: choose a -scale that divides the lease"}
    host, port = ask["redis"].rsplit(":", 1)
    # The socket must outwait a BLPOP of one second.
    client = redis.Redis(host, int(port), password=ask["password"] or None, socket_timeout=1.1 + 5 / ask["scale"])
    cfg = ask
    return {"lock": {"keys": ["lock:" + ask["key"]]}}


def acquire(ask):
    global lock
    # A Lock whose renewal has failed once takes the key and then raises AlreadyStarted, so it is not reused.
    lock = redis_lock.Lock(client, cfg["key"], expire=cfg["lease_ms"] // 1000, auto_renewal=True)
    end = time.monotonic() + ask.get("wait_ms", 0) / 1000
    while not lock.acquire(timeout=1):
        if time.monotonic() >= end:
            return {"error": "not acquired"}


def work(ask):
    left = ask.get("ms", 0) / 1000
    while left > 0:  # in slices, so that a pause does not count
        begun = time.monotonic()
        time.sleep(min(left, 0.005))
        left -= min(time.monotonic() - begun, 0.01)


does = {"start": start, "acquire": acquire, "work": work, "release": lambda ask: lock.release()}

for line in sys.stdin:
    ask = json.loads(line)
    try:  # check, send and stop need nothing: this lock does not report a loss
        answer = does.get(ask["do"], lambda ask: None)(ask) or {}
    except redis_lock.NotAcquired:
        answer = {"error": "not held"}
    except (redis.RedisError, RuntimeError) as err:
        print(repr(err), file=sys.stderr)
        answer = {"error": "network" if isinstance(err, (redis.ConnectionError, redis.TimeoutError)) else f"other error: {err}"}
    print(json.dumps({"id": ask["id"], "ok": "error" not in answer, **answer}), flush=True)
    if ask["do"] == "stop":
        break
