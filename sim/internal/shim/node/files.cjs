// Reports the files that the lock creates, and asks simrun before each change that may destroy one.
"use strict";
const fs = require("node:fs");
const path = require("node:path");
const { fileURLToPath } = require("node:url");
const link = require("./link.cjs");
const loading = require("./loading.cjs");
const { state, origin } = require("./process.cjs");

const { O_APPEND, O_CREAT, O_EXCL, O_RDWR, O_TRUNC, O_WRONLY, COPYFILE_EXCL } = fs.constants;
const { lstatSync, readdirSync } = fs;

/** @type {Map<number, {file: Buffer, flags: number, isAllowed: boolean}>} the files that are open for writing, by descriptor */
const opened = new Map();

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

/** @param {number} flags */
const isForWriting = (flags) => (flags & (O_WRONLY | O_RDWR | O_TRUNC)) !== 0;

/**
 * Throws unless simrun allows an operation.
 * @param {string} operation
 * @param {unknown} file
 */
function ask(operation, file, flags = 0) {
  const absolute = pathOf(file);
  if (!absolute || loading.isRunning()) return;
  if (link.allows({ do: operation, path: absolute.toString("base64"), flags, stack: origin().stack })) return;
  throw Object.assign(new Error(`EPERM: operation not permitted, ${operation} '${absolute}'`), { code: "EPERM", path: String(absolute) });
}

/** @param {unknown} file */
function noteCreation(file) {
  const p = state.current;
  if (typeof file === "string" && p.hasUsedLock && p.loads === 0) p.emit({ do: "file", file: path.resolve(file), ...origin() });
}

/** @param {any} file a descriptor or a FileHandle */
const entryOf = (file) => opened.get(file?.fd ?? file);

/** @param {unknown} file */
function beforeWrite(file) {
  const entry = entryOf(file);
  if (!entry || entry.isAllowed || loading.isRunning()) return;
  ask("write", entry.file, entry.flags);
  entry.isAllowed = true;
}

/** @param {unknown} file */
const beforeTruncate = (file) => ask("overwrite", entryOf(file)?.file ?? file);

/**
 * @param {unknown} file may be open already
 * @param {unknown} given its flags
 */
function beforeOpen(file, given) {
  const flags = numberOf(given);
  if ((flags & (O_CREAT | O_APPEND)) === O_CREAT) noteCreation(file); // a log only appends
  if (isForWriting(flags)) ask("open", file, flags);
  beforeWrite(file);
}

/**
 * @param {number} descriptor
 * @param {unknown[]} args of open
 */
function afterOpen(descriptor, [name, given]) {
  const [file, flags] = [pathOf(name), numberOf(typeof given === "function" ? "r" : (given ?? "r"))];
  if (file && isForWriting(flags)) opened.set(descriptor, { file, flags, isAllowed: !loading.isRunning() });
  else opened.delete(descriptor);
}

/**
 * Asks for each file that a copy would overwrite. Newer versions of Node copy a folder in native code.
 * @param {string} from
 * @param {string} to
 */
function beforeCopy(from, to) {
  if (!lstatSync(to, { throwIfNoEntry: false })) return;
  if (!lstatSync(from).isDirectory()) return ask("replace", to);
  for (const name of readdirSync(from)) beforeCopy(path.join(from, name), path.join(to, name));
}

/** @type {Record<string, (...args: any[]) => void>} what to do before each function of fs, in all its forms */
const CHECKS = {
  appendFile: (file, _, options) => beforeOpen(file, options?.flag ?? "a"),
  copyFile: (_, to, mode) => void (Number(mode) & COPYFILE_EXCL || ask("overwrite", to)),
  cp: (from, to, options) => void (options?.force === false || beforeCopy(String(pathOf(from)), String(pathOf(to)))),
  // A stream opens its file later, when the user's line has left the stack.
  createWriteStream: (file, options) => (options?.fd === undefined ? ask("open", file, numberOf(options?.flags ?? "w")) : beforeWrite(options.fd)),
  ftruncate: beforeTruncate,
  mkdir: noteCreation,
  open: (file, flags) => beforeOpen(file, typeof flags === "function" ? "r" : (flags ?? "r")),
  rename: (from, to) => void [ask("rename", from), ask("replace", to)],
  rm: (file) => ask("remove", file),
  rmdir: (file) => ask("remove", file),
  truncate: beforeTruncate,
  unlink: (file) => ask("remove", file),
  write: beforeWrite,
  writeFile: (file, _, options) => beforeOpen(file, options?.flag ?? "w"),
  writev: beforeWrite,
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
 * @param {(real: (...args: any[]) => any, args: any[]) => unknown} call
 */
function replace(owner, name, call) {
  const real = Reflect.get(owner, name);
  if (real) Reflect.set(owner, name, new Proxy(real, { apply: (_, receiver, args) => call(real.bind(receiver), args) }));
}

/**
 * @param {object} owner
 * @param {string} name
 * @param {(...args: any[]) => void} check
 * @param {Failure} fail
 */
function guard(owner, name, check, fail) {
  replace(owner, name, (real, args) => {
    try {
      check(...args);
    } catch (error) {
      return fail(error, args);
    }
    return real(...args);
  });
}

/** @param {fs.promises.FileHandle} handle */
function guardHandle(handle) {
  guard(handle, "truncate", () => beforeTruncate(handle), byPromise);
  for (const name of ["appendFile", "write", "writeFile", "writev"]) guard(handle, name, () => beforeWrite(handle), byPromise);
}

function followDescriptors() {
  replace(fs, "openSync", (real, args) => {
    const descriptor = real(...args);
    afterOpen(descriptor, args);
    return descriptor;
  });
  replace(fs, "open", (real, args) =>
    real(...args.slice(0, -1), (/** @type {unknown} */ error, /** @type {number} */ descriptor) => {
      if (!error) afterOpen(descriptor, args);
      args.at(-1)(error, descriptor);
    }),
  );
  replace(fs.promises, "open", async (real, args) => {
    const handle = await real(...args);
    afterOpen(handle.fd, args);
    guardHandle(handle);
    return handle;
  });
}

function install() {
  followDescriptors();
  for (const [name, check] of Object.entries(CHECKS)) {
    guard(fs, name, check, byCallback);
    guard(fs, `${name}Sync`, check, byThrow);
    guard(fs.promises, name, check, byPromise);
  }
}

module.exports = { install };
