// The state of a simulated process. All of them share one interpreter, and only one runs at a time.
// wire.go describes the messages.
"use strict";
const { AsyncLocalStorage } = require("node:async_hooks");
const frames = require("./frames.cjs");

/** @typedef {Record<string, any>} Message */
/** @typedef {{call: number, stack: string}} Origin */

class Process {
  now = 0; // nanoseconds since it began
  wall = 946_684_800_000_000; // microseconds since 1970
  skewed = false;
  readWall = false; // the lock's own code has read a skewed wall clock in this step
  readings = 0; // of the clocks, in this step
  loadedModule = false; // in this step
  loads = 0; // how many imports and calls of makeLock are running
  isOutside = false; // it stands for the shim, which runs compilers and loads shared modules
  complaint = ""; // what it last wrote to standard error
  hasUsedLock = false;
  hasLostConnection = false;
  ended = false;

  machine = { pid: 1, host: "simrun", address: "127.0.0.1", uptime: 0 }; // see machine.go
  random = [1, 2, 3, 4];
  serial = 0; // of its latest socket or timer

  /** @type {Message[]} */ out = [];
  /** @type {Set<InstanceType<typeof import("./clock.cjs").Timer>>} */ timers = new Set();
  /** @type {Map<number, InstanceType<typeof import("./clock.cjs").Timer>>} the timers whose number it has taken */ numbered = new Map();
  /** @type {Map<number, InstanceType<typeof import("./network.cjs").SimulatedSocket>>} */ sockets = new Map();
  /** @type {Map<number, InstanceType<typeof import("./caller.cjs").Caller>>} */ callers = new Map();
  /** @type {Map<string, any>} its own copy of each imported module */ modules = new Map();
  /** @type {Record<string, any>} its require.cache */ required = Object.create(null);
  /** @type {object | undefined} its require.extensions */ extensions;
  /** @type {object | undefined} its require.main */ main;
  /** @type {Promise<unknown>} ends when its latest import is linked */ linking = Promise.resolve();
  /** @type {import("./globals.cjs").Changes} to the objects that all processes reach */ changes = new Map();
  /** @type {NodeJS.ProcessEnv | undefined} */ env;
  /** @type {Map<number, string>} where each call last entered a library */ userFrames = new Map();
  /** @type {import("./clients.cjs").Issued[]} the latest commands that its clients were given */ issued = [];
  /** @type {unknown} the Redis client that has last handled a command */ activeClient;
  /** the stack of the command that a Redis client is sending right now */ sending = "";
  /** @type {Map<number, () => string>} where each call last began to wait */ waits = new Map();
  /** @type {Map<string, Function[]>} for the events of `process` */ listeners = new Map();

  /** @param {Message} message */
  emit(message) {
    if (!this.ended) this.out.push(message);
  }

  /**
   * Ends the process with a last output.
   * @param {"died" | "unknown"} kind
   * @param {string} error
   * @param {string} exit how the code has ended the process on purpose, if it has
   */
  finish(kind, error, stack = frames.here(), exit = "") {
    this.emit({ do: kind, error, stack, exit });
    this.ended = true;
  }
}

const state = {
  /** The process that runs. Between steps, it is one that never does. */
  current: new Process(),
  /** @type {AsyncLocalStorage<number>} the call into the lock that started the running code */
  call: new AsyncLocalStorage(),
};

/**
 * Ends the run as unknown, because the adapter has a mistake.
 * @param {string} problem
 * @returns {never}
 */
function misused(problem) {
  state.current.finish("unknown", problem);
  throw new Error(problem);
}

/** @param {string} what */
const unsupported = (what) => misused(`${what} is not simulated`);

/**
 * Notes an operation that fails only because of the simulation. Call the result when the lock gets the error.
 * @param {string} what
 */
function refusal(what) {
  const [p, { call, stack }] = [state.current, origin()];
  const message = { do: "refused", call: p.loads > 0 ? 0 : call, stack, error: what };
  return () => p.emit(message);
}

/**
 * Runs code that belongs to no process.
 * @template T
 * @param {() => T} f
 */
function outside(f) {
  const running = state.current;
  state.current = Object.assign(new Process(), { isOutside: true });
  try {
    return f();
  } finally {
    state.current = running;
  }
}

/**
 * A library's timer or callback has no frame of the user, so it gets the latest one of the call that started it,
 * and the library's function that was called there.
 * @returns {Origin}
 */
function origin() {
  const [call, stack, { userFrames }] = [state.call.getStore() ?? 0, frames.here(), state.current];
  const own = frames.userFrameIn(stack);
  const callsLibrary = own && !stack.startsWith(own);
  if (callsLibrary && call) userFrames.set(call, stack.slice(0, stack.indexOf(own)).match(/.*\n\t.*\n$/) + own);
  return { call, stack: own || !stack ? stack : stack + (userFrames.get(call) ?? "") };
}

module.exports = { Process, state, misused, unsupported, refusal, outside, origin };
