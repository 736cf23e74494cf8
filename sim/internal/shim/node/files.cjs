// Reports the files that a call into the lock creates or overwrites.
"use strict";
const fs = require("node:fs");
const path = require("node:path");
const { state, origin } = require("./process.cjs");

const { O_CREAT, O_APPEND } = fs.constants;

/** @type {Record<string, (args: any[]) => boolean>} whether a function does so; a log only appends */
const CREATES = {
  mkdir: () => true,
  open: ([, flags]) => (typeof flags === "number" ? (flags & (O_CREAT | O_APPEND)) === O_CREAT : String(flags).startsWith("w")),
  writeFile: ([, , options]) => !String(options?.flag).startsWith("a"),
};

/**
 * @param {object} owner
 * @param {string} name
 * @param {(args: unknown[]) => boolean} creates
 */
function watch(owner, name, creates) {
  const real = Reflect.get(owner, name);
  Reflect.set(owner, name, (/** @type {unknown[]} */ ...args) => {
    const [p, [file]] = [state.current, args];
    if (typeof file === "string" && p.hasUsedLock && p.loads === 0 && creates(args)) p.emit({ do: "file", file: path.resolve(file), ...origin() });
    return real(...args);
  });
}

function install() {
  for (const [name, creates] of Object.entries(CREATES)) {
    watch(fs, name, creates);
    watch(fs, `${name}Sync`, creates);
    watch(fs.promises, name, creates);
  }
}

module.exports = { install };
