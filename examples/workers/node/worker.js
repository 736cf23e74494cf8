// A lock under test in Node: redlock's using(), which extends its lock.
// To test your lock, change start, acquire, check and release. See docs/worker-protocol.md.
const { Redis } = require("ioredis");
const { default: Redlock, ResourceLockedError } = require("redlock");

let cfg, redlock, held; // held: the section in using() that holds the lock

function start(ask) {
  if (ask.version !== 1) return { error: "version 1 only" };
  cfg = ask;
  const timeout = Math.max(5000 / cfg.scale, 50);
  const [, host, port] = cfg.redis.match(/^(.*):(\d+)$/);
  const client = new Redis({
    host, port: Number(port), password: cfg.password || undefined,
    connectTimeout: timeout, commandTimeout: timeout, maxRetriesPerRequest: 1, retryStrategy: () => 10,
  });
  client.on("error", (err) => console.error(err.message));
  // The library's own pauses, in the run's time.
  redlock = new Redlock([client], {
    retryDelay: Math.max(200 / cfg.scale, 2), retryJitter: 100 / cfg.scale,
    automaticExtensionThreshold: cfg.lease_ms - cfg.renew_ms,
  });
}

// reason finds the protocol's word for an error: locked if Redis has another's key, or none.
async function reason(err, locked) {
  console.error(err);
  const last = await err.attempts?.at(-1);
  const [why] = last?.votesAgainst.values() ?? [];
  if (why instanceof ResourceLockedError) return locked;
  return why && why.name !== "ReplyError" ? "network" : `other error: ${why ?? err}`;
}

// acquire resolves once the section in using() has begun, or cannot begin.
function acquire(ask) {
  const retryCount = Math.floor(ask.wait_ms / redlock.settings.retryDelay) || 0;
  return new Promise((answer) => {
    const over = redlock.using([cfg.key], cfg.lease_ms, { retryCount }, (signal) =>
      new Promise((leave) => {
        held = { signal, leave };
        answer({});
      }));
    over.then(() => held.released({}), async (err) =>
      held ? held.released({ error: await reason(err, "not held") }) : answer({ error: await reason(err, "not acquired") }));
  });
}

async function release() {
  if (!held) return { error: "not held" };
  const answer = await new Promise((released) => {
    held.released = released;
    held.leave();
  });
  held = undefined;
  return answer;
}

const check = () => (held?.signal.aborted ? { lost: "lease lost" } : {});

// work spends the time in slices, so that time in which the process is stopped does not count.
async function work(ask) {
  for (let left = ask.ms ?? 0; left > 0;) {
    if (!ask.anyway && check().lost) break;
    const begun = performance.now();
    await new Promise((next) => setTimeout(next, Math.min(left, 5)));
    left -= Math.min(performance.now() - begun, 10);
  }
  return ask.anyway ? {} : check();
}

const does = { start, acquire, work, check, send: () => {}, release, stop: () => {} };

(async () => {
  for await (const line of require("node:readline").createInterface({ input: process.stdin })) {
    const ask = JSON.parse(line);
    const answer = (await does[ask.do](ask)) ?? {};
    process.stdout.write(JSON.stringify({ id: ask.id, ok: !answer.error && !answer.lost, ...answer }) + "\n");
    if (ask.do === "stop") break;
  }
  process.exit(0);
})();
