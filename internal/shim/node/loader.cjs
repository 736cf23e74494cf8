// Gives each simulated process its own copy of each module, so that none sees another's variables.
// The Redis clients and a few libraries are exceptions: they keep no state in their modules, and take long to load.
"use strict";
const fs = require("node:fs");
const Module = require("node:module");
const path = require("node:path");
const { fileURLToPath, pathToFileURL } = require("node:url");
const vm = require("node:vm");
const { CLIENT } = require("./frames.cjs");
const globals = require("./globals.cjs");
const loading = require("./loading.cjs");
const { state, outside, unsupported } = require("./process.cjs");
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
 * Returns a cached resolver. The project's rules come first in TypeScript, and last in its JavaScript.
 * @param {(specifier: string, parent: string) => string} asNode
 */
function resolver(asNode) {
  return cached((parent) =>
    loadedOnce((specifier) => {
      const inProject = () => (isBuiltin(specifier) || isInstalled(parent) ? undefined : project.resolve(specifier, parent));
      const first = typescript.isTypeScript(parent) ? inProject() : undefined;
      if (first && !first.isPackage) return fs.realpathSync(first.file);
      try {
        return asNode(specifier, parent);
      } catch (error) {
        const last = (first ?? inProject())?.file ?? (Object(error).code === "ENOENT" ? project.sourceFor(Object(error).path) : undefined);
        if (!last) throw error;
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
  const extension = path.extname(file);
  if (isBuiltin(file) || CLIENT.test(file) || STATELESS.test(file) || extension === ".node") return "shared";
  if (extension === ".json") return "json";
  const declared = { ".cjs": "commonjs", ".cts": "commonjs", ".mjs": "module", ".mts": "module" }[extension] ?? packageType(path.dirname(file));
  if (!typescript.isTypeScript(file)) return declared ?? (hasModuleSyntax(file) ? "module" : "commonjs");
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
  return own.exports;
}

/**
 * Links an ES module and its imports without waiting. Node has a public way only since 22.21 and 24.8.
 * @param {any} root
 */
function linkNow(root) {
  const wrapOf = (/** @type {any} */ m) => m[Object.getOwnPropertySymbols(m).find((key) => key.description === "kWrap") ?? unsupported("require of an ES module in this Node")];
  const all = new Set([root]);
  for (const m of all) {
    if (m.status !== "unlinked" || !(m instanceof vm.SourceTextModule)) continue;
    const specifiers = Reflect.get(m, "moduleRequests")?.map((/** @type {{specifier: string}} */ request) => request.specifier) ?? [...m.dependencySpecifiers];
    const imports = specifiers.map((/** @type {string} */ specifier) => dependency(specifier, m));
    if (root.linkRequests) root.linkRequests.call(m, imports);
    else wrapOf(m).link(specifiers, imports.map(wrapOf));
    for (const imported of imports) all.add(imported);
  }
  (root.linkRequests ? root : wrapOf(root)).instantiate();
}

/**
 * Returns the exports of an ES module as require does.
 * @param {string} file
 */
function requireModule(file) {
  if (!Reflect.get(process.features, "require_module")) {
    throw Object.assign(new Error(`require() of ES Module ${file} not supported; use import, or Node 20.19 or later`), { code: "ERR_REQUIRE_ESM" });
  }
  const loaded = moduleOf(file);
  try {
    if (loaded.status === "unlinked") linkNow(loaded);
  } catch (error) {
    throw placeMissingExport(error);
  }
  loaded.evaluate().catch(() => {}); // it runs at once, and the status has the error
  if (loaded.status === "errored") throw loaded.error;
  const { namespace } = loaded;
  if ("module.exports" in namespace) return namespace["module.exports"];
  return "default" in namespace ? Object.setPrototypeOf({ __esModule: true }, namespace) : namespace;
}

/**
 * Lets an ES module import the exports of any other.
 * @param {string} file
 */
function synthetic(file) {
  const exports = exportsOf(file);
  const names = Object.keys(Object(exports)).filter((name) => name !== "default");
  const hasOwnDefault = typescript.isTypeScript(file) && exports?.__esModule && "default" in exports;
  return new vm.SyntheticModule(["default", ...names], function () {
    this.setExport("default", hasOwnDefault ? exports.default : exports);
    for (const name of names) this.setExport(name, exports[name]);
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
    if (loaded.status === "unlinked") await loaded.link(dependency).catch((error) => Promise.reject(placeMissingExport(error)));
  };
  await (p.linking = p.linking.then(link, link));
  await loaded.evaluate();
  return loaded;
}

/**
 * Returns the module that a static import names.
 * @param {string} specifier
 * @param {vm.Module} parent
 */
function dependency(specifier, { identifier }) {
  let file;
  try {
    file = importedBy(identifier)(specifier);
  } catch (error) {
    throw thrownIn(/** @type {Error} */ (error), identifier, Math.max(...[`"${specifier}"`, `'${specifier}'`].map((text) => textOf(identifier).indexOf(text))));
  }
  return moduleOf(file);
}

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
