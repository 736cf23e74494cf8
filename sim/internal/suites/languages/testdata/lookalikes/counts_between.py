"""Keeps one token. Its release has a further command between the comparison and the DEL."""

import uuid

import redis
from redis.backoff import NoBackoff
from redis.retry import Retry

options = {"lease": "30s", "max_work": "5s", "accept": ["minor"]}


def make_lock(env):
    client = redis.Redis(host=env.host, port=env.port, socket_timeout=2, retry=Retry(NoBackoff(), 0))
    me = uuid.uuid4().hex.encode()

    def try_acquire():
        return bool(client.set(env.key, me, nx=True, ex=30)) or client.get(env.key) == me

    def release():
        if client.get(env.key) != me:
            return False
        client.decr(env.key + ":visits")
        return client.delete(env.key) == 1

    return {"try_acquire": try_acquire, "release": release}
