// Shows that a lost key ends the process of a redis-semaphore holder. It needs no simrun.
import { randomUUID } from "node:crypto";
import { setTimeout as sleep } from "node:timers/promises";
import { Redis } from "ioredis";
import { Mutex } from "redis-semaphore";

const port = Number(process.argv[2]);
if (!port) throw new Error("usage: node confirm-redis-semaphore.mjs PORT, the port of a Redis of your own on 127.0.0.1");
const [key, lockTimeout] = [randomUUID(), 2000];

const client = new Redis(port, "127.0.0.1");
const mutex = new Mutex(client, key, { lockTimeout });
await mutex.acquire();
try {
  await client.del(`mutex:${key}`); // as a restart or an eviction would
  await sleep(2 * lockTimeout);
} finally {
  console.log("The process has survived.");
  await mutex.release();
  client.disconnect();
}
