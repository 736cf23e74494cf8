// A sound lock in a service that exits if it cannot connect at its start.
const { Redis } = require("ioredis");
const redis = new Redis({ connectTimeout: 1000, socketTimeout: 2000, maxRetriesPerRequest: 0 });
let started = false;
redis.on("ready", () => (started = true)).on("error", () => started || process.exit(1));
exports.options = { lease: 10_000, maxWork: "200ms", accept: ["minor"] };
exports.makeLock = (env) => ({
  async run(work) {
    const token = crypto.randomUUID();
    if (!(await redis.set(env.key, token, "PX", 10_000, "NX"))) throw new Error("busy");
    try {
      await work();
    } finally {
      await redis.eval("return redis.call('GET', KEYS[1]) == ARGV[1] and redis.call('DEL', KEYS[1])", 1, env.key, token);
    }
  },
});
