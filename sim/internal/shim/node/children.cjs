// Child processes and worker threads, which would run in real time.
"use strict";
const { EventEmitter } = require("node:events");
const { PassThrough, Writable } = require("node:stream");
const frames = require("./frames.cjs");
const { state, refusal, unsupported } = require("./process.cjs");
const { isInstalled } = require("./sources.cjs");

const WHAT = "a child process";
const LONGEST_RUN = 60_000; // of a child that was not meant to be waited for

/** @param {string} file */
const notPermitted = (file) => Object.assign(new Error(`spawn ${file} EPERM`), { code: "EPERM", path: file });

/**
 * A child runs only while code loads, and only if the system keeps it from real servers. It runs to its end at once.
 * @param {boolean} offline
 */
function installProcesses(offline) {
  const children = require("node:child_process");
  const { spawnSync } = children;
  const mayRun = () => state.current.isOutside || (offline && state.current.loads > 0);

  for (const name of ["execFileSync", "execSync", "spawnSync"]) {
    const real = Reflect.get(children, name);
    Reflect.set(children, name, (/** @type {string} */ file, /** @type {unknown[]} */ ...rest) => {
      if (mayRun()) return real(file, ...rest);
      refusal(WHAT)();
      if (name !== "spawnSync") throw notPermitted(file);
      return { error: notPermitted(file), status: null, signal: null, output: null, pid: 0, stdout: null, stderr: null };
    });
  }

  // exec, execFile, fork and spawn all end here.
  Reflect.set(children.ChildProcess.prototype, "spawn", /** @this {any} */ function (/** @type {any} */ { file, args, cwd, env, stdio }) {
    const runs = mayRun() && ![stdio].flat().includes("ipc");
    const deliver = runs ? () => {} : refusal(WHAT);
    const ran = runs ? spawnSync(file, args.slice(1), { cwd, env, timeout: LONGEST_RUN, killSignal: "SIGKILL" }) : undefined;
    const error = ran ? ran.error : notPermitted(file);
    this._handle.close();
    const [stdin, stdout, stderr] = [new Writable({ write: (_chunk, _encoding, done) => done() }), new PassThrough(), new PassThrough()];
    Object.assign(this, { _handle: null, spawnfile: file, spawnargs: args, stdin, stdout, stderr, stdio: [stdin, stdout, stderr], send: () => false });
    process.nextTick(() => {
      deliver();
      this.emit(error ? "error" : "spawn", error);
    });
    setImmediate(() => {
      stdout.end(ran?.stdout);
      stderr.end(ran?.stderr);
    });
    setImmediate(() => {
      Object.assign(this, { exitCode: ran ? ran.status : -1, signalCode: ran?.signal ?? null });
      for (const event of error ? ["close"] : ["exit", "close"]) this.emit(event, this.exitCode, this.signalCode);
    });
  });
}

/**
 * A thread that a package starts while it loads, as loggers and pools do, never gets to run.
 * Any other use of a thread may be part of the lock, such as its renewal.
 */
class IdleWorker extends EventEmitter {
  threadId = ++state.current.serial;
  stdout = new PassThrough();
  stderr = new PassThrough();

  constructor() {
    super();
    this.postMessage();
  }

  postMessage() {
    if (!state.current.loads || !isInstalled(frames.here().split("\n")[1] ?? "")) unsupported("a worker thread");
  }

  async terminate() {
    return 1;
  }

  ref() {}

  unref() {}
}

function installThreads() {
  const threads = require("node:worker_threads");
  Reflect.set(threads, "Worker", IdleWorker);
  threads.BroadcastChannel.prototype.postMessage = () => unsupported("a BroadcastChannel"); // it would reach other clients
  const { wait } = Atomics;
  Reflect.set(Atomics, "wait", (/** @type {Int32Array} */ array, /** @type {number} */ index, /** @type {number} */ value, timeout = Infinity) => {
    const result = wait(array, index, value, 0);
    const isHarmless = result === "not-equal" || timeout <= 0 || (state.current.loads > 0 && timeout < Infinity);
    return isHarmless ? result : unsupported("Atomics.wait");
  });
  Reflect.set(Atomics, "waitAsync", () => unsupported("Atomics.waitAsync"));
}

/** @param {boolean} offline whether every real connection fails */
function install(offline) {
  installProcesses(offline);
  installThreads();
}

module.exports = { install };
