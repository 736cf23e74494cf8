// A lock without an expiry, which quotes its secrets when it is taken.
const { Redis } = require("ioredis");

/** @param {{ host: string, port: number, key: string }} env */
exports.makeLock = (env) => {
  const client = new Redis(env.port, env.host);
  async function tryAcquire() {
    const [login, settings, token] = ["sentin" + "auth", { password: "in" + "source" }, "plaintoken"];
    await client.auth(login);
    if (await client.set(env.key, token, "NX")) return true;
    const error = new Error(`${env.key} ${login} ${process.env.DB_PASSWORD} secret=` + "tiny redis://:in" + "url@cache");
    if (process.env.FAILURE !== "crash") throw error;
    console.error(error, settings);
    return new Promise(() => setTimeout(() => { throw error; }));
  }
  return { tryAcquire, release: () => client.del(env.key) };
};
