// Reads source files, and finds the original line of compiled code.
"use strict";
const fs = require("node:fs");
const { SourceMap } = require("node:module");
const path = require("node:path");
const { fileURLToPath, pathToFileURL } = require("node:url");
const vm = require("node:vm");

/**
 * @template T
 * @template [K=string]
 * @param {(key: K) => T} compute
 * @returns {(key: K) => T}
 */
function cached(compute) {
  const known = new Map();
  return (key) => {
    let value = known.get(key);
    if (value === undefined && !known.has(key)) known.set(key, (value = compute(key)));
    return value;
  };
}

const textOf = cached((file) => fs.readFileSync(file, "utf8").replace(/^\uFEFF/, ""));

/** @param {string} file */
const isFile = (file) => fs.existsSync(file) && fs.statSync(file).isFile();

/** @param {string} file */
const isInstalled = (file) => file.includes("/node_modules/");

/**
 * Returns the file with a name in a folder or above it.
 * @param {string} name
 * @param {string} folder
 * @returns {string | undefined}
 */
function nearest(name, folder) {
  if (isFile(path.join(folder, name))) return path.join(folder, name);
  return path.dirname(folder) === folder ? undefined : nearest(name, path.dirname(folder));
}

/**
 * Gives an error a place in the text of a file, in the place of its stack.
 * @param {Error} error
 * @param {string} file
 * @param {number} offset
 */
function thrownIn(error, file, offset) {
  const line = textOf(file).slice(0, Math.max(offset, 0)).split("\n").length;
  return Object.assign(error, { stack: `${file}:${line}:0` });
}

/**
 * Reports whether the running Node knows all the syntax of some code.
 * @param {string} code
 * @param {boolean} isModule
 */
function parses(code, isModule) {
  try {
    return Boolean(isModule ? new vm.SourceTextModule(code) : vm.compileFunction(code.replace(/^#!/, "//")));
  } catch {
    return false;
  }
}

/** @type {Map<string, string>} the JavaScript that runs in the place of each file that needs a compiler */
const transpiled = new Map();

const mapOf = cached((file) => {
  try {
    const link = [...(transpiled.get(file) ?? textOf(file)).matchAll(/\/\/# sourceMappingURL=(\S+)/g)].at(-1)?.[1];
    if (!link) return undefined;
    const isInline = link.startsWith("data:");
    const base = isInline ? pathToFileURL(file) : new URL(link, pathToFileURL(file));
    const payload = JSON.parse(isInline ? Buffer.from(link.slice(link.indexOf(",") + 1), "base64").toString() : textOf(fileURLToPath(base)));
    const sourceFile = cached((source) => {
      if (transpiled.has(file)) return file;
      const found = source.startsWith("file:") ? fileURLToPath(source) : path.resolve(path.dirname(fileURLToPath(base)), payload.sourceRoot ?? "", source);
      return isFile(found) ? found : undefined;
    });
    return { lines: new SourceMap(payload), sourceFile };
  } catch {
    return undefined; // the compiled line is still of use
  }
});

/**
 * Returns a place as FILE:LINE, in the original file if that exists. A package keeps the lines that it ships.
 * @param {string} file
 * @param {number} line
 * @param {number} column is 0 for a place that needs no mapping
 */
function placeOf(file, line, column) {
  const map = column === 0 || (isInstalled(file) && !transpiled.has(file)) ? undefined : mapOf(file);
  const entry = map?.lines.findEntry(line - 1, column - 1);
  if (!entry || !("originalSource" in entry) || !entry.originalSource) return `${file}:${line}`;
  const original = map?.sourceFile(entry.originalSource);
  return original ? `${original}:${entry.originalLine + 1}` : `${file}:${line}`;
}

module.exports = { cached, textOf, isFile, isInstalled, nearest, thrownIn, parses, transpiled, placeOf };
