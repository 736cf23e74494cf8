// A handler with a lock and a habit. The test replaces the two names.
import { randomUUID } from "node:crypto";
import { debuglog } from "node:util";
import { Redis } from "ioredis";
import Redlock from "redlock";

/** @type {string} */ const LOCK = "plain";
/** @type {string} */ const HABIT = "none";
const LEASE = 30_000;
const RELEASE = "return redis.call('GET', KEYS[1]) == ARGV[1] and redis.call('DEL', KEYS[1])";

export const options = { lease: LEASE, maxWork: 2_000, accept: ["minor"] };

/** @typedef {() => Promise<unknown>} Step */
/** @typedef {(stop?: AbortSignal) => Promise<void>} Work */

/**
 * Returns the steps of each habit, by their place in the handler.
 * @param {Redis} client
 * @param {string} key
 * @returns {Record<string, Record<string, Step | undefined>>}
 */
function habits(client, key) {
  const logTime = async () => debuglog("jobs")(`${key} at ${new Date().toISOString()}`);
  return {
    none: {},
    prefix: {},
    "cache-before": { before: () => client.get("cache:price") },
    "rate-limit": { before: () => client.multi().incr("rate:user").expire("rate:user", 60).exec() },
    "cache-inside": { inside: () => client.get("cache:price") },
    status: { inside: () => client.set("job:status", "running", "EX", 3600), done: () => client.del("job:status") },
    progress: { during: () => client.set("job:progress", "running", "EX", 5) },
    counter: { after: () => client.incr("stats:jobs") },
    heartbeat: { always: () => client.set("workers:alive", 1, "EX", 60) },
    "log-time": { before: logTime, inside: logTime },
    "log-ttl": { done: () => client.pttl(key) },
  };
}

/**
 * @param {Step | undefined} step
 * @param {number} every
 */
function repeat(step, every) {
  return step && setInterval(() => step().catch(() => {}), every);
}

/**
 * @param {Redis} client
 * @param {string} key
 * @param {Work} work
 */
async function plain(client, key, work) {
  const token = randomUUID();
  if (!(await client.set(key, token, "PX", LEASE, "NX"))) throw new Error("the lock is taken");
  try {
    await work();
  } finally {
    await client.eval(RELEASE, 1, key, token);
  }
}

/** @param {{url: string, key: string}} env */
export function makeLock(env) {
  const keyPrefix = HABIT === "prefix" ? "app:" : "";
  const client = new Redis(env.url, { keyPrefix, socketTimeout: 2000, maxRetriesPerRequest: 0 }).on("error", () => {});
  const redlock = new Redlock([client]);
  const habit = habits(client, env.key)[HABIT];
  repeat(habit.always, 7000);
  return {
    async run(/** @type {Work} */ work) {
      /** @type {Work} */
      const job = async (stop) => {
        await habit.inside?.();
        const timer = repeat(habit.during, 2000);
        try {
          await work(stop);
        } finally {
          clearInterval(timer);
        }
        await habit.done?.();
      };
      await habit.before?.();
      await (LOCK === "plain" ? plain(client, env.key, job) : redlock.using([env.key], LEASE, job));
      await habit.after?.().catch(() => {});
    },
  };
}
