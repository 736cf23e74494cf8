#!/usr/bin/env node
// The command simrun.
"use strict";
const { spawn } = require("node:child_process");
const { signals } = require("node:os").constants;
const { program, environment } = require("./program.cjs");

/** @param {unknown} error */
function cannotStart(error) {
  console.error(`simrun: ${error instanceof Error ? error.message : error}`);
  process.exit(255); // Node's own code 1 would mean that the lock fails
}

try {
  const child = spawn(program(), process.argv.slice(2), { env: environment(), stdio: "inherit" });
  child.on("error", cannotStart).on("exit", (code, signal) => process.exit(signal ? 128 + signals[signal] : code));
  for (const signal of /** @type {const} */ (["SIGINT", "SIGTERM", "SIGHUP"])) process.on(signal, () => child.kill(signal));
} catch (error) {
  cannotStart(error);
}
