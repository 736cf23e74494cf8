// Gives the lock of sound.mjs a client of node-redis, in a CommonJS adapter.
// Test it with: simrun test sound-node-redis.cjs
const { createClient } = require("redis");

exports.options = { keeps: ["KEY:{KEY}:fence"] };

/** @param {{url: string, key: string, lease: number}} env */
exports.makeLock = async (env) => {
  const { Lock } = await import("./sound.mjs");
  const lock = new Lock(connect(env.url), env.key, env.lease);
  return {
    acquire: (/** @type {number} */ timeout) => lock.acquire(timeout),
    release: () => lock.release(),
    lost: () => lock.lost(),
    fence: () => lock.fence(),
  };
};

/**
 * Gives each request a timeout. node-redis's own ends once the request is sent, and its socketTimeout also closes
 * an idle connection.
 * @param {string} url
 */
function connect(url) {
  const open = () => {
    const client = createClient({ url, socket: { connectTimeout: 2000, reconnectStrategy: () => 100 } });
    client.on("error", () => {}); // the requests report them
    client.connect().catch(() => {});
    return client;
  };
  let current = open();
  return {
    async eval(/** @type {string} */ script, /** @type {number} */ keyCount, /** @type {string[]} */ ...words) {
      if (!current.isOpen) current = open();
      const client = current;
      const timer = setTimeout(() => client.isOpen && client.destroy(), 2000); // fails all its requests
      try {
        return await client.eval(script, { keys: words.slice(0, keyCount), arguments: words.slice(keyCount) });
      } finally {
        clearTimeout(timer);
      }
    },
  };
}
exports.connect = connect;
