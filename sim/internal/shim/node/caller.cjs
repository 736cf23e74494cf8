// Calls the methods of one lock, as the application would.
"use strict";
const { AsyncLocalStorage } = require("node:async_hooks");
const { Timer } = require("./clock.cjs");
const frames = require("./frames.cjs");
const { describe } = require("./guards.cjs");
const { state, misused } = require("./process.cjs");

/** @typedef {import("./process.cjs").Message} Message */

/** The adapter's names, by those of the protocol. */
const METHODS = { acquire: "acquire", try: "tryAcquire", release: "release", run: "run", extend: "extend", held: "held", lost: "lost", fence: "fence", close: "close" };
/** @type {unknown[]} yes and no, also as a script and SET NX give them */
const ANSWERS = [true, false, 1, 0, "OK", null, undefined];
const CLOCK_POLLS = 100; // for each lease, if lost() depends on the time

/**
 * Reports whether an error is about a connection. All that a client throws is, except Redis's replies.
 * @param {any} error
 * @returns {boolean}
 */
function isNetworkError(error, depth = 0) {
  if (!(error instanceof Error) || depth > 8) return false;
  const isReply = /Reply|SimpleError|BlobError/.test(error.constructor.name);
  const thrower = frames.framesOf(error)[0]?.file ?? "";
  return (!isReply && frames.CLIENT.test(thrower)) || "syscall" in error || isNetworkError(error.cause, depth + 1);
}

/**
 * Reports whether an error is a failed assertion, or was caused by one.
 * @param {any} error
 * @returns {boolean}
 */
const isAssertion = (error, depth = 0) => Boolean(error) && depth <= 8 && (error.name === "AssertionError" || isAssertion(error.cause, depth + 1));

/** @param {unknown} error */
const failure = (error) => ({ error: describe(error), network: isNetworkError(error), assertion: isAssertion(error), stack: frames.thrownAt(error) });

/**
 * Reports whether a result is false, or the 0 of a script.
 * @param {unknown} result
 */
const isRefusal = (result) => result === false || result === 0;

/** @param {Message} settings */
function envOf({ host, ports, replica, sentinel, db, key, owner, lease, renew, quorum }) {
  const env = { host, port: ports[0], replicaPort: replica, sentinelPort: sentinel, db, url: `redis://${host}:${ports[0]}/${db}`, key, owner, lease: Math.round(lease), renew: Math.round(renew) };
  const get = () => (quorum ? [...ports] : misused("env.ports is for a lock that needs a majority of servers; export options = { quorum: true }"));
  return Object.defineProperty(env, "ports", { get });
}

class Caller {
  #process = state.current;
  /** @type {Record<string, Function>} */ #methods = {};
  /** @type {Map<number, AbortController>} of the running acquire */ #aborts = new Map();
  /** @type {((release: number, error?: Error) => Promise<unknown>)[]} each ends a callback, and the latest is last */ #exits = [];
  /** @type {InstanceType<typeof Timer> | undefined} */ #poll;
  #depth = 0; // how often it holds the lock
  #told = false; // it has been told of the loss of this hold
  #lease = 0;
  #acquiredBy = 0; // the call
  #asHolder = AsyncLocalStorage.snapshot(); // runs code in the context of the work
  #callerOfWork = () => "";

  /** @param {number} lock */
  constructor(lock) {
    this.lock = lock;
  }

