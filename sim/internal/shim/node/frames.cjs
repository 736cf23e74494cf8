// Finds the lock's own frames: those outside Node, the Redis client and the shim.
"use strict";
const { fileURLToPath } = require("node:url");
const { cached, isInstalled, placeOf } = require("./sources.cjs");

/** The packages of the Redis clients. */
const CLIENT = /[/\\]node_modules[/\\](ioredis|iovalkey|@ioredis|redis|@redis|redis-parser|redis-errors|standard-as-callback)[/\\]/;
const DEPTH = 6; // beyond it, only the project's frames are kept

/** Reaches from a request or an error to the handler. It has a bound, because a retry that calls itself deepens the stack with each try. */
const TRACE_LIMIT = 100;

const isOwn = cached((file) => (file.startsWith("/") || file.startsWith("file:")) && !CLIENT.test(file));

/** @typedef {{name: string, file: string, line: number, column: number}} Frame */

/** @param {Frame} frame */
const format = ({ name, file, line, column }) => `${name || "anonymous"}\n\t${placeOf(file.startsWith("file:") ? fileURLToPath(file) : file, line, column)}\n`;

/** The methods that a subclass or a wrapper of a client replaces to see every command. */
const WRAPPER = /(^|\.)(sendCommand|_?executeCommand)$/;

/**
 * Formats the lock's frames as Go prints a stack. A recursion is cut short.
 * @param {Frame[]} own
 */
function formatStack(own) {
  const first = Math.max(own.findIndex((frame) => !WRAPPER.test(frame.name)), 0);
  const outer = own.slice(first + DEPTH).filter((frame) => !isInstalled(frame.file));
  return [...own.slice(first, first + DEPTH).map(format), ...new Set(outer.map(format))].join("");
}

/**
 * Returns the innermost frame of a formatted stack that is outside node_modules.
 * @param {string} stack
 */
const userFrameIn = (stack) => stack.match(/.*\n\t.*\n/g)?.find((frame) => !isInstalled(frame));

/**
 * Names a frame's function. simrun takes a function that several kinds of request go through for a helper,
 * so two functions without a name must not look alike.
 * @param {NodeJS.CallSite} site
 */
const nameOf = (site) => site.getFunctionName() || `anonymous@${site.getEnclosingLineNumber()}`;

/** @type {Map<string, string>} a lock that polls has the same few stacks again and again */
const formatted = new Map();

/** @param {NodeJS.CallSite[]} sites */
function formatSites(sites) {
  const own = sites.filter((site) => isOwn(site.getFileName() ?? ""));
  const key = own.map((site) => `${site.getFileName()}:${site.getPosition()}:${site.getFunctionName()}`).join();
  let stack = formatted.get(key);
  if (stack === undefined) {
    stack = formatStack(own.map((site) => ({ name: nameOf(site), file: site.getFileName() ?? "", line: site.getLineNumber() ?? 0, column: site.getColumnNumber() ?? 1 })));
    formatted.set(key, stack);
  }
  return stack;
}

/** @type {typeof Error.prepareStackTrace} */
const keepSites = (_, sites) => sites;

/**
 * Takes the caller's stack. The result formats the lock's frames, the innermost first, as Go prints a stack.
 * @returns {() => string}
 */
function capture() {
  const { prepareStackTrace, stackTraceLimit } = Error;
  /** @type {{stack?: NodeJS.CallSite[]}} */
  const holder = {};
  Error.prepareStackTrace = keepSites;
  Error.stackTraceLimit = TRACE_LIMIT;
  Error.captureStackTrace(holder, capture);
  const sites = holder.stack ?? [];
  Error.prepareStackTrace = prepareStackTrace;
  Error.stackTraceLimit = stackTraceLimit;
  return () => formatSites(sites);
}

const here = () => capture()();

/** @param {unknown} error */
const stackOf = (error) => (error instanceof Error ? String(error.stack) : "");

/**
 * Returns all frames of an error's stack. That of a syntax error begins with a bare place.
 * @param {string} stack
 */
function framesIn(stack) {
  const lines = stack.matchAll(/^(?: +at (?:async )?(?:(.*?) \()?)?((?:\/|file:|simrun:).*?):(\d+)(?::(\d+)\)?)?$/gm);
  return [...lines].map(([, name = "", file = "", line, column = 1]) => ({ name, file, line: Number(line), column: Number(column) }));
}

/** A lock that only tries throws the same error at each poll. */
let latest = { stack: "", frames: framesIn("") };

/** @param {unknown} error */
function framesOf(error) {
  const stack = stackOf(error);
  if (stack !== latest.stack) latest = { stack, frames: framesIn(stack) };
  return latest.frames;
}

/** @param {unknown} error */
const thrownAt = (error) => formatStack(framesOf(error).filter((frame) => isOwn(frame.file)));

/** Node's default would end an error's stack after ten frames. */
function install() {
  Error.stackTraceLimit = TRACE_LIMIT;
}

module.exports = { install, CLIENT, isOwn, userFrameIn, capture, here, framesOf, thrownAt };
