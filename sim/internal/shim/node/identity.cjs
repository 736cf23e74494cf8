// What sets one process apart from the others: its random numbers, its process ID and its host name.
"use strict";
const crypto = require("node:crypto");
const os = require("node:os");
const { state } = require("./process.cjs");

/** Draws 32 bits with Chris Doty-Humphrey's generator sfc32. */
function draw() {
  const [a = 0, b = 0, c = 0, counter = 0] = state.current.random;
  const result = (a + b + counter) | 0;
  state.current.random = [b ^ (b >>> 9), (c + (c << 3)) | 0, (((c << 21) | (c >>> 11)) + result) | 0, (counter + 1) | 0];
  return result >>> 0;
}

const fraction = () => (draw() * 2 ** 21 + (draw() >>> 11)) / 2 ** 53;

/**
 * @param {number} seed
 * @param {typeof state.current.machine} machine
 */
function begin(seed, machine) {
  state.current.random = [0, seed, 0, 1];
  for (let i = 0; i < 15; i++) draw(); // mixes the seed
  state.current.machine = machine;
}

/**
 * @template {ArrayBufferView | ArrayBuffer} T
 * @param {T} buffer
 * @param {number} [size] in elements, as the offset is
 */
function fill(buffer, offset = 0, size) {
  const view = ArrayBuffer.isView(buffer) ? buffer : new Uint8Array(buffer);
  const width = "BYTES_PER_ELEMENT" in view ? Number(view.BYTES_PER_ELEMENT) : 1;
  const bytes = new Uint8Array(view.buffer, view.byteOffset + offset * width, size === undefined ? view.byteLength - offset * width : size * width);
  for (let i = 0; i < bytes.length; i++) bytes[i] = draw();
  return buffer;
}

function randomUUID() {
  const hex = fill(Buffer.alloc(16)).toString("hex");
  return hex.replace(/(.{8})(.{4}).(.{3}).(.{3})/, "$1-$2-4$3-8$4-");
}

/**
 * Lets a function also take a callback as its last argument.
 * @param {(...args: any[]) => unknown} f
 */
function withCallback(f) {
  return (/** @type {unknown[]} */ ...args) => {
    const callback = args.at(-1);
    return typeof callback === "function" ? process.nextTick(callback, null, f(...args.slice(0, -1))) : f(...args);
  };
}

/**
 * @param {number} low
 * @param {number} [high]
 */
const randomInt = (low, high) => (high === undefined ? Math.floor(fraction() * low) : low + Math.floor(fraction() * (high - low)));

function install() {
  const randomBytes = withCallback((size) => fill(Buffer.alloc(size)));
  Math.random = fraction;
  Object.assign(crypto, { randomBytes, randomFill: withCallback(fill), randomFillSync: fill, randomInt: withCallback(randomInt), randomUUID });
  Object.defineProperty(crypto, "pseudoRandomBytes", { value: randomBytes });
  Object.assign(crypto.webcrypto, { getRandomValues: fill, randomUUID });
  Object.defineProperty(process, "pid", { get: () => state.current.machine.pid });
  os.hostname = () => state.current.machine.host;
  os.networkInterfaces = () => {
    const { address } = state.current.machine;
    const mac = [2, 0, ...address.split(".")].map((byte) => Number(byte).toString(16).padStart(2, "0")).join(":");
    return { eth0: [{ address, mac, family: "IPv4", internal: false, netmask: "255.255.255.0", cidr: `${address}/24` }] };
  };
}

module.exports = { begin, install };
