// A set admits two jobs, and nothing renews them. A timer of the service frees the slots that are overdue.
const { randomUUID } = require("node:crypto");
const { Redis } = require("ioredis");

const ADMIT = "if redis.call('ZCARD', KEYS[1]) < 2 then return redis.call('ZADD', KEYS[1], redis.call('TIME')[1] + 30, ARGV[1]) end return 0";
const SWEEP = "return redis.call('ZREMRANGEBYSCORE', KEYS[1], 0, redis.call('TIME')[1])";

exports.options = { lease: 30_000, maxWork: 2_000, permits: 2 };

exports.makeLock = (env) => {
  const client = new Redis(env.url).on("error", () => {});
  setInterval(() => client.eval(SWEEP, 1, env.key).catch(() => {}), 5_000).unref();
  return {
    async run(work) {
      const id = randomUUID();
      if (!(await client.eval(ADMIT, 1, env.key, id))) throw new Error("no slot is free");
      try {
        await work();
      } finally {
        await client.zrem(env.key, id);
      }
    },
  };
};
