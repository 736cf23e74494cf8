// The rest of the network, as on a machine that has none: nobody connects to a server, datagrams are lost,
// and requests fail. Only the simulated Redis has an address.
"use strict";
const dgram = require("node:dgram");
const dns = require("node:dns");
const { EventEmitter } = require("node:events");
const net = require("node:net");
const { promisify } = require("node:util");
const { ADDRESS } = require("./network.cjs");
const { refusal } = require("./process.cjs");

const ANY_PORT = 49152;
const realFetch = fetch;

/** @param {any[]} args as for listen and bind */
const addressIn = ([first]) => ({ address: "0.0.0.0", family: "IPv4", port: Number(first?.port ?? first) || ANY_PORT });

/**
 * Emits an event, for which the last argument may be a listener.
 * @param {EventEmitter} emitter
 * @param {string} event
 * @param {any[]} args
 */
function announce(emitter, event, args) {
  if (typeof args.at(-1) === "function") emitter.once(event, args.at(-1));
  process.nextTick(() => emitter.emit(event));
  return emitter;
}

class LosingSocket extends EventEmitter {
  #address = addressIn([]);

  /** @param {unknown[]} args */
  bind(...args) {
    this.#address = addressIn(args);
    return announce(this, "listening", args);
  }

  /** @param {unknown[]} args */
  connect(...args) {
    announce(this, "connect", args);
  }

  /** @param {unknown[]} args */
  send(...args) {
    const callback = args.at(-1);
    if (typeof callback === "function") process.nextTick(callback, null);
  }

  /** @param {unknown[]} args */
  close(...args) {
    return announce(this, "close", args);
  }

  address() {
    return this.#address;
  }
}

/** Its other methods only change settings. */
for (const name of Object.getOwnPropertyNames(dgram.Socket.prototype).filter((name) => /^(set|add|drop|ref|unref|disconnect)/.test(name))) {
  Reflect.set(LosingSocket.prototype, name, /** @this {unknown} */ function () {
    return this;
  });
}

/**
 * @this {net.Server}
 * @param {unknown[]} args
 */
function listen(...args) {
  const getsockname = (/** @type {object} */ out) => void Object.assign(out, addressIn(args));
  Reflect.set(this, "_handle", { getsockname, close() {}, ref() {}, unref() {} });
  return announce(this, "listening", args);
}

/**
 * Every name has the address of the simulated Redis, as it has for a socket.
 * @param {string} _
 * @param {{all?: boolean}} [options]
 */
async function lookup(_, options) {
  const found = { address: ADDRESS, family: 4 };
  return options?.all ? [found] : found;
}

/** @param {any[]} args */
function lookupWithCallback(...args) {
  process.nextTick(args.at(-1), null, ...(args[1]?.all ? [[{ address: ADDRESS, family: 4 }]] : [ADDRESS, 4]));
}

/** @param {string} what */
function refused(what) {
  refusal(what)();
  return Object.assign(new Error(`${what} ECONNREFUSED`), { code: "ECONNREFUSED" });
}

function installNames() {
  const query = () => refused("a DNS query");
  const forms = [
    { owners: [dns, dns.Resolver.prototype], fail: (/** @type {any[]} */ ...args) => process.nextTick(args.at(-1), query()) },
    { owners: [dns.promises, dns.promises.Resolver.prototype], fail: () => Promise.reject(query()) },
  ];
  const names = Object.keys(dns).filter((name) => /^(lookupService|resolve|reverse)/.test(name));
  for (const { owners, fail } of forms) for (const owner of owners) for (const name of names) Reflect.set(owner, name, fail);
  Reflect.set(dns, "lookup", Object.assign(lookupWithCallback, { [promisify.custom]: lookup }));
  Reflect.set(dns.promises, "lookup", lookup);
}

function install() {
  Object.assign(dgram, { Socket: LosingSocket, createSocket: () => new LosingSocket() });
  Reflect.set(net.Server.prototype, "listen", listen);
  installNames();
  globalThis.fetch = async (target) => {
    const url = String(Reflect.get(Object(target), "url") ?? target);
    if (url.startsWith("data:")) return realFetch(target);
    throw new TypeError("fetch failed", { cause: refused("fetch") });
  };
}

module.exports = { install };