  /**
   * Builds the lock.
   * @param {Function} makeLock
   * @param {Message} settings
   */
  async make(makeLock, settings) {
    const lock = await makeLock(envOf(settings));
    for (const [name, own] of Object.entries(METHODS)) if (typeof lock?.[own] === "function") this.#methods[name] = lock[own].bind(lock);
    const { acquire, run, release, try: once } = this.#methods;
    if (run && (acquire || once)) misused("makeLock returned run beside acquire or tryAcquire; test each on its own");
    if (!run && !acquire && !once) misused("makeLock must return acquire and release, or run");
    if (!run && !release) misused("makeLock returned no release");
    const stray = lock.constructor === Object && Object.keys(lock).find((name) => !Object.values(METHODS).includes(name) && typeof lock[name] === "function");
    if (stray) misused(`makeLock returned ${stray}, which is not one of the functions ${Object.values(METHODS).join(", ")}`);
    this.#lease = settings.lease;
    const takesSignal = run ? run.length > 2 : Number(acquire?.length) > 1;
    return { methods: Object.keys(this.#methods), cancels: takesSignal };
  }

  /**
   * @param {Message} call
   * @returns {Promise<Message>} the fields of the answer
   */
  async perform({ method, call, time, error, cancelled }) {
    switch (method) {
      case "acquire":
      case "try":
        return this.#acquire(method, call, Math.ceil(time));
      case "release":
        this.#depth = Math.max(this.#depth - 1, 0);
        if (this.#methods.run) this.#locateAsAcquire(call);
        if (cancelled) this.#request?.abort();
        if (error) return { caller: this.#callerOfWork(), ...(await this.#exits.pop()?.(call, new Error(error)).then(() => ({}), failure)) };
        return { no: isRefusal(await (this.#methods.run ? (this.#exits.pop()?.(call) ?? false) : this.#methods.release?.())) };
      case "extend":
        return { no: isRefusal(await this.#methods.extend?.(Math.round(time))) };
      case "held":
        return { no: !this.#boolean("held", await this.#methods.held?.()) };
      default:
        await this.#methods.close?.();
        return {};
    }
  }

  /**
   * A lock that wraps the work releases within its acquire, so that is where the release waits.
   * @param {number} call
   */
  #locateAsAcquire(call) {
    const [{ waits }, acquire] = [this.#process, this.#acquiredBy];
    waits.set(acquire, () => "").set(call, () => waits.get(acquire)?.() ?? "");
  }

  /** @param {number} call */
  cancel(call) {
    this.#aborts.get(call)?.abort();
  }

  /**
   * @param {string} method
   * @param {unknown} result
   */
  #boolean(method, result) {
    if (!ANSWERS.includes(result) || (method === "held" && result === undefined)) misused(`${method} returned ${typeof result}; return true or false`);
    return Boolean(result);
  }

  /**
   * @param {string} method
   * @param {number} call
   * @param {number} timeout
   */
  async #acquire(method, call, timeout) {
    const controller = new AbortController();
    this.#aborts.set(call, controller);
    const { run, acquire, try: once, fence } = this.#methods;
    try {
      if (run) {
        if (!(await this.#enter(run, timeout, controller.signal))) return { no: true };
      } else {
        const answer = await (method === "try" ? once?.() : acquire?.(timeout, controller.signal));
        if (!this.#boolean(method === "try" ? "tryAcquire" : "acquire", answer)) return { no: true, null: (answer ?? null) === null };
      }
    } finally {
      this.#aborts.delete(call);
    }
    const token = Number(fence ? await fence() : 0);
    if (!Number.isSafeInteger(token)) misused("fence must return an integer");
    this.#depth++;
    this.#acquiredBy = call;
    this.#request = controller;
    this.#told = false;
    return { fence: token, caller: this.#callerOfWork() };
  }

  /**
   * Starts a lock that runs a callback, and reports whether the callback began.
   * @param {Function} run
   * @param {number} timeout
   * @param {AbortSignal} signal
   * @returns {Promise<boolean>}
   */
  #enter(run, timeout, signal) {
    return new Promise((entered, failed) => {
      /** @param {unknown} [stop] the lock may pass a signal that stops the work */
      const work = (stop) =>
        new Promise((leave, raise) => {
          if (endedBy) {
            this.#process.emit({ do: "again", call: endedBy, stack: frames.here() });
            return leave(undefined);
          }
          [this.#asHolder, this.#callerOfWork] = [AsyncLocalStorage.snapshot(), frames.capture()];
          let working = true;
          const stops = () => working && stop instanceof AbortSignal && stop.aborted;
          this.#stops.add(stops);
          this.#exits.push((release, error) => {
            working = false;
            this.#stops.delete(stops);
            endedBy = release;
            (error ? raise : leave)(error);
            return over;
          });
          entered(true);
        });
      let endedBy = 0; // the release that has ended the work
      const over = (async () => void (await run(work, timeout, signal)))(); // if it ends first, the work goes on, as a promise does
      over.then(() => entered(false), failed);
    });
  }

  /** @type {AbortController | undefined} cancels the request that holds the lock */
  #request;

  /** @type {Set<() => boolean>} each reports whether a callback must stop */
  #stops = new Set();

  /** Tells the holder of a loss. It is called whenever the answer of lost() may have changed. */
  observeLoss() {
    const p = this.#process;
    this.#poll?.close();
    if (!this.#depth || this.#told) return;
    const [readings, outputs] = [p.readings, p.out.length];
    let lost;
    try {
      lost = [...this.#stops].some((stops) => stops()) || this.#asHolder(() => this.#methods.lost?.());
    } catch (error) {
      p.finish("unknown", `lost() threw ${describe(error)}`, frames.thrownAt(error));
    }
    if (lost instanceof Promise || p.out.length > outputs) p.finish("unknown", "lost must answer at once, without Redis; name a method that asks Redis held");
    if (lost) {
      this.#told = true;
      p.emit({ do: "lost", id: this.lock });
    } else if (p.readings > readings) {
      this.#poll = new Timer(() => {}, this.#lease / CLOCK_POLLS);
    }
  }
}

module.exports = { Caller, failure };
