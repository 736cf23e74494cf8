// Takes simrun's steps, and runs each in its simulated process.
"use strict";
const background = require("./background.cjs");
const { Caller, failure } = require("./caller.cjs");
const clock = require("./clock.cjs");
const frames = require("./frames.cjs");
const globals = require("./globals.cjs");
const guards = require("./guards.cjs");
const identity = require("./identity.cjs");
const { receive, send } = require("./link.cjs");
const loader = require("./loader.cjs");
const loading = require("./loading.cjs");
const packages = require("./packages.cjs");
const { Process, state, misused } = require("./process.cjs");

/** @typedef {import("./process.cjs").Message} Message */

/**
 * @param {string} adapter
 * @param {Message} message
 * @returns {Promise<Message>} the fields of the answer
 */
async function perform(adapter, message) {
  if (message.method === "load" || message.method === "new") return loading.until(() => build(adapter, message));
  if (message.method === "packages") return { packages: packages.versions(), sources: [...packages.sources] };
  state.current.hasUsedLock = true;
  return (await state.current.callers.get(message.id)?.perform(message)) ?? {};
}

/**
 * Loads the adapter, and builds a lock if the message asks for one.
 * @param {string} adapter
 * @param {Message} message
 */
async function build(adapter, message) {
  const exports = await loader.load(adapter);
  const makeLock = exports?.makeLock ?? exports?.default?.makeLock ?? exports?.default ?? exports;
  if (typeof makeLock !== "function") misused("it does not export the function makeLock(env); simrun new lock.mjs writes an example");
  const options = exports.options ?? exports.default?.options ?? {};
  if (options.constructor !== Object) misused("options must be an object");
  if (message.method === "load") return { options };
  const caller = new Caller(message.id);
  state.current.callers.set(message.id, caller);
  return caller.make(makeLock, message.env);
}

/**
 * @param {string} adapter
 * @param {Message} message
 */
function deliver(adapter, message) {
  const p = state.current;
  const { id, call } = message;
  if (message.do === "start") {
    identity.begin(message.seed ?? 0, message.machine);
  } else if (message.do === "cancel") {
    state.call.run(call, () => p.callers.get(id)?.cancel(call));
  } else if (message.do === "call") {
    p.waits.set(call, () => "");
    const outcome = state.call.run(call, () => perform(adapter, message)).catch(failure);
    outcome.then((fields) => {
      p.waits.delete(call);
      p.emit({ do: "return", id, call, ...fields });
    });
  } else {
    p.sockets.get(id)?.receive(message);
  }
}

/** @param {() => void} callback is run as the event loop would */
function dispatch(callback) {
  // Called from an async function, the callback's promises would run before its ticks.
  process.nextTick(() => {
    try {
      if (!state.current.ended) callback();
    } catch (error) {
      guards.uncaught(error, "uncaughtException");
    }
  });
  return new Promise((done) => background.settle(() => done(undefined)));
}

async function fireTimers() {
  const p = state.current;
  for (let timer; !p.ended && (timer = clock.nextTimer()) && timer.at <= p.now; ) await dispatch(timer.fire.bind(timer));
}

/**
 * A check for a loss comes before the timers, because after a pause the holder may run first.
 * @param {Message} message
 */
const isCheck = (message) => message.method === "lost";

/**
 * Runs the current process until all of it waits. As in the event loop, timers come before sockets.
 * @param {string} adapter
 * @param {Message} step
 */
async function run(adapter, step) {
  const p = state.current;
  const [first] = step.in ?? [];
  if (first?.do === "locate") return { out: [{ do: "located", stack: p.waits.get(first.call)?.() }] };
  Object.assign(p, { now: step.now, wall: step.wall, skewed: step.skewed, readWall: false, readings: 0 });
  globals.enter();
  /** @type {Message[]} */
  const inputs = step.in ?? [];
  for (const { id, call } of inputs.filter(isCheck)) {
    p.callers.get(id)?.observeLoss();
    p.emit({ do: "return", id, call });
  }
  await fireTimers();
  for (const message of inputs.filter((input) => !isCheck(input))) {
    await dispatch(() => deliver(adapter, message));
    await fireTimers();
  }
  for (const caller of p.callers.values()) caller.observeLoss();
  globals.leave();
  return { next: Math.ceil(clock.nextTimer()?.at ?? 0), out: p.out.splice(0), readWall: p.readWall };
}

/**
 * @param {{adapter: string, offline?: boolean}} greeting
 * @param {(specifier: string, parent: string) => string} resolve import.meta.resolve
 */
async function serve({ adapter, offline = false }, resolve) {
  loading.install();
  void [process.stdout, process.stderr]; // Node makes them at their first use, and may need a real socket
  loader.install(resolve);
  // Node's own modules, such as http, keep the timers and sockets that they find when they load.
  for (const part of [frames, clock, identity, require("./network.cjs"), require("./offline.cjs"), require("./files.cjs"), require("./clients.cjs"), guards]) part.install();
  require("./children.cjs").install(offline);
  void globalThis.Response; // Node loads undici at its first use, which adds a permanent global
  background.install();
  require("node:module").syncBuiltinESMExports();
  process.argv[1] = adapter;
  globals.install();
  send("");

  /** @type {Map<number, InstanceType<typeof Process>>} */
  const processes = new Map();
  for (;;) {
    const step = receive();
    if (step.last) {
      processes.delete(step.process);
      continue;
    }
    const p = processes.get(step.process) ?? new Process();
    processes.set(step.process, (state.current = p));
    loading.step(p);
    const answer = await run(adapter, step);
    loading.step();
    send(JSON.stringify(answer));
  }
}

module.exports = { serve };
