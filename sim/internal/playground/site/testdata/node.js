// Runs the simulator of the site in the current folder. It reads a JSON list of requests and
// prints the list of the histories' hashes.
const fs = require("node:fs"), path = require("node:path"), zlib = require("node:zlib");
require(path.resolve("wasm_exec.js"));

const next = () => new Promise((resolve) => (globalThis.postMessage = resolve));

(async () => {
  const go = new Go(), ready = next(), hashes = [];
  const { instance } = await WebAssembly.instantiate(zlib.gunzipSync(fs.readFileSync("engine.wasm.gz")), go.importObject);
  go.run(instance);
  await ready;
  for (const request of JSON.parse(fs.readFileSync(0, "utf8"))) {
    const reply = next();
    onmessage({ data: JSON.stringify(request) });
    const { value, error } = JSON.parse(await reply);
    hashes.push(error || value.hash);
  }
  process.stdout.write(JSON.stringify(hashes), () => process.exit());
})();
