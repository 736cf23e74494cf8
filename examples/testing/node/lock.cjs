// Lets simrun test a lock. Edit the two numbered places. Times are in milliseconds.
const { randomUUID } = require("node:crypto");
const { Redis } = require("ioredis");

// 1. Put in the numbers of your service.
const LEASE = 30_000; // the TTL of the lock's key
const MAX_WORK = 2_000; // the longest time for which you work under the lock
// What you need: one holder through such a pause or outage, and no longer wait after a crash.
const THRESHOLDS = { pause: "5s", outage: "5s", wait: "90s" };

// "minor" accepts defects that do little harm, and "library" the known flaws of lock libraries. A failing test prints what else you can accept.
exports.options = { lease: LEASE, maxWork: MAX_WORK, thresholds: THRESHOLDS, accept: ["minor", "library"] };

/**
 * Builds one client's lock. It may be async.
 * @param {{url: string, key: string}} env
 */
exports.makeLock = (env) => {
  const client = new Redis(env.url, { socketTimeout: 2000, maxRetriesPerRequest: 0 }).on("error", () => {});
  return {
    // If your lock can notify its holder of a loss, pass work an AbortSignal.
    async run(/** @type {(stop?: AbortSignal) => Promise<void>} */ work) {
      // 2. Replace these lines with those of your handler. Throw if you do not get the lock. work() may throw too.
      const token = randomUUID();
      if (!(await client.set(env.key, token, "PX", LEASE, "NX"))) throw new Error("the lock is taken");
      try {
        await work();
      } finally {
        await client.eval("return redis.call('GET', KEYS[1]) == ARGV[1] and redis.call('DEL', KEYS[1])", 1, env.key, token);
      }
    },
  };
};
