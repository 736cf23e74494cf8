// npm's redis-lock, judged as -strategy token. See docs/worker-protocol.md.
const { setTimeout: sleep } = require("node:timers/promises");
const { createClient, ErrorReply } = require("@redis/client");

let cfg, lock, unlock;

async function start(ask) {
  if (ask.version !== 1) return { error: "version 1 only" };
  cfg = ask;
  const client = createClient({ url: `redis://${cfg.redis}`, password: cfg.password, socket: { reconnectStrategy: 10 } });
  await client.on("error", console.error).connect();
  lock = require("redis-lock")(client, Math.max(50 / cfg.scale, 5));
  return { lock: { keys: [`lock.${cfg.key}`] } };
}

// The library cannot stop waiting, so a lock that comes too late is released at once.
async function acquire(ask) {
  const attempt = lock(cfg.key, cfg.lease_ms);
  unlock = await Promise.race([attempt, sleep(ask.wait_ms ?? 0)]);
  if (unlock) return;
  attempt.then((late) => late()).catch(console.error);
  return { error: "not acquired" };
}

async function release() {
  const removed = unlock?.();
  unlock = undefined;
  if (!(await removed)) return { error: "not held" };
}

async function work(ask) {
  for (let left = ask.ms ?? 0; left > 0;) { // in slices, so that a pause does not count
    const begun = performance.now();
    await sleep(Math.min(left, 5));
    left -= Math.min(performance.now() - begun, 10);
  }
}

function failure(err) {
  console.error(err);
  return { error: err instanceof ErrorReply ? `other error: ${err.message}` : "network" };
}

const does = { start, acquire, work, release }; // this lock does not report a loss

(async () => {
  for await (const line of require("node:readline").createInterface({ input: process.stdin })) {
    const ask = JSON.parse(line);
    const answer = await does[ask.do]?.(ask).catch(failure);
    console.log(JSON.stringify({ id: ask.id, ok: !answer?.error, ...answer }));
    if (ask.do === "stop") break;
  }
  process.exit(0);
})();
