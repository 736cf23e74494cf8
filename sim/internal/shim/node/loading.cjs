// Tracks when a process loads code. That may take any time and probe the machine, wherever it happens.
"use strict";
const { state } = require("./process.cjs");

/** @typedef {InstanceType<typeof import("./process.cjs").Process>} Process */

/** @type {(stretch: number) => void} tells the watchdog which stretch of the lock's code runs, or 0 */
let watch = () => {};
let stretches = 0;
/** @type {Process | undefined} the process that is taking a step */
let stepping;

function update() {
  watch(stepping && !stepping.loads ? ++stretches : 0);
}

/** @param {Process} [process] begins a step; without one, the step has ended */
function step(process) {
  stepping = process;
  update();
}

/** Returns the function that ends the loading. */
function begin() {
  const p = state.current;
  if (p.loads++ === 0) update();
  return () => {
    if (--p.loads === 0) update();
  };
}

/**
 * Runs code that loads. What it starts is no part of the call that happened to need it first.
 * @template T
 * @param {() => T} load
 * @returns {T}
 */
function now(load) {
  if (state.current.loads > 0 && !state.call.getStore()) return load();
  const end = begin();
  try {
    return state.call.run(0, load);
  } finally {
    end();
  }
}

/**
 * Runs code that loads until its promise settles.
 * @template T
 * @param {() => Promise<T>} load
 */
const until = (load) => {
  const end = begin();
  return load().finally(end);
};

/** Reports whether the running code belongs to a simulated process, and not to the shim. */
const isInProcess = () => Boolean(stepping) && !state.current.isOutside;

function install() {
  watch = require("./watchdog.cjs").start();
}

module.exports = { step, now, until, isInProcess, install };
