// Lists the installed packages and the project's files that a lock has loaded.
"use strict";
const { isFile, textOf } = require("./sources.cjs");

/** @type {Map<string, string>} the package.json, by name */
const manifests = new Map();

/** @type {Set<string>} */
const sources = new Set();

/** @param {string} file is being loaded */
function note(file) {
  const [folder, name] = /^.*\/node_modules\/((?:@[^/]+\/)?[^/]+)\//.exec(file) ?? [];
  if (name) manifests.set(name, `${folder}package.json`);
  else if (file.startsWith("/")) sources.add(file);
}

/** @param {string} manifest */
const versionIn = (manifest) => (isFile(manifest) ? String(JSON.parse(textOf(manifest)).version ?? "") : "");

const versions = () => Object.fromEntries([...manifests].map(([name, manifest]) => [name, versionIn(manifest)]));

module.exports = { note, sources, versions };
