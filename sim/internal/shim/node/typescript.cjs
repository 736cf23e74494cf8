// Compiles TypeScript with the project's own compiler and options. It checks no types.
"use strict";
const Module = require("node:module");
const path = require("node:path");
const { outside } = require("./process.cjs");
const { packageIn, installed, apiFor, optionsFor } = require("./project.cjs");
const { textOf, isInstalled, parses, thrownIn } = require("./sources.cjs");

/** @param {string} file */
const isTypeScript = (file) => /\.([cm]?ts|tsx)$/.test(file);

/**
 * JavaScript runs as it is where Node can parse it, and so does a build, which would lose its source map.
 * @param {string} file
 * @param {string} [format] that its extension or package.json declares
 */
function needsCompiler(file, format) {
  if (isTypeScript(file) || file.endsWith(".jsx")) return true;
  if (isInstalled(file) || textOf(file).includes("//# sourceMappingURL=") || parses(textOf(file), format === "module")) return false;
  // Node detects an ES module by its syntax, but gives it no require.
  const lacksRequire = /\brequire\(/.test(textOf(file)) && !textOf(file).includes("createRequire");
  if (!format && !lacksRequire && parses(textOf(file), true)) return false;
  const options = optionsFor(file);
  return Boolean(options?.allowJs ?? options?.checkJs);
}

/**
 * Returns the options that change what the code does. The target is the running Node, but the project's
 * own target decides what a class field means.
 * @param {string} file
 * @param {any} [ts] the API that has read the options
 */
function semanticsOf(file, ts) {
  const o = optionsFor(file) ?? {};
  const [target, module] = ts ? [ts.ScriptTarget[o.target], ts.ModuleKind[o.module]] : [o.target, o.module];
  const isOldTarget = target ? /^es(\d|201\d|202[01])$/i.test(target) : !/^node/i.test(module ?? "");
  return {
    experimentalDecorators: Boolean(o.experimentalDecorators),
    emitDecoratorMetadata: Boolean(o.emitDecoratorMetadata),
    useDefineForClassFields: ts?.getUseDefineForClassFields?.(o) ?? o.useDefineForClassFields ?? !isOldTarget,
    strictNullChecks: ts?.getStrictOptionValue?.(o, "strictNullChecks") ?? o.strictNullChecks ?? Boolean(o.strict),
    esModuleInterop: o.esModuleInterop ?? true,
  };
}

/**
 * Lets `import * as name` give the module itself, which may be a function, if that is the compiler's default.
 * Default imports keep their interop, because such a project may also run on a tool that always has it.
 * @param {string} code
 * @param {string} file
 * @param {any} ts
 */
function withPlainNamespaces(code, file, ts) {
  const options = optionsFor(file);
  if (!options || (ts.getESModuleInterop?.(options) ?? options.esModuleInterop)) return code;
  const names = [...textOf(file).matchAll(/\bimport\s*\*\s*as\s+([\w$]+)/g)].map(([, name]) => name);
  // The spaces keep the columns of the source map.
  return code.replace(/^(const ([\w$]+) = )(__importStar)/gm, (all, start, name, helper) => (names.includes(name) ? start + " ".repeat(helper.length) : all));
}

/**
 * Reports whether the project's CommonJS keeps import(). Only that can load a module that awaits at its top level.
 * @param {string} file
 * @param {any} [ts] the API that has read the options
 */
function keepsDynamicImport(file, ts) {
  const module = optionsFor(file)?.module;
  return /^node/i.test((ts ? ts.ModuleKind[module] : module) ?? "");
}

/** @typedef {(file: string, isModule: boolean) => string | undefined} Compiler returns nothing if it is missing */

/** @type {Compiler} */
function withTypeScript(file, isModule) {
  const ts = apiFor(file);
  if (!ts) return undefined;
  // transpileModule sees no package.json, so NodeNext gives CommonJS too.
  const commonJS = keepsDynamicImport(file, ts) ? ts.ModuleKind.NodeNext : ts.ModuleKind.CommonJS;
  const module = isModule ? ts.ModuleKind.ESNext : commonJS;
  const compilerOptions = { ...semanticsOf(file, ts), module, target: ts.ScriptTarget.ES2022 ?? ts.ScriptTarget.ES2020, jsx: ts.JsxEmit.ReactJSX, inlineSourceMap: true };
  const { outputText, diagnostics } = ts.transpileModule(textOf(file), { fileName: file, compilerOptions, reportDiagnostics: true });
  const mistake = diagnostics.find((/** @type {{file?: object}} */ d) => d.file);
  if (mistake) throw thrownIn(new SyntaxError(ts.flattenDiagnosticMessageText(mistake.messageText, " ")), file, mistake.start);
  return withPlainNamespaces(outputText, file, ts);
}

/** @type {Compiler} */
function withSWC(file, isModule) {
  const { experimentalDecorators: legacyDecorator, emitDecoratorMetadata: decoratorMetadata, useDefineForClassFields } = semanticsOf(file);
  const parser = { syntax: "typescript", decorators: true, tsx: file.endsWith("x") };
  const jsc = { parser, target: "es2022", keepClassNames: true, transform: { legacyDecorator, decoratorMetadata, useDefineForClassFields } };
  const module = isModule ? { type: "es6" } : { type: "commonjs", ignoreDynamic: keepsDynamicImport(file) };
  const options = { filename: file, swcrc: false, sourceMaps: "inline", jsc, module };
  return installed("@swc/core", file)?.transformSync(textOf(file), options).code;
}

/**
 * esbuild is the compiler inside tsx.
 * @type {Compiler}
 */
function withESBuild(file, isModule) {
  const from = [file, packageIn("tsx")(path.dirname(file))].find((other) => other && packageIn("esbuild")(path.dirname(other)));
  const esbuild = from && installed("esbuild", from);
  const options = { sourcefile: file, loader: file.endsWith("x") ? "tsx" : "ts", jsx: "automatic", target: "es2022", sourcemap: "inline", sourcesContent: false, logLevel: "silent" };
  const settings = { ...options, supported: { "import-meta": true }, tsconfigRaw: { compilerOptions: semanticsOf(file) } };
  try {
    return esbuild?.transformSync(textOf(file), { ...settings, format: isModule ? "esm" : "cjs" }).code;
  } catch (error) {
    const [mistake] = Object(error).errors ?? [];
    if (!mistake?.location) throw error;
    if (!isModule) return withESBuild(file, true); // it may await at its top level
    throw thrownIn(new SyntaxError(mistake.text), file, textOf(file).split("\n", mistake.location.line).join("\n").length);
  }
}

/** @type {Compiler} */
function withNode(file) {
  try {
    const code = Module.stripTypeScriptTypes(textOf(file));
    // It passes on syntax that Node cannot run, such as a decorator.
    return parses(code, true) || parses(code, false) ? code : undefined;
  } catch {
    return undefined; // it knows only the syntax that can be erased
  }
}

/**
 * Returns JavaScript that has the file's lines, or an inline source map.
 * @param {string} file
 * @param {boolean} isModule whether to keep import and export
 */
function transpile(file, isModule) {
  const code = outside(() => withTypeScript(file, isModule) ?? withSWC(file, isModule) ?? withESBuild(file, isModule) ?? withNode(file, isModule));
  if (code !== undefined) return code;
  // This package leaves the project's own version of TypeScript in place.
  const remedy = "npm install --save-dev @typescript/typescript6, or import the project's build";
  throw new Error(`${path.relative("", file)} needs a compiler that has a JavaScript API; run ${remedy}`);
}

module.exports = { isTypeScript, needsCompiler, transpile };
