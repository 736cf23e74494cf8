// Reads a project's tsconfig.json and finds its modules. The project's own compiler does both if it has an API.
"use strict";
const fs = require("node:fs");
const { createRequire } = require("node:module"); // the loader replaces it later
const path = require("node:path");
const vm = require("node:vm");
const { outside } = require("./process.cjs");
const { cached, textOf, isFile, nearest } = require("./sources.cjs");

/** @typedef {Record<string, any>} Options the compilerOptions */
/** @typedef {{file: string, isPackage?: boolean}} Found */

/** @type {(name: string) => (folder: string) => string | undefined} the main file of an installed package */
const packageIn = cached((name) =>
  cached((folder) => {
    try {
      return createRequire(`${folder}/`).resolve(name);
    } catch {
      return undefined;
    }
  }),
);

/** @type {(main: string) => any} */
const tool = cached((main) => {
  try {
    return outside(() => {
      process.env.ESBUILD_WORKER_THREADS = "0"; // no thread can run here
      return createRequire(main)(main);
    });
  } catch {
    return undefined; // it may lack its native part
  }
});

/**
 * Returns the exports of a package that is installed for a file, if any.
 * @param {string} name
 * @param {string} file
 */
function installed(name, file) {
  const main = packageIn(name)(path.dirname(file));
  return main && tool(main);
}

/**
 * Returns TypeScript's API. Version 7 is a native program, and has none.
 * @param {string} file
 */
const apiFor = (file) => ["typescript", "@typescript/typescript6"].map((name) => installed(name, file)).find((ts) => ts?.transpileModule);

/** @type {(folder: string) => string | undefined} */
const configIn = cached((folder) => nearest("tsconfig.json", folder));

/**
 * Returns the error for a broken configuration. It has no stack, because no line of code is at fault.
 * @param {string} config
 * @param {unknown} line
 * @param {string} message
 */
const mistakeIn = (config, line, message) => Object.assign(new SyntaxError(`${path.relative("", config)}${line ? `:${line}` : ""}: ${message}`), { stack: "" });

/**
 * Reports whether a diagnostic is about broken JSON or a broken `extends`. An unknown option changes nothing here.
 * @param {{code: number}} diagnostic
 */
const isFatal = ({ code }) => (code < 2000 && code !== 1327) || [5083, 6053, 18000].includes(code);

/** @type {(ts: any) => (config: string) => {options: Options, fileNames: string[], projectReferences?: {path: string}[]}} */
const parsedBy = cached((/** @type {any} */ ts) =>
  cached((config) => {
    const fail = (/** @type {any} */ { messageText, file, start }) => {
      throw mistakeIn(file?.fileName ?? config, file && file.getLineAndCharacterOfPosition(start).line + 1, ts.flattenDiagnosticMessageText(messageText, " "));
    };
    const host = { ...ts.sys, onUnRecoverableConfigFileDiagnostic: fail };
    const parse = (/** @type {object} */ changes) => ts.getParsedCommandLineOfConfigFile(config, {}, { ...host, ...changes });
    const parsed = parse({ readDirectory: () => [] }); // a large project takes long to list
    ts.getConfigFileParsingDiagnostics(parsed).filter(isFatal).forEach(fail);
    let files;
    return Object.defineProperty(parsed, "fileNames", { get: () => (files ??= parse({}).fileNames) });
  }),
);

/**
 * Returns the options of the project that has a file, as an editor finds it: the nearest, or one of its references.
 * @param {any} ts
 * @param {string} config
 * @param {string} file
 */
function optionsByCompiler(ts, config, file) {
  const root = parsedBy(ts)(config);
  if (!root.projectReferences?.length || root.fileNames.includes(file)) return root.options;
  const projects = new Set([root]);
  for (const { projectReferences = [] } of projects) {
    for (const other of projectReferences.map(ts.resolveProjectReferencePath).map(String).filter(isFile)) projects.add(parsedBy(ts)(other));
  }
  // An adapter is often in no project, and is meant for the first one that has files.
  const all = [...projects];
  const owner = all.find((p) => p.fileNames.includes(file)) ?? (root.options.paths ? root : all.find((p) => p.fileNames.length > 0));
  return (owner ?? root).options;
}

