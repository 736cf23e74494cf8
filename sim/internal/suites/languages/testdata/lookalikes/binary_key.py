"""The key begins with bytes that are not UTF-8, as with the default serializer of Spring's RedisTemplate. The release is a plain DEL."""

import redis

options = {"lease": "30s", "max_work": "2s", "accept": ["minor"]}
KEY = b"\xac\xed\x00\x05t\x00\x06report"


def make_lock(env):
    client = redis.Redis(host=env.host, port=env.port)
    return {"try_acquire": lambda: bool(client.set(KEY, env.owner, nx=True, ex=30)), "release": lambda: client.delete(KEY) == 1}
