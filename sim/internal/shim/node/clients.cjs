// Links each command on the wire to the call and the line that issued it. A client queues its commands
// and may write them much later, such as after it has connected again.
"use strict";
const Module = require("node:module");
const { state, origin } = require("./process.cjs");

/** @typedef {import("./process.cjs").Origin} Origin */
/** @typedef {{key: string, client: unknown, from: Origin, pending: boolean}} Issued a command; it is pending until it is written or fails */

/** The methods through which all commands of a client pass, and what replaces each. */
const ENTRANCES = [
  { file: /(ioredis|iovalkey)[/\\]built[/\\](Redis|(redis|cluster)[/\\]index)\.js$/, method: "sendCommand", wrap: sending((command) => [command.name, ...command.args]) },
  { file: /(ioredis|iovalkey)[/\\]built[/\\][Pp]ipeline\.js$/, method: "sendCommand", wrap: batching },
  { file: /client[/\\]dist[/\\]lib[/\\]client[/\\]commands-queue\.js$/, method: "addCommand", wrap: sending((args) => args) },
];

/** The methods by which node-redis takes commands from its queue to write them. ioredis writes in sendCommand. */
const EXITS = ["getCommandToSend", "commandsToWrite"];

const MAX_ISSUED = 256;

/**
 * Identifies a command. A client may send a script in the place of its digest.
 * @param {unknown[]} words
 */
function keyOf(words) {
  const name = String(words[0]).toLowerCase();
  return (name.startsWith("eval") ? ["eval", ...words.slice(2)] : [name, ...words.slice(1)]).join("\n");
}

/** @type {WeakMap<object, Issued>} */
const seen = new WeakMap();

/** @type {WeakMap<object, Origin>} who put each command into a pipeline */
const batched = new WeakMap();

/**
 * Returns the stack of a command that the lock issues.
 * @param {unknown} client
 * @param {object} command
 * @param {unknown[]} words
 */
function issue(client, command, words) {
  const p = state.current;
  const known = seen.get(command);
  if (known) { // the client itself passes a command in again
    Object.assign(known, { client, pending: true });
    if (!p.issued.includes(known)) p.issued.unshift(known);
    return "";
  }
  const own = origin();
  const from = own.stack ? own : batched.get(command);
  if (!from?.stack) return ""; // the client's greeting
  const issued = { key: keyOf(words), client, from, pending: true };
  seen.set(command, issued);
  p.issued = [...p.issued.filter((old) => old.pending || old.client !== client || old.key !== issued.key), issued].slice(-MAX_ISSUED);
  if (p.waits.has(from.call)) p.waits.set(from.call, () => from.stack);
  p.emit({ do: "issue", ...from });
  return from.stack;
}

/** @type {WeakMap<object, string>} the stack of the request that each error of a client has failed */
const failed = new WeakMap();

/**
 * Returns where the request was made that ended with an error. The client makes that error in a callback of its
 * socket, so it has no frame of the lock.
 * @param {unknown} error
 */
const requestedAt = (error) => failed.get(Object(error)) ?? "";

/**
 * Notes the error of a request. It must not handle the rejection, because an unhandled one ends the process.
 * @param {any} command
 * @param {string} stack
 * @param {() => any} send
 */
function sendAndWatch(command, stack, send) {
  // If one error fails the requests of several lines, nothing says which of them was not caught.
  const note = (/** @type {unknown} */ error) => {
    failed.set(Object(error), (failed.get(Object(error)) ?? stack) === stack ? stack : "");
    const issued = seen.get(command);
    if (issued) issued.pending = false;
  };
  const { reject } = command;
  if (!reject) {
    return send().catch((/** @type {unknown} */ error) => {
      note(error);
      throw error;
    });
  }
  // ioredis may ignore the promise that it gets here, and use that of the command.
  command.reject = (/** @type {unknown} */ error) => {
    note(error);
    reject(error);
  };
  return send();
}

/**
 * Reads the first command in Redis's protocol.
 * @param {Buffer} bytes
 */
function firstCommand(bytes) {
  let end = 0;
  const number = () => {
    const start = end + 1;
    end = bytes.indexOf("\r\n", start) + 2;
    return end > start ? Number(bytes.toString("latin1", start, end - 2)) : NaN;
  };
  const words = [];
  for (let left = number(); left > 0; left--) {
    const size = number();
    if (!(size >= 0 && end + size < bytes.length)) return { words: [], size: bytes.length };
    words.push(bytes.toString("utf8", end, end + size));
    end += size + 2;
  }
  return { words, size: words.length ? end : bytes.length };
}

/**
 * Returns who has issued a command that a client writes. Several callers may have issued the same words, and
 * each client writes its own in order.
 * @param {unknown} client
 * @param {string} key
 */
function takeOrigin(client, key) {
  const equal = state.current.issued.filter((issued) => issued.key === key);
  const own = equal.filter((issued) => issued.client === client);
  const candidates = own.length > 0 ? own : equal;
  const found = candidates.find((issued) => issued.pending) ?? candidates.at(-1);
  if (found) found.pending = false;
  return found?.from;
}

/**
 * Splits what a client writes into parts whose commands belong to one call.
 * @param {unknown} client
 * @param {Buffer} bytes
 */
function splitByOrigin(client, bytes) {
  /** @type {{bytes: Buffer, from: Origin}[]} */
  const parts = [];
  while (bytes.length > 0) {
    const { words, size } = firstCommand(bytes);
    const [from, last] = [takeOrigin(client, keyOf(words)), parts.at(-1)];
    if (last && (!from || from.call === last.from.call)) last.bytes = Buffer.concat([last.bytes, bytes.subarray(0, size)]);
    else parts.push({ bytes: bytes.subarray(0, size), from: from ?? origin() });
    bytes = bytes.subarray(size);
  }
  return parts;
}

/** @param {(command: any) => unknown[]} wordsOf */
function sending(wordsOf) {
  return (/** @type {Function} */ real) =>
    /** @this {unknown} */ function (/** @type {any} */ command, /** @type {unknown[]} */ ...rest) {
      const [p, send] = [state.current, () => real.call(this, command, ...rest)];
      p.activeClient = this;
      const [outer, stack] = [p.sending, issue(this, command, wordsOf(command))];
      p.sending = stack;
      try {
        return stack ? sendAndWatch(command, stack, send) : send();
      } finally {
        p.sending = outer;
      }
    };
}

/**
 * A client that batches by itself sends a pipeline from a callback of its own, which has no frame of the lock.
 * @param {Function} real
 */
function batching(real) {
  return /** @this {unknown} */ function (/** @type {object} */ command, /** @type {unknown[]} */ ...rest) {
    batched.set(command, origin());
    return real.call(this, command, ...rest);
  };
}

/** @param {Function} real */
function writing(real) {
  return /** @this {unknown} */ function (/** @type {unknown[]} */ ...args) {
    state.current.activeClient = this;
    return real.apply(this, args);
  };
}

function install() {
  const prototype = /** @type {any} */ (Module.prototype);
  const load = prototype.load;
  prototype.load = function (/** @type {string} */ file) {
    load.call(this, file);
    const entrance = ENTRANCES.find((e) => e.file.test(file));
    const client = entrance && this.exports.default?.prototype;
    const real = entrance && client?.[entrance.method];
    if (entrance && real) client[entrance.method] = entrance.wrap(real);
    for (const exit of EXITS) if (client?.[exit]) client[exit] = writing(client[exit]);
  };
}

module.exports = { splitByOrigin, requestedAt, install };
