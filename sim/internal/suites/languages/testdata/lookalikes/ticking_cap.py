"""One timer renews each hold of the process, and stops it at its sixth tick: after 15 to 18 s."""

import threading
import time
import uuid

import redis

options = {"lease": "30s", "max_hold": "18s", "accept": ["minor"]}
IF_MINE = "return redis.call('GET', KEYS[1]) == ARGV[1] and redis.call(%s)"


def make_lock(env):
    client, hold = redis.Redis(host=env.host, port=env.port), {}

    def tick():
        while True:
            time.sleep(3)
            if hold:
                hold["ticks"] += 1
                if hold["ticks"] > 5 or not client.eval(IF_MINE % "'EXPIRE', KEYS[1], 30", 1, env.key, hold["token"]):
                    hold["lost"].set()

    def try_acquire():
        token = uuid.uuid4().hex
        if client.set(env.key, token, nx=True, ex=30):
            hold.update(token=token, ticks=0, lost=threading.Event())
        return bool(hold)

    def release():
        token = hold["token"]
        hold.clear()
        return bool(client.eval(IF_MINE % "'DEL', KEYS[1]", 1, env.key, token))

    threading.Thread(target=tick, daemon=True).start()
    return {"try_acquire": try_acquire, "release": release, "lost": lambda: bool(hold) and hold["lost"].is_set()}
