"use strict";
// Starts the compiled simulator that the first message brings. It then takes over onmessage.
importScripts("wasm_exec.js");

const MAX_MEMORY = 768 << 20;

// A run that advances is not endless: simrun bounds its commands, and its history counts as memory.
var onadvance = () => postMessage('{"partial":true}');

onmessage = async (/** @type {MessageEvent<WebAssembly.Module>} */ { data }) => {
  try {
    const go = new Go(), imports = go.importObject.gojs, grown = imports["runtime.resetMemoryDataView"];
    // A script that fills the memory must end this worker before the browser ends the tab.
    imports["runtime.resetMemoryDataView"] = (sp) => {
      const memory = /** @type {WebAssembly.Memory} */ (instance.exports.mem);
      if (memory.buffer.byteLength > MAX_MEMORY) throw new Error("the run needs too much memory");
      grown(sp);
    };
    const instance = await WebAssembly.instantiate(data, go.importObject);
    await go.run(instance);
    throw new Error("the run crashed");
  } catch (error) {
    reportError(error);
  }
};
