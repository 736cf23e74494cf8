// Runs simrun from a test.
"use strict";
const { spawn } = require("node:child_process");
const { once } = require("node:events");
const { fileURLToPath } = require("node:url");
const { program, environment } = require("./program.cjs");

/** @type {typeof import("./index.cjs").check} */
async function check(adapter, { flags = [], signal } = {}) {
  signal?.throwIfAborted();
  const file = typeof adapter === "string" ? adapter : fileURLToPath(adapter.href);
  const child = spawn(program(), ["__simrun-check", file, ...flags], { env: environment(), detached: true });
  let report = "";
  for (const stream of [child.stdout, child.stderr]) stream.setEncoding("utf8").on("data", (text) => (report += text));
  // Jest gives a test no signal, and would wait for the child of one that has timed out.
  if (process.env.JEST_WORKER_ID) for (const handle of [child, ...child.stdio]) /** @type {{unref(): void}} */ (handle).unref();
  try {
    const [code, killedBy] = await once(child, "close", { signal });
    if (code !== 0) throw new Error(`simrun ended with ${code ?? killedBy}:\n${report}`);
    process.stdout.write(report);
  } finally {
    child.stdin.destroy(); // simrun ends when its input closes: here, or at the end of this process
  }
}

module.exports = { check };
