// Finds the program for this system, and chooses its environment.
"use strict";
const { existsSync } = require("node:fs");
const { join } = require("node:path");

function program() {
  const system = `${process.platform}-${process.arch}`;
  const file = join(__dirname, "bin", system, "simrun");
  if (!existsSync(file)) throw new Error(`this package has no program for ${system}; build it there with make dist-local, and on Windows use WSL`);
  return file;
}

// Without --no-install, a replay outside the project would fetch whatever has this name in the registry.
const environment = () => ({ ...process.env, SIMRUN_NODE: process.env.SIMRUN_NODE || process.execPath, SIMRUN_COMMAND: "npx --no-install simrun" });

module.exports = { program, environment };
