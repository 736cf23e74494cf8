// Notices what would end a real process.
"use strict";
const { AsyncLocalStorage } = require("node:async_hooks");
const { stripVTControlCharacters } = require("node:util");
const { requestedAt } = require("./clients.cjs");
const frames = require("./frames.cjs");
const { state } = require("./process.cjs");

const MAX_COMPLAINT = 300;

/** The events of `process` for which each simulated process has its own listeners. */
const OWN_EVENT = /^(uncaughtException|unhandledRejection|exit|beforeExit|SIG[A-Z0-9]+)$/;

/** @type {AsyncLocalStorage<{error: unknown}>} the uncaught error whose listener has started the running code */
const handling = new AsyncLocalStorage();

/**
 * Ends the process as Node would, unless it has a listener for the error.
 * @param {unknown} error
 * @param {string[]} events
 */
function uncaught(error, ...events) {
  const p = state.current;
  const listeners = events.map((event) => p.listeners.get(event) ?? []).find((all) => all.length > 0);
  try {
    if (!listeners) throw error;
    report(error);
    for (const listener of listeners) handling.run({ error }, () => listener(error));
  } catch (last) {
    dieOf(last);
  }
}

/** @param {unknown} error */
function dieOf(error) {
  state.current.finish("died", `uncaught ${describe(error)}`, frames.thrownAt(error) || requestedAt(error));
}

/**
 * Reports an error that no caller sees, because it is only logged or passed to a listener.
 * @param {unknown} error
 */
function report(error) {
  const stack = error instanceof Error && (frames.thrownAt(error) || requestedAt(error));
  if (stack) state.current.emit({ do: "raised", error: describe(error), stack });
}

function watchConsole() {
  for (const level of /** @type {const} */ (["log", "warn", "error"])) {
    const print = console[level];
    console[level] = (...values) => {
      values.forEach(report);
      print(...values);
    };
  }
}

/** @param {unknown} error */
function describe(error) {
  if (!(error instanceof Error)) return require("node:util").inspect(error, { depth: 0 });
  const inner = error instanceof AggregateError ? error.errors[0] : undefined;
  return `${error.name === "Error" ? error.constructor.name : error.name}: ${error.message || (inner?.message ?? "")}`;
}

/**
 * @param {string} how
 * @returns {never}
 */
function exit(how) {
  const crash = handling.getStore();
  // An application that rejects its settings exits at its start. Only simrun knows whether a fault came before.
  if (!state.current.hasUsedLock) {
    const said = stripVTControlCharacters(state.current.complaint).replace(/\n\s+at .*/g, "").replace(/\s+/g, " ").trim().slice(0, MAX_COMPLAINT);
    const advice = state.current.hasLostConnection ? "; a connection had failed" : "; let the adapter give the project the settings that it needs";
    state.current.finish("unknown", `${how} before it used the lock${said && `, after it printed "${said}"`}${advice}`, frames.here(), crash ? "" : how);
  } else if (crash) {
    dieOf(crash.error); // a listener of last resort only reports the crash
  } else {
    state.current.finish("died", how, frames.here(), how);
  }
  throw new Error(how);
}

function isolateProcess() {
  process.on("uncaughtException", (error) => uncaught(error, "uncaughtException"));
  process.on("unhandledRejection", (error) => uncaught(error, "unhandledRejection", "uncaughtException"));
  process.on("SIGINT", () => {}); // simrun decides when to stop
  const target = /** @type {any} */ (process);
  for (const name of ["on", "once", "addListener", "prependListener", "off", "removeListener"]) {
    const [real, adds] = [target[name], name !== "off" && name !== "removeListener"];
    target[name] = (/** @type {string} */ event, /** @type {Function} */ listener) => {
      if (!OWN_EVENT.test(String(event))) return real.call(process, event, listener);
      const others = (state.current.listeners.get(event) ?? []).filter((known) => known !== listener);
      state.current.listeners.set(event, adds ? [...others, listener] : others);
      return process;
    };
  }
  process.exit = (code) => exit(`the process called process.exit(${code ?? ""})`);
  process.abort = () => exit("the process called process.abort()");
  process.kill = kill;
}

/**
 * Sends a signal. A simulated process sees no other.
 * @param {number} pid
 * @param {string | number} signal
 * @returns {true}
 */
function kill(pid, signal = "SIGTERM") {
  if (Number(pid) !== process.pid) throw Object.assign(new Error("kill ESRCH"), { code: "ESRCH" });
  const listeners = state.current.listeners.get(String(signal)) ?? [];
  if (signal !== 0 && listeners.length === 0) exit(`the process sent itself ${signal}`);
  for (const listener of listeners) setImmediate(() => listener(signal));
  return true;
}

/** Discards what the lock prints. A framework may print its exception and exit, so the last error is kept. */
function discardOutput() {
  for (const stream of [process.stdout, process.stderr]) {
    stream.write = (/** @type {unknown} */ chunk, /** @type {unknown[]} */ ...rest) => {
      const [text, done] = [stream === process.stderr ? String(chunk) : "", rest.at(-1)];
      if (/\w/.test(text) && !/^\s+at /.test(text)) state.current.complaint = text;
      if (typeof done === "function") process.nextTick(done);
      return true;
    };
  }
}

function install() {
  isolateProcess();
  discardOutput();
  watchConsole();
}

module.exports = { install, uncaught, describe };
