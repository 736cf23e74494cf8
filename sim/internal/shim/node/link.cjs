// The connection to simrun. wire.go describes the messages.
"use strict";
const { readSync, writeFileSync } = require("node:fs");

const [STEPS, ANSWERS] = [3, 4];
const realExit = process.exit;

const buffer = Buffer.alloc(1 << 16);
let received = "";

/** @returns {any} */
function receive() {
  while (!received.includes("\n")) {
    try {
      received += buffer.toString("latin1", 0, readSync(STEPS, buffer) || realExit(0));
    } catch (error) {
      if (/** @type {NodeJS.ErrnoException} */ (error).code !== "EINTR") realExit(0);
    }
  }
  const line = received.slice(0, received.indexOf("\n"));
  received = received.slice(line.length + 1);
  return JSON.parse(Buffer.from(line, "latin1").toString());
}

/** @param {string} line */
function send(line) {
  try {
    writeFileSync(ANSWERS, `${line}\n`);
  } catch {
    realExit(0); // simrun has ended
  }
}

/**
 * Asks simrun whether a real file may be changed.
 * @param {import("./process.cjs").Message} operation
 * @returns {boolean}
 */
function allows(operation) {
  send(JSON.stringify({ asks: operation }));
  return receive();
}

module.exports = { receive, send, allows };
