// Gives each simulated process its own copy of each module, so that none sees another's variables.
// The Redis clients and a few libraries are exceptions: they keep no state in their modules, and take long to load.
//
// Node resolves and the project's compiler compiles, but neither Node's loader nor a bundler can make the copies.
// A URL for each process still gives all of them one copy of a CommonJS module.
// An esbuild bundle lacks decorator metadata, each file's __dirname and any computed require.
"use strict";
const fs = require("node:fs");
const Module = require("node:module");
const path = require("node:path");
const { fileURLToPath, pathToFileURL } = require("node:url");
const vm = require("node:vm");
const bindings = require("./bindings.cjs");
const { CLIENT } = require("./frames.cjs");
const globals = require("./globals.cjs");
const loading = require("./loading.cjs");
const packages = require("./packages.cjs");
const { state, outside } = require("./process.cjs");
const project = require("./project.cjs");
const { cached, textOf, isInstalled, nearest, thrownIn, transpiled } = require("./sources.cjs");
const typescript = require("./typescript.cjs");

const { createRequire, isBuiltin } = Module;

/** These have hundreds of files, and neither draw a random number nor keep a counter, a cache or a connection. */
const STATELESS = /\/node_modules\/(rxjs\/dist\/cjs\/|validator\/(index\.js|lib\/)|libphonenumber-js\/.*\.cjs$)/;

/** @type {(specifier: string, parent: string) => string} import.meta.resolve */
let resolveURL;

/** @param {string} file */
const sourceOf = (file) => transpiled.get(file) ?? textOf(file);
const realRequire = cached((file) => createRequire(file));

/**
 * Caches a step of loading.
 * @template T
 * @param {(key: string) => T} compute
 */
const loadedOnce = (compute) => cached((key) => loading.now(() => compute(key)));

/**
 * Adds a remedy to the error for a missing module. Packages that probe for an optional one read Node's message.
 * @param {NodeJS.ErrnoException} error
 * @param {string} specifier
 * @param {string} parent
 */
function notFound(error, specifier, parent) {
  if (error.code === "ENOENT") Object.assign(error, { code: "ERR_MODULE_NOT_FOUND", message: `Cannot find module '${specifier}'` });
  if (isInstalled(parent) || !error.code?.endsWith("MODULE_NOT_FOUND")) return error;
  const named = project.packageOf(specifier, parent);
  const folder = named?.folder;
  let remedy = "if your build generates or resolves it, run the build and import its output";
  if (named && !folder) remedy = "install it, or import the project's build if it is an alias";
  if (named && !folder && nearest(".pnp.cjs", path.dirname(parent))) remedy = 'simrun cannot load from Yarn\'s archives, so set "nodeLinker: node-modules" in .yarnrc.yml, and run yarn install';
  if (folder && !isInstalled(folder)) remedy = `build the package in ${path.relative("", folder) || "."} first`;
  error.message = `Cannot find module '${specifier}'; ${remedy}`;
  Error.captureStackTrace(error, loading.now); // Node's resolver has filled the stack, which left out the caller
  return error;
}

/**
 * Returns a cached resolver. The project's rules come first in a file that its compiler handles, and last in its other files.
 * @param {(specifier: string, parent: string) => string} asNode
 */
function resolver(asNode) {
  return cached((parent) =>
    loadedOnce((specifier) => {
      const inProject = () => (isBuiltin(specifier) || isInstalled(parent) ? undefined : project.resolve(specifier, parent));
      const first = transpiled.has(parent) ? inProject() : undefined;
      if (first && !first.isPackage) return fs.realpathSync(first.file);
      try {
        return asNode(specifier, parent);
      } catch (error) {
        const last = (first ?? inProject())?.file ?? (Object(error).code === "ENOENT" ? project.sourceFor(Object(error).path) : undefined);
        if (!last) throw notFound(Object(error), specifier, parent);
        return fs.realpathSync(last);
      }
    }),
  );
}

