// Lets Node's work in the background, such as file access, compression and hashing, take no virtual time.
// The thread pool has one thread, so that work ends in the order in which it began.
"use strict";
const { AsyncResource, createHook } = require("node:async_hooks");
const { EventEmitter } = require("node:events");
const fs = require("node:fs");
const { state } = require("./process.cjs");

const [realImmediate, { access }] = [setImmediate, fs];

/** Work may have been queued since the last wait began. */
let queued = false;

/**
 * Calls back when the promises, the callbacks of nextTick and the work in the background have run.
 * @param {() => void} done
 */
function settle(done) {
  realImmediate(() => {
    if (!queued) return done();
    access("/", () => settle(done)); // it is last in the queue
    queued = false;
  });
}

/**
 * Notes the work of a method that makes no new resource for it.
 * @param {any} owner
 * @param {string} name
 */
function noteCalls(owner, name) {
  const real = owner[name];
  owner[name] = function (/** @type {unknown[]} */ ...args) {
    queued = true;
    return real.apply(this, args);
  };
}

/**
 * @param {number} _id
 * @param {string} type
 * @param {number} _trigger
 * @param {object} resource
 */
function init(_id, type, _trigger, resource) {
  if (type === "PROMISE" || type === "TickObject" || type === "Immediate" || resource instanceof AsyncResource) return;
  queued = true;
  if (type === "ZLIB") noteCalls(resource, "write");
  if (type === "Timeout") state.current.finish("unknown", "a timer inside Node is not simulated");
}

/** V8 would compile on threads of its own, for which nothing can wait. */
function compileAtOnce() {
  const wasm = Reflect.get(globalThis, "WebAssembly");
  if (!wasm) return;
  wasm.compile = async (/** @type {unknown} */ bytes) => new wasm.Module(bytes);
  wasm.instantiate = async (/** @type {unknown} */ source, /** @type {unknown} */ imports) => {
    if (source instanceof wasm.Module) return new wasm.Instance(source, imports);
    const module = new wasm.Module(source);
    return { module, instance: new wasm.Instance(module, imports) };
  };
}

/** Files and the garbage collector change in real time, so their watchers hear nothing. */
function silenceWatchers() {
  const watch = () => {
    const watcher = new EventEmitter();
    return Object.assign(watcher, { close() {}, ref: () => watcher, unref: () => watcher });
  };
  Object.assign(fs, { watch, watchFile: watch });
  Object.assign(fs.promises, {
    async *watch() {
      yield await new Promise(() => {});
    },
  });
  require("node:perf_hooks").PerformanceObserver.prototype.observe = () => {};
}

function install() {
  compileAtOnce();
  silenceWatchers();
  noteCalls(require("node:worker_threads").MessagePort.prototype, "postMessage");
  createHook({ init }).enable();
}

module.exports = { settle, install };
