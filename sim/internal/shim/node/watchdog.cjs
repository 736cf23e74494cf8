// Runs in a thread of its own, and ends the interpreter if a step loops without ever waiting.
"use strict";

/**
 * This function is the thread's whole source.
 * @param {NodeJS.Require} require
 */
function watch(require) {
  const { Session } = require("node:inspector");
  const { writeSync } = require("node:fs");
  const { SourceMap } = require("node:module");
  const { workerData } = require("node:worker_threads");
  /** @type {{step: Int32Array, client: RegExp}} */
  const { step, client } = workerData;
  const STALL_MICROSECONDS = 3e6;

  /** @param {string} stack */
  const report = (stack) => {
    try {
      writeSync(4, `${JSON.stringify({ out: [{ do: "unknown", error: "a loop that never waits is not simulated", stack }] })}\n`);
    } finally {
      process.kill(process.pid, "SIGKILL");
    }
  };

  /** @type {Map<string, string | undefined>} the link to the source map of each script */
  const maps = new Map();

  /**
   * @param {string} file
   * @param {import("node:inspector").Debugger.Location} at
   */
  const lineOf = (file, { scriptId, lineNumber, columnNumber = 0 }) => {
    const inline = /\.[cm]?tsx?$/.test(file) && maps.get(scriptId)?.split("base64,")[1];
    const entry = inline ? new SourceMap(JSON.parse(Buffer.from(inline, "base64").toString())).findEntry(lineNumber, columnNumber) : {};
    return 1 + ("originalLine" in entry ? Number(entry.originalLine) : lineNumber);
  };

  const locate = () => {
    const [session, files] = [new Session(), new Map()];
    session.connectToMainThread();
    session.on("Debugger.scriptParsed", ({ params }) => files.set(params.scriptId, decodeURI(params.url).replace("file://", "")));
    session.on("Debugger.scriptParsed", ({ params }) => maps.set(params.scriptId, params.sourceMapURL));
    session.on("Debugger.paused", ({ params }) => {
      const all = params.callFrames.map((f) => ({ name: f.functionName || "anonymous", file: files.get(f.location.scriptId) ?? "", at: f.location }));
      const own = all.filter((f) => f.file.startsWith("/") && !client.test(f.file));
      report(own.map((f) => `${f.name}\n\t${f.file}:${lineOf(f.file, f.at)}\n`).join(""));
    });
    session.post("Debugger.enable", () => session.post("Debugger.pause"));
    setTimeout(report, 5000, "");
  };

  let [last, began] = [0, process.cpuUsage()];
  const timer = setInterval(() => {
    const running = Atomics.load(step, 0);
    if (running === 0 || running !== last) {
      [last, began] = [running, process.cpuUsage()];
    } else if (process.cpuUsage(began).user > STALL_MICROSECONDS) {
      clearInterval(timer);
      locate();
    }
  }, 500);
}

/** Starts the thread. It returns the function to call with a new number whenever the lock begins to run, and with 0 when it stops. */
function start() {
  const { Worker } = require("node:worker_threads");
  const step = new Int32Array(new SharedArrayBuffer(4));
  const workerData = { step, client: require("./frames.cjs").CLIENT };
  new Worker(`(${watch})(require)`, { eval: true, workerData, execArgv: [] }).unref();
  return (/** @type {number} */ number) => Atomics.store(step, 0, number);
}

module.exports = { start };
