"""Its release keeps the key for 8 s on purpose."""

import uuid

import redis

options = {"lease": 30, "max_work": 10, "accept": ["minor"]}


def make_lock(env):
    r = redis.Redis(host=env.host, port=env.port)

    def run(work, timeout):
        token = uuid.uuid4().hex
        if not r.set(env.key, token, nx=True, ex=30):
            raise TimeoutError("the lock is taken")
        try:
            work()
        finally:
            r.eval("return redis.call('GET', KEYS[1]) == ARGV[1] and redis.call('EXPIRE', KEYS[1], 8)", 1, env.key, token)

    return {"run": run}
