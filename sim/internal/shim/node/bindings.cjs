// Keeps the exports of a file live if it was compiled to CommonJS. Node would give an ES module only a copy of them.
"use strict";

/** @type {WeakMap<object, (() => void)[]>} the functions that copy each object of exports */
const copiers = new WeakMap();

/** @param {object} exports */
const update = (exports) => copiers.get(exports)?.forEach((copy) => copy());

/**
 * Calls copy after each assignment to an export, and at each update.
 * @param {object} exports
 * @param {() => void} copy
 */
function follow(exports, copy) {
  copiers.set(exports, [...(copiers.get(exports) ?? []), copy]);
  for (const [name, property] of Object.entries(Object.getOwnPropertyDescriptors(exports))) {
    if (!property.writable || !property.configurable) continue;
    const set = (/** @type {unknown} */ value) => {
      property.value = value;
      update(exports);
    };
    Object.defineProperty(exports, name, { get: () => property.value, set });
  }
}

module.exports = { follow, update };
