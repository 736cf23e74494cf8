// A lock with a fixed lease, whose client has the timeout that the fix of ignores-context advises for node-redis.
import { randomUUID } from "node:crypto";
import { createClient } from "redis";

const DROP = "return redis.call('GET', KEYS[1]) == ARGV[1] and redis.call('DEL', KEYS[1]) or 0";

export const options = { maxWork: "1s", accept: ["minor"] };

/** @param {{url: string, key: string, lease: number}} env */
export function makeLock(env) {
  const open = () => {
    const client = createClient({ url: env.url }).on("error", () => {});
    client.connect().catch(() => {});
    return client;
  };
  let [current, token] = [open(), ""];
  /** @param {string[]} words */
  async function send(...words) {
    if (!current.isOpen) current = open();
    const client = current;
    const timer = setTimeout(() => client.isOpen && client.destroy(), 2000);
    try {
      return await client.sendCommand(words);
    } finally {
      clearTimeout(timer);
    }
  }
  return {
    tryAcquire: async () => (await send("SET", env.key, (token = randomUUID()), "PX", String(env.lease), "NX")) !== null,
    release: async () => Number(await send("EVAL", DROP, "1", env.key, token)) === 1,
  };
}