/**
 * Without a compiler's API, reads a configuration and those that it extends.
 * @param {string} config
 * @param {string} root the folder of the configuration that applies
 * @returns {Options}
 */
function optionsIn(config, root) {
  const { extends: parents = [], compilerOptions: own = {} } = readConfig(config, root);
  if (own.baseUrl) own.baseUrl = path.resolve(path.dirname(config), own.baseUrl);
  if (own.paths) own.pathsBasePath = path.dirname(config);
  const inherited = [parents].flat().map((name) => {
    const folders = name.startsWith(".") ? [path.dirname(config)] : (createRequire(config).resolve.paths(name) ?? []);
    const candidates = folders.flatMap((folder) => ["", ".json", "/tsconfig.json"].map((ending) => path.resolve(folder, name + ending)));
    return optionsIn(fs.realpathSync(candidates.find(isFile) ?? createRequire(config).resolve(name)), root);
  });
  return Object.assign({}, ...inherited, own);
}

/**
 * The file may have comments and trailing commas, as JavaScript does.
 * @param {string} config
 * @param {string} root
 */
function readConfig(config, root) {
  try {
    return vm.runInThisContext(`(${textOf(config).replaceAll("${configDir}", () => root).trimEnd() || "{}"}\n)`, config);
  } catch (error) {
    throw mistakeIn(config, /^.*:(\d+)\n/.exec(Object(error).stack)?.[1], Object(error).message);
  }
}

const optionsWithoutCompiler = cached((config) => optionsIn(config, path.dirname(config)));

/** @type {(file: string) => Options | undefined} */
const optionsFor = cached((file) => {
  const config = configIn(path.dirname(file));
  if (!config) return undefined;
  const ts = apiFor(file);
  return ts ? outside(() => optionsByCompiler(ts, config, file)) : optionsWithoutCompiler(config);
});

/**
 * Returns the file that a path names, which may lack its extension or have that of the compiled file.
 * @param {string} [base]
 */
function sourceFor(base) {
  if (!base) return undefined;
  const endings = [".ts", ".tsx", ".js", ".jsx", ".json", "/index.ts", "/index.tsx", "/index.js", "/index.jsx"];
  const candidates = [base.replace(/\.([cm]?)js$/, ".$1ts"), base.replace(/\.jsx?$/, ".tsx"), base, ...endings.map((ending) => base + ending)];
  return candidates.find((file) => isFile(file) && !isDeclaration(file));
}

/** @param {string} file */
const isDeclaration = (file) => /\.d\.[cm]?ts$/.test(file);

/**
 * Returns the paths that the best pattern of `paths` gives for a specifier.
 * @param {string} specifier
 * @param {Record<string, string[]>} paths
 */
function aliasesOf(specifier, paths) {
  if (Object.hasOwn(paths, specifier)) return paths[specifier] ?? [];
  for (const pattern of Object.keys(paths).sort((a, b) => b.indexOf("*") - a.indexOf("*"))) {
    const [prefix = "", suffix] = pattern.split("*");
    if (suffix === undefined || !specifier.startsWith(prefix) || !specifier.endsWith(suffix)) continue;
    return paths[pattern]?.map((target) => target.replace("*", () => specifier.slice(prefix.length, specifier.length - suffix.length))) ?? [];
  }
  return [];
}

/**
 * Splits a specifier that names a package. The folder is missing if the package is not installed.
 * @param {string} specifier
 * @param {string} parent
 */
