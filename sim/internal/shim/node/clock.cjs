// Virtual clocks and timers. The clocks stand still during a step.
"use strict";
const os = require("node:os");
const { AsyncResource } = require("node:async_hooks");
const timers = require("node:timers");
const promises = require("node:timers/promises");
const { promisify } = require("node:util");
const frames = require("./frames.cjs");
const { state, unsupported } = require("./process.cjs");

const MAX_READINGS = 100_000;

class Timer extends AsyncResource {
  process = state.current;
  id = ++this.process.serial;
  at = 0;
  #referenced = true;
  #cleared = false;

  /**
   * @param {() => void} run
   * @param {number} milliseconds
   */
  constructor(run, milliseconds, repeats = false) {
    super("SimulatedTimer");
    this.run = run;
    this.milliseconds = milliseconds;
    this.repeats = repeats;
    this.refresh();
  }

  fire() {
    this.process.timers.delete(this);
    try {
      this.runInAsyncScope(this.run, this);
    } finally {
      if (this.repeats) this.refresh();
    }
  }

  /** Restarts the timer, even if it has fired. A cleared timer stays cleared. */
  refresh() {
    if (this.#cleared) return this;
    this.process.timers.delete(this);
    this.at = this.process.now + this.milliseconds * 1e6;
    this.process.timers.add(this);
    return this;
  }

  close() {
    this.#cleared = true;
    this.process.timers.delete(this);
    return this;
  }

  ref() {
    this.#referenced = true;
    return this;
  }

  unref() {
    this.#referenced = false;
    return this;
  }

  hasRef() {
    return this.#referenced;
  }

  [Symbol.toPrimitive]() {
    this.process.numbered.set(this.id, this);
    return this.id;
  }

  [Symbol.dispose]() {
    this.close();
  }
}

/** Returns the timer that fires next. Of two that fire together, the older one is first. */
function nextTimer() {
  /** @type {Timer | undefined} */
  let next;
  for (const timer of state.current.timers) if (!next || timer.at < next.at) next = timer;
  return next;
}

/**
 * Converts a delay as Node does.
 * @param {unknown} milliseconds
 */
function delay(milliseconds) {
  const wanted = Number(milliseconds);
  return wanted >= 1 && wanted < 2 ** 31 ? Math.trunc(wanted) : 1;
}

/**
 * Starts a timer of the lock. A call that hangs is reported where it last began to wait.
 * @param {() => void} run
 * @param {number} milliseconds
 */
function start(run, milliseconds, repeats = false) {
  const call = state.call.getStore() ?? 0;
  if (state.current.waits.has(call) && !state.current.sending) { // a command's timeout waits where the command does
    const [earlier, latest] = [state.current.waits.get(call), frames.capture()];
    const known = earlier?.() ?? "";
    state.current.waits.set(call, () => latest() || known);
  }
  return new Timer(run, milliseconds, repeats);
}

/** @param {unknown} timer a Timer, or its number */
function clear(timer) {
  if (timer instanceof Timer) timer.close();
  else state.current.numbered.get(Number(timer))?.close();
}

/**
 * @param {number} milliseconds
 * @param {unknown} [value]
 * @param {{signal?: AbortSignal}} [options]
 */
function sleep(milliseconds, value, { signal } = {}) {
  let abort = () => {};
  const slept = new Promise((resolve, reject) => {
    abort = () => {
      timer.close();
      reject(Object.assign(new Error("The operation was aborted", { cause: signal?.reason }), { name: "AbortError", code: "ABORT_ERR" }));
    };
    const timer = start(() => resolve(value), milliseconds);
    if (signal?.aborted) abort();
    else signal?.addEventListener("abort", abort, { once: true });
  });
  return signal ? slept.finally(() => signal.removeEventListener("abort", abort)) : slept;
}

/** @typedef {(...args: unknown[]) => void} Callback */
/** @typedef {{signal?: AbortSignal}} Options */

const promised = {
  setTimeout: (/** @type {number} */ ms, /** @type {unknown} */ value, /** @type {Options} */ options) => sleep(delay(ms), value, options),
  setImmediate: (/** @type {unknown} */ value, /** @type {Options} */ options) => sleep(0, value, options),
  async *setInterval(/** @type {number} */ ms, /** @type {unknown} */ value, /** @type {Options} */ options) {
    const period = delay(ms) * 1e6;
    for (let due = state.current.now + period; ; due += period) yield await sleep(Math.max(due - state.current.now, 0) / 1e6, value, options);
  },
};

/**
 * Returns a timer's function. It passes on `this`, which is the timer.
 * @param {Callback} f
 * @param {unknown[]} args
 */
function bound(f, args) {
  return /** @this {Timer} */ function () {
    f.apply(this, args);
  };
}

const callbacks = {
  setTimeout: (/** @type {Callback} */ f, /** @type {number} */ ms, /** @type {unknown[]} */ ...args) => start(bound(f, args), delay(ms)),
  setInterval: (/** @type {Callback} */ f, /** @type {number} */ ms, /** @type {unknown[]} */ ...args) => start(bound(f, args), delay(ms), true),
  setImmediate: (/** @type {Callback} */ f, /** @type {unknown[]} */ ...args) => new Timer(bound(f, args), 0),
  clearTimeout: clear,
  clearInterval: clear,
  clearImmediate: clear,
};

/** Reads the monotonic clock, in nanoseconds. */
function uptime() {
  if (++state.current.readings > MAX_READINGS) unsupported("a loop that waits for the clock without sleeping");
  return state.current.machine.uptime + state.current.now;
}

function wallClock() {
  const p = state.current;
  uptime();
  // A client reads it for its own purposes, and then has frames of the lock only further out.
  if (p.skewed && !p.readWall) p.readWall = frames.isOwn(frames.framesOf(new Error()).find((f) => !f.file.startsWith("simrun:"))?.file ?? "");
  return Math.floor(p.wall / 1000);
}

function install() {
  Object.assign(callbacks.setTimeout, { [promisify.custom]: promised.setTimeout });
  Object.assign(callbacks.setImmediate, { [promisify.custom]: promised.setImmediate });
  Object.assign(globalThis, callbacks);
  Object.assign(timers, callbacks);
  Object.assign(promises, promised);
  Object.assign(promises.scheduler, {
    wait: (/** @type {number} */ ms, /** @type {Options} */ options) => sleep(delay(ms), undefined, options),
    yield: () => sleep(0),
  });
  AbortSignal.timeout = (ms) => {
    const controller = new AbortController();
    new Timer(() => controller.abort(new DOMException("The operation was aborted due to timeout", "TimeoutError")), delay(ms));
    return controller.signal;
  };

  Date.now = wallClock;
  globalThis.Date = new Proxy(Date, {
    construct: (real, args, target) => Reflect.construct(real, args.length ? args : [wallClock()], target),
    apply: (real) => new real(wallClock()).toString(),
  });
  performance.now = () => uptime() / 1e6;
  Object.defineProperty(performance, "timeOrigin", { get: () => state.current.wall / 1000 - uptime() / 1e6 });
  process.uptime = os.uptime = () => uptime() / 1e9;
  /** @returns {[number, number]} */
  const hrtime = ([seconds, nanoseconds] = [0, 0]) => {
    const elapsed = uptime() - (seconds ?? 0) * 1e9 - (nanoseconds ?? 0);
    return [Math.floor(elapsed / 1e9), elapsed % 1e9];
  };
  process.hrtime = Object.assign(hrtime, { bigint: () => BigInt(uptime()) });
}

module.exports = { Timer, nextTimer, delay, install };