const requiredBy = resolver((specifier, parent) => realRequire(parent).resolve(specifier));
const importedBy = resolver((specifier, parent) => {
  const url = resolveURL(specifier, pathToFileURL(parent).href);
  if (!url.startsWith("file:")) return url;
  const file = fs.realpathSync(fileURLToPath(url));
  return fs.statSync(file).isDirectory() ? requiredBy(parent)(specifier) : file;
});

/** @type {(folder: string) => string | undefined} the "type" in the nearest package.json */
const packageType = cached((folder) => {
  const manifest = nearest("package.json", folder);
  return manifest && JSON.parse(textOf(manifest)).type;
});

const searchPaths = cached((file) => realRequire(file).resolve.paths("package") ?? []);

const compiled = cached((file) => {
  const parameters = ["exports", "require", "module", "__filename", "__dirname"];
  return vm.compileFunction(sourceOf(file).replace(/^#!/, "//"), parameters, { filename: file, importModuleDynamically: importerFor(file) });
});

const formatOf = loadedOnce((file) => {
  packages.note(file);
  const extension = path.extname(file);
  if (isBuiltin(file) || CLIENT.test(file) || STATELESS.test(file) || extension === ".node") return "shared";
  if (extension === ".json") return "json";
  const declared = { ".cjs": "commonjs", ".cts": "commonjs", ".mjs": "module", ".mts": "module" }[extension] ?? packageType(path.dirname(file));
  if (!typescript.needsCompiler(file, declared)) return declared ?? (hasModuleSyntax(file) ? "module" : "commonjs");
  if (declared !== "module") {
    transpiled.set(file, typescript.transpile(file, false));
    if (!hasModuleSyntax(file)) return "commonjs";
  }
  transpiled.set(file, typescript.transpile(file, true));
  return "module";
});

/** @param {string} file */
function hasModuleSyntax(file) {
  try {
    compiled(file);
    return false;
  } catch (error) {
    return /import statement|'export'|import\.meta|await is only/.test(String(error));
  }
}

/** Loads a module for all processes. What it does meanwhile belongs to none of them. */
const shared = loadedOnce((file) => {
  const exports = outside(() => realRequire(process.execPath)(file));
  globals.watch(exports, isBuiltin(file) ? file : path.relative("", file));
  if (STATELESS.test(file)) globals.watch(exports.config, "the config of RxJS");
  return exports;
});

/** The main module is the application's own, so no file of the lock starts the application. */
const main = () => ({ id: ".", filename: process.argv[1], path: path.dirname(process.argv[1] ?? ""), paths: [], children: [], exports: {} });

/**
 * Returns the function require of a file.
 * @param {string} file
 */
function requireFor(file) {
  const require = (/** @type {string} */ specifier) => exportsOf(requiredBy(file)(specifier), file);
  const p = state.current;
  require.resolve = realRequire(file).resolve;
  require.cache = p.required;
  require.extensions = p.extensions ??= { ...realRequire(file).extensions };
  require.main = p.main ??= main();
  return require;
}

/**
 * Returns the exports of a module as require does.
 * @param {string} file
 * @param {string} [parent]
 * @returns {any}
 */
function exportsOf(file, parent = "") {
  const [format, { required }] = [formatOf(file), state.current];
  if (format === "shared") return shared(file);
  if (required[file]) return required[file].exports;
  state.current.loadedModule = true;
  if (format === "module") return (required[file] = { exports: loading.now(() => requireModule(file)) }).exports;
  const [require, folder] = [requireFor(file), path.dirname(file)];
  const exports = format === "json" ? JSON.parse(sourceOf(file)) : {};
  const own = { id: file, filename: file, path: folder, paths: [...searchPaths(file)], parent: required[parent] ?? require.main, children: [], loaded: false, exports, require };
  required[file] = own;
  try {
    if (format !== "json") loading.now(() => compiled(file).call(exports, exports, require, own, file, folder));
  } catch (error) {
    delete required[file];
    throw error;
  }
  own.loaded = true;
  bindings.update(own.exports);
  return own.exports;
}

/** @type {(m: any) => string[]} */
const specifiersOf = (m) => m.moduleRequests.map((/** @type {{specifier: string}} */ request) => request.specifier);

/**
 * Yields the parts of a graph for the caller to link and start, and the root last. A CommonJS module must run
 * before it can be linked, and an earlier import may prepare its environment, so the graph cannot be linked at once.
 * @param {string} root
 * @returns {Generator<vm.Module>}
 */
function* inImportOrder(root) {
  const seen = new Set();
  /** @type {string[]} the files that are being visited, or are in a cycle with one that is */ const open = [];
  /** @type {vm.Module[]} */ const ready = [];
  /**
   * @param {string} file
   * @returns {Generator<vm.Module, number>} the lowest index in `open` that the file leads to
   */
  function* visit(file) {
    if (seen.has(file)) return open.includes(file) ? open.indexOf(file) : Infinity;
    seen.add(file);
    if (formatOf(file) === "commonjs") yield* ready.splice(0);
    const m = moduleOf(file);
    if (formatOf(file) !== "module" || m.status !== "unlinked") return Infinity;
    const index = open.push(file) - 1;
    let lowest = index;
    for (const specifier of specifiersOf(m)) lowest = Math.min(lowest, yield* visit(importedFile(specifier, file)));
    if (lowest === index) {
      open.length = index;
      ready.push(m);
    }
    return lowest;
  }
  yield* visit(root);
  yield moduleOf(root);
}

/**
 * Runs a linked module until it ends or awaits.
 * @param {vm.Module} m
 */
function start(m) {
  m.evaluate().catch(() => {}); // the module keeps its error
  if (m.status === "errored") throw m.error;
}

/**
 * Links an ES module and its imports without waiting.
 * @param {any} root
 */
function linkNow(root) {
  const all = new Set([root]);
  for (const m of all) {
    if (m.status !== "unlinked" || !(m instanceof vm.SourceTextModule)) continue;
    const imports = specifiersOf(m).map((specifier) => dependency(specifier, m));
    m.linkRequests(imports);
    for (const imported of imports) all.add(imported);
  }
  root.instantiate();
}

/**
 * Returns the exports of an ES module as require does.
 * @param {string} file
 */
function requireModule(file) {
  for (const m of inImportOrder(file)) {
    try {
      if (m.status === "unlinked") linkNow(m);
    } catch (error) {
      throw placeMissingExport(error);
    }
    start(m);
  }
  const { namespace } = moduleOf(file);
  if ("module.exports" in namespace) return namespace["module.exports"];
  return "default" in namespace ? Object.setPrototypeOf({ __esModule: true }, namespace) : namespace;
}

/** Node finds the exports of CommonJS in its text, so a name counts even if its assignment has not run. */
const assignedIn = cached((file) => {
  const text = formatOf(file) === "commonjs" ? sourceOf(file) : "";
  return [...text.matchAll(/\bexports(?:\.([\w$]+)|\[["']([\w$]+)["']\])\s*=(?!=)/g)].map(([, name, quoted]) => String(name ?? quoted));
});

/**
 * Returns the names that an ES module may import from any other.
 * @param {string} file
 * @param {object} exports
 */
function namesOf(file, exports) {
  if (isBuiltin(file)) return Object.keys(exports);
  const ofAnyFunction = typeof exports === "function" ? ["length", "name", "prototype", "arguments", "caller"] : [];
  // A hidden getter often loads an optional package.
  const own = Object.entries(Object.getOwnPropertyDescriptors(exports)).filter(([name, d]) => d.enumerable || (!d.get && !ofAnyFunction.includes(name)));
  return [...new Set([...own.map(([name]) => name), ...assignedIn(file)])];
}

/**
 * Lets an ES module import the exports of any other.
 * @param {string} file
 */
function synthetic(file) {
  const exports = exportsOf(file);
  const names = namesOf(file, Object(exports)).filter((name) => name !== "default");
  const wasModule = transpiled.has(file) && exports?.__esModule;
  return new vm.SyntheticModule(["default", ...names], function () {
    const copy = () => {
      for (const name of ["default", ...names]) {
        const isWholeModule = name === "default" && !(wasModule && "default" in exports);
        try {
          this.setExport(name, isWholeModule ? exports : exports[name]);
        } catch {
          // As in Node, a getter that throws leaves its export undefined.
        }
      }
    };
    copy();
    if (wasModule) bindings.follow(exports, copy);
  });
}

/**
 * @param {string} file
 * @returns {vm.Module}
 */
function moduleOf(file) {
  const { modules } = state.current;
  if (!modules.has(file)) {
    state.current.loadedModule = true;
    modules.set(file, formatOf(file) === "module" ? sourceText(file) : synthetic(file));
  }
  return modules.get(file);
}

/** @param {string} file */
function sourceText(file) {
  const url = pathToFileURL(file).href;
  const resolve = (/** @type {string} */ specifier) => resolveURL(specifier, url);
  try {
    return new vm.SourceTextModule(sourceOf(file), {
      identifier: file,
      importModuleDynamically: importerFor(file),
      initializeImportMeta: (meta) => Object.assign(meta, { url, filename: file, dirname: path.dirname(file), resolve }),
    });
  } catch (error) {
    // Node does not tell the line.
    throw new SyntaxError(`${error instanceof Error ? error.message : error}; node --check ${path.relative("", file)} shows where`, { cause: error });
  }
}

/**
 * @param {string} file
 * @returns {Promise<vm.Module>}
 */
async function evaluated(file) {
  const [loaded, p] = [moduleOf(file), state.current];
  // Node cannot link two graphs at once if they have a module in common.
  const link = async () => {
    for (const m of inImportOrder(file)) {
      if (m.status === "unlinked") await m.link(dependency).catch((error) => Promise.reject(placeMissingExport(error)));
      start(m);
    }
  };
  await (p.linking = p.linking.then(link, link));
  await loaded.evaluate();
  return loaded;
}

/**
 * Returns the file that a static import names.
 * @param {string} specifier
 * @param {string} parent
 */
function importedFile(specifier, parent) {
  try {
    return importedBy(parent)(specifier);
  } catch (error) {
    throw thrownIn(/** @type {Error} */ (error), parent, Math.max(...[`"${specifier}"`, `'${specifier}'`].map((text) => textOf(parent).indexOf(text))));
  }
}

/** @type {(specifier: string, parent: vm.Module) => vm.Module} */
const dependency = (specifier, parent) => moduleOf(importedFile(specifier, parent.identifier));

/**
 * Gives the error for a missing export its line. A file that is compiled alone cannot know that a name is a type.
 * @param {any} error
 */
function placeMissingExport(error) {
  const [, specifier, name] = /module '(.*)' does not provide an export named '(.*)'$/.exec(error?.message) ?? [];
  if (!name) return error;
  for (const file of [...state.current.modules.keys()].filter((known) => formatOf(known) === "module")) {
    const statements = [...textOf(file).matchAll(/\b(import|export)\s+(?!type\b)([\w$,\s]*\{[^}]*\})\s*from\s*["'](.*?)["']/g)];
    const found = statements.find(([, , names = "", from]) => from === specifier && names.replace(/\btype\s+[\w$]+/g, "").split(/[^\w$]+/).includes(name));
    if (!found) continue;
    if (typescript.isTypeScript(file)) error.message += `; if ${name} is a type, write "${found[1]} type { ${name} }"`;
    return thrownIn(error, file, found.index);
  }
  return error;
}

/** @param {string} parent */
const importerFor = (parent) => (/** @type {string} */ specifier) => {
  const file = importedBy(parent)(specifier);
  const isLoaded = state.current.modules.get(file)?.status === "evaluated";
  return isLoaded ? evaluated(file) : loading.until(() => loading.now(() => evaluated(file)));
};

/**
 * Returns the exports of the adapter in the running process.
 * @param {string} adapter
 * @returns {Promise<any>}
 */
async function load(adapter) {
  const file = fs.realpathSync(adapter);
  return formatOf(file) === "module" ? (await evaluated(file)).namespace : exportsOf(file);
}

/** @param {typeof resolveURL} resolve */
function install(resolve) {
  resolveURL = resolve;
  Reflect.set(Module, "createRequire", (/** @type {string | URL} */ file) => requireFor(String(file).startsWith("file:") ? fileURLToPath(file) : String(file)));
}

module.exports = { load, install };
