// Loads the other modules of the shim, whose source simrun sends.
"use strict";
{
  const fs = require("node:fs");
  const vm = require("node:vm");

  if (parseInt(process.versions.node) < 26) {
    console.error("simrun needs Node 26 or later; set SIMRUN_NODE to a newer interpreter");
    process.exit(1);
  }

  const chunks = [];
  do {
    const chunk = Buffer.alloc(1 << 16);
    const size = fs.readSync(3, chunk) || process.exit(0);
    chunks.push(chunk.subarray(0, size));
  } while (chunks.at(-1)?.at(-1) !== 10);
  /** @type {{sources: Record<string, string>, adapter: string}} */
  const greeting = JSON.parse(Buffer.concat(chunks).toString());

  /** @type {Map<string, {exports: any}>} */
  const modules = new Map();
  /** @param {string} name */
  const load = (name) => {
    if (!name.startsWith("./")) return require(name);
    let loaded = modules.get(name);
    if (!loaded) {
      modules.set(name, (loaded = { exports: {} }));
      const source = greeting.sources[name.slice(2)] ?? "";
      vm.compileFunction(source, ["module", "require"], { filename: `simrun:${name.slice(2)}` })(loaded, load);
    }
    return loaded.exports;
  };
  // Only an ES module can resolve an import, and node -e makes the built-in modules global.
  const resolver = "data:text/javascript,export default import.meta.resolve";
  import(resolver).then((resolve) => {
    for (const name of require("node:module").builtinModules) {
      if (!["console", "crypto", "process"].includes(name)) Reflect.deleteProperty(globalThis, name);
    }
    load("./server.cjs").serve(greeting, resolve.default);
  });
}
