// Reports the files that the lock creates, and asks simrun before each change of one.
"use strict";
const fs = require("node:fs");
const path = require("node:path");
const { fileURLToPath, pathToFileURL } = require("node:url");
const link = require("./link.cjs");
const loading = require("./loading.cjs");
const { state, origin } = require("./process.cjs");

const { O_APPEND, O_CREAT, O_EXCL, O_RDWR, O_TRUNC, O_WRONLY } = fs.constants;

/**
 * Returns the absolute path of an argument, or nothing if that is no path. Not every name is UTF-8.
 * @param {unknown} file
 */
function pathOf(file) {
  const name = file instanceof URL ? fileURLToPath(file) : file;
  if (typeof name !== "string" && !(name instanceof Uint8Array)) return undefined;
  const bytes = Buffer.from(name);
  return path.isAbsolute(bytes.toString()) ? bytes : Buffer.concat([Buffer.from(process.cwd() + path.sep), bytes]);
}

/**
 * Returns the flags of the system call.
 * @param {unknown} flags a number, or letters such as "r+"
 */
function numberOf(flags) {
  if (typeof flags === "number") return flags;
  const bits = { w: O_CREAT | O_TRUNC, a: O_CREAT | O_APPEND, x: O_EXCL, "+": O_RDWR };
  const all = Object.entries(bits).reduce((sum, [letter, bit]) => (String(flags).includes(letter) ? sum | bit : sum), 0);
  return all & O_CREAT && !(all & O_RDWR) ? all | O_WRONLY : all;
}

/**
 * Throws unless simrun allows an operation.
 * @param {string} operation
 * @param {unknown} file
 */
function ask(operation, file, flags = 0) {
  const absolute = pathOf(file);
  if (!absolute || !loading.isInProcess()) return;
  if (link.allows({ do: operation, path: absolute.toString("base64"), flags, stack: origin().stack })) return;
  throw Object.assign(new Error(`EPERM: operation not permitted, ${operation} '${absolute}'`), { code: "EPERM", path: String(absolute) });
}

/** @param {unknown} file */
function noteCreation(file) {
  const p = state.current;
  if (typeof file === "string" && p.hasUsedLock && p.loads === 0) p.emit({ do: "file", file: path.resolve(file), ...origin() });
}

/**
 * @param {unknown} file may be open already
 * @param {unknown} given its flags
 */
function beforeOpen(file, given) {
  const flags = numberOf(given);
  if ((flags & (O_CREAT | O_APPEND)) === O_CREAT) noteCreation(file); // a log only appends
  if (flags & (O_WRONLY | O_RDWR | O_TRUNC | O_CREAT)) ask("open", file, flags);
}

/** @param {unknown} file */
const beforeModify = (file) => ask("modify", file);

/** @type {Record<string, (...args: any[]) => void>} what to do before each function of fs, in all its forms */
const CHECKS = {
  appendFile: (file, _, options) => beforeOpen(file, options?.flag ?? "a"),
  chmod: beforeModify,
  chown: beforeModify,
  copyFile: (_, to) => ask("overwrite", to),
  cp: (_, to) => ask("replace", to),
  // A stream opens its file later, when the user's line has left the stack.
  createWriteStream: (file, options) => void (options?.fd === undefined && ask("open", file, numberOf(options?.flags ?? "w"))),
  link: (_, to) => ask("create", to),
  mkdir: (file) => void [noteCreation(file), ask("create", file)],
  mkdtemp: (prefix) => ask("replace", `${prefix}XXXXXX`),
  open: (file, flags) => beforeOpen(file, typeof flags === "function" ? "r" : (flags ?? "r")),
  rename: (from, to) => void [ask("rename", from), ask("replace", to)],
  rm: (file) => ask("remove", file),
  rmdir: (file) => ask("remove", file),
  symlink: (_, to) => ask("create", to),
  truncate: (file) => ask("overwrite", file),
  unlink: (file) => ask("remove", file),
  utimes: beforeModify,
  writeFile: (file, _, options) => beforeOpen(file, options?.flag ?? "w"),
};

/** @typedef {(error: unknown, args: any[]) => unknown} Failure passes an error to the caller of a function */

/** @type {Failure} */
const byThrow = (error) => {
  throw error;
};

/** @type {Failure} */
const byCallback = (error, args) => (typeof args.at(-1) === "function" ? process.nextTick(args.at(-1), error) : byThrow(error, args));

/** @type {Failure} */
const byPromise = (error) => Promise.reject(error);

/**
 * Replaces a function, if the owner has it. A proxy keeps its properties, which promisify needs.
 * @param {object} owner
 * @param {string} name
 * @param {(...args: any[]) => void} check
 * @param {Failure} fail
 */
function guard(owner, name, check, fail) {
  const real = Reflect.get(owner, name);
  /** @type {ProxyHandler<any>["apply"]} */
  const apply = (_, receiver, args) => {
    try {
      check(...args);
    } catch (error) {
      return fail(error, args);
    }
    return real.apply(receiver, args);
  };
  if (real) Reflect.set(owner, name, new Proxy(real, { apply }));
}

/** SQLite opens its file in native code. */
function guardSQLite() {
  const sqlite = require("node:sqlite");
  /** @type {ProxyHandler<any>["construct"]} */
  const construct = (real, args, target) => {
    const [file, options] = args;
    const address = String(file).startsWith("file:") ? new URL(file, pathToFileURL(process.cwd() + path.sep)) : undefined;
    const onlyReads = options?.readOnly || ["ro", "memory"].includes(address?.searchParams.get("mode") ?? "");
    if (!onlyReads && file !== "" && !String(file).includes(":memory:")) ask("open", address ?? file, O_RDWR);
    return Reflect.construct(real, args, target);
  };
  sqlite.DatabaseSync = new Proxy(sqlite.DatabaseSync, { construct });
}

function install() {
  guardSQLite();
  for (const [name, check] of Object.entries(CHECKS)) {
    guard(fs, name, check, byCallback);
    guard(fs, `${name}Sync`, check, byThrow);
    guard(fs.promises, name, check, byPromise);
  }
}

module.exports = { install };
