// Gives each simulated process its own properties on the objects that all of them reach: globalThis, the
// built-in classes and modules, and the Redis clients. Its changes stay in place until another process runs.
"use strict";
const { state } = require("./process.cjs");

/** @typedef {Map<object, Map<string | symbol, PropertyDescriptor | undefined>>} Changes */
/** @typedef {{name: string, descriptors: Map<string | symbol, PropertyDescriptor | undefined>, values: {key: string | symbol, value: unknown}[]}} Original */

// To compare all objects costs more than a step. So only those that have ever changed are compared before another
// process runs. All are compared in the first steps, after a module has loaded, and at intervals.
const [FIRST_STEPS, INTERVAL] = [200, 64];

/** @type {Map<object, Original>} */ const originals = new Map();
/** @type {Set<object>} */ const changing = new Set([globalThis]);
const { defineProperty, deleteProperty, getOwnPropertyDescriptor, ownKeys } = Reflect;
let steps = 0;
/** The process whose changes are in place. */
let owner = state.current;

/** Node keeps these up to date itself. */
const BOOKKEEPING = ["_events", "_eventsCount"];

/**
 * @param {any} object
 * @param {string} name
 */
function watch(object, name) {
  if (Object(object) !== object || originals.has(object)) return;
  const descriptors = new Map(ownKeys(object).map((key) => [key, getOwnPropertyDescriptor(object, key)]));
  const plain = [...descriptors].filter(([key, d]) => d?.writable && !BOOKKEEPING.includes(String(key)));
  originals.set(object, { name, descriptors, values: plain.map(([key, d]) => ({ key, value: d?.value })) });
  if (typeof object === "function") watch(object.prototype, `${name}.prototype`);
}

/**
 * Returns the keys of the properties that have been added, replaced or deleted.
 * @param {any} object
 * @param {Original} original
 */
function changedKeys(object, { descriptors, values }) {
  const replaced = [];
  for (const { key, value } of values) if (!Object.is(object[key], value)) replaced.push(key);
  const keys = ownKeys(object);
  return keys.length === descriptors.size && replaced.length === 0 ? replaced : [...replaced, ...keys.filter((key) => !descriptors.has(key))];
}

/**
 * @param {object} object
 * @param {string | symbol} key
 * @param {PropertyDescriptor | undefined} descriptor
 */
const put = (object, key, descriptor) => (descriptor ? defineProperty(object, key, descriptor) : deleteProperty(object, key));

/**
 * @param {object} object
 * @param {string | symbol} key
 */
function leaked(object, key) {
  state.current.finish("unknown", `a change of ${originals.get(object)?.name}.${String(key)} that other clients see is not simulated; keep that state in a module`);
}

/**
 * Puts the changes of the current process in place. A property that both processes have only gets another value,
 * because V8 discards compiled code when one is removed.
 */
function enter() {
  const p = state.current;
  if (p === owner) return;
  owner.changes = new Map();
  for (const object of changing) {
    const original = /** @type {Original} */ (originals.get(object));
    const [left, wanted] = [new Map(), p.changes.get(object)];
    for (const key of changedKeys(object, original)) {
      left.set(key, getOwnPropertyDescriptor(object, key));
      if (!wanted?.has(key) && !put(object, key, original.descriptors.get(key))) leaked(object, key);
    }
    for (const [key, own] of wanted ?? []) if (!put(object, key, own)) leaked(object, key);
    owner.changes.set(object, left);
  }
  owner = p;
}

/** Looks for objects that the current process is the first to change. */
function leave() {
  const isAuthorKnown = ++steps <= FIRST_STEPS || state.current.loadedModule;
  state.current.loadedModule = false;
  if (!isAuthorKnown && steps % INTERVAL !== 0) return;
  for (const [object, original] of originals) {
    const [key] = changing.has(object) ? [] : changedKeys(object, original);
    if (key === undefined) continue;
    changing.add(object);
    if (!isAuthorKnown) leaked(object, key);
  }
}

/**
 * Keeps a new property of a shared object removable. reflect-metadata, for one, defines a permanent one.
 * @param {{defineProperty: (object: any, key: PropertyKey, descriptor: PropertyDescriptor) => unknown}} owner
 */
function keepRemovable(owner) {
  const real = owner.defineProperty;
  owner.defineProperty = (object, key, descriptor) => {
    const isAdded = originals.has(object) && !originals.get(object)?.descriptors.has(/** @type {string} */ (key));
    if (isAdded) changing.add(object);
    return real(object, key, isAdded ? { ...descriptor, configurable: true } : descriptor);
  };
}

function isolateEnvironment() {
  const real = { ...process.env };
  const copy = () => new Proxy({ ...real, HOSTNAME: state.current.machine.host }, { set: (env, name, value) => Reflect.set(env, name, String(value)) });
  defineProperty(process, "env", { get: () => (state.current.env ??= copy()), set: (env) => (state.current.env = env) });
}

/** It must run after the shim has made its own changes. */
function install() {
  isolateEnvironment();
  keepRemovable(Object);
  keepRemovable(Reflect);
  const names = "globalThis process console Array BigInt Buffer Date Error Function JSON Map Math Number Object Promise Reflect RegExp Set String Symbol";
  for (const name of names.split(" ")) watch(Reflect.get(globalThis, name), name);
}

module.exports = { watch, enter, leave, install };
