// ioredis keeps an acquire that has timed out, and sends it once it has reconnected. Nobody releases that key.
// That needs a fault, so it is a minor defect.
const { randomUUID } = require("node:crypto");
const { Redis } = require("../../../../../examples/testing/node/node_modules/ioredis");

exports.options = { lease: "10s", maxWork: "2s", accept: ["minor"] };

exports.makeLock = (env) => {
  const client = new Redis(env.url, { commandTimeout: 2000, socketTimeout: 4000 }).on("error", () => {});
  let token;
  return {
    tryAcquire: async () => (await client.set(env.key, (token = randomUUID()), "PX", 10_000, "NX")) === "OK",
    release: () => client.eval("return redis.call('GET', KEYS[1]) == ARGV[1] and redis.call('DEL', KEYS[1]) or 0", 1, env.key, token),
  };
};