function packageOf(specifier, parent) {
  const name = /^(@[^/]+\/)?[^./][^/]*/.exec(specifier)?.[0];
  if (!name) return undefined;
  const link = createRequire(parent).resolve.paths(name)?.map((folder) => path.join(folder, name)).find(fs.existsSync);
  return { folder: link && fs.realpathSync(link), subpath: `.${specifier.slice(name.length)}` };
}

/**
 * Returns the paths that a package exports under `customConditions`, by which a workspace runs without a build.
 * @param {string} specifier
 * @param {string} parent
 * @param {string[]} custom
 */
function exportedUnder(specifier, parent, custom) {
  const { folder, subpath = "" } = packageOf(specifier, parent) ?? {};
  if (!folder || !isFile(`${folder}/package.json`)) return [];
  const exports = JSON.parse(textOf(`${folder}/package.json`)).exports ?? {};
  const conditions = [...custom, "node", "import", "default"];
  /** @type {(target: any) => string[]} */
  const targets = (target) => (typeof target === "string" ? [target] : Object.keys(target ?? {}).flatMap((key) => (conditions.includes(key) ? targets(target[key]) : [])));
  const entries = Object.entries(Object.keys(exports)[0]?.startsWith(".") ? exports : { ".": exports });
  return aliasesOf(subpath, Object.fromEntries(entries.map(([key, target]) => [key, targets(target)]))).map((target) => path.join(folder, target));
}

/**
 * @param {string} specifier
 * @param {string} parent
 * @returns {Found | undefined}
 */
function resolveWithoutCompiler(specifier, parent) {
  const { baseUrl, pathsBasePath, paths = {}, customConditions } = optionsFor(parent) ?? {};
  const aliases = () => aliasesOf(specifier, paths).map((target) => path.resolve(baseUrl ?? pathsBasePath, target));
  const candidates = /^[./]/.test(specifier) ? [path.resolve(path.dirname(parent), specifier)] : [...aliases(), baseUrl && path.resolve(baseUrl, specifier)];
  const file = candidates.map(sourceFor).find(Boolean);
  if (file) return { file };
  const exported = customConditions && exportedUnder(specifier, parent, customConditions).find(isFile);
  return exported ? { file: exported, isPackage: true } : undefined;
}

/** @type {(ts: any) => (options: Options | undefined) => (specifier: string, parent: string) => Found | undefined} */
const resolverOf = cached((/** @type {any} */ ts) =>
  cached((/** @type {Options | undefined} */ own) => {
    // A bundler's rules accept what all others do. Declarations are hidden, because they cannot run.
    const moduleResolution = ts.ModuleResolutionKind.Bundler ?? ts.ModuleResolutionKind.NodeJs;
    const options = { ...own, module: ts.ModuleKind.ESNext, moduleResolution, allowJs: true, resolveJsonModule: true, traceResolution: false };
    const host = { ...ts.sys, fileExists: (/** @type {string} */ file) => !isDeclaration(file) && ts.sys.fileExists(file) };
    const known = ts.createModuleResolutionCache(process.cwd(), String, options);
    return (/** @type {string} */ specifier, /** @type {string} */ parent) => {
      const found = ts.resolveModuleName(specifier, parent, options, host, known).resolvedModule;
      // Node and TypeScript choose by different conditions among the files of a package.json.
      return found && { file: found.resolvedFileName, isPackage: found.isExternalLibraryImport || specifier.startsWith("#") && /js$/.test(found.extension) };
    };
  }),
);

/**
 * Finds a module as TypeScript does. For a package, Node's own answer is the better one.
 * @param {string} specifier
 * @param {string} parent
 */
function resolve(specifier, parent) {
  const ts = apiFor(parent);
  // The compiler knows only the extensions that it can check.
  return (ts && resolverOf(ts)(optionsFor(parent))(specifier, parent)) || resolveWithoutCompiler(specifier, parent);
}

module.exports = { packageIn, packageOf, installed, apiFor, optionsFor, sourceFor, resolve };
