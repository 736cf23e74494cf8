// A lock with a fixed lease, whose client has the timeout that the fix of ignores-context advises for ioredis.
import { randomUUID } from "node:crypto";
import Redis from "ioredis";

const DROP = "return redis.call('GET', KEYS[1]) == ARGV[1] and redis.call('DEL', KEYS[1]) or 0";

export const options = { maxWork: "1s", accept: ["minor"] };

/** @param {{url: string, key: string, lease: number}} env */
export function makeLock(env) {
  const client = new Redis(env.url, { socketTimeout: 2000, maxRetriesPerRequest: 0 }).on("error", () => {});
  let token = "";
  return {
    tryAcquire: async () => (await client.set(env.key, (token = randomUUID()), "PX", env.lease, "NX")) === "OK",
    release: async () => (await client.eval(DROP, 1, env.key, token)) === 1,
  };
}
