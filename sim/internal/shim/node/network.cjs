// Sockets whose other end is simrun.
"use strict";
const { AsyncResource } = require("node:async_hooks");
const net = require("node:net");
const { Duplex } = require("node:stream");
const tls = require("node:tls");
const { splitByOrigin } = require("./clients.cjs");
const { Timer, delay } = require("./clock.cjs");
const { state, refusal, unsupported, origin } = require("./process.cjs");

const ADDRESS = "255.255.255.255";

/** @param {unknown[]} args as for net.connect */
const portAndHost = ([port, host]) => ({ port, host: typeof host === "string" ? host : "" });

/**
 * Fails a connection. That takes a moment, so that a client that retries at once lets time pass.
 * @template {Duplex} T
 * @param {T} socket
 * @param {string} what
 * @param {string} code
 */
function refuse(socket, what, code) {
  const deliver = refusal(what);
  new Timer(() => {
    if (!socket.destroyed) deliver();
    socket.destroy(Object.assign(new Error(`connect ${code}`), { code, syscall: "connect" }));
  }, 1);
  return socket;
}

class SimulatedSocket extends Duplex {
  remoteAddress = ADDRESS;
  remotePort = 0;
  connecting = false;
  pending = true;
  timeout = 0;
  #process = state.current;
  #id = ++this.#process.serial;
  #scope = new AsyncResource("SimulatedSocket");
  /** @type {InstanceType<typeof Timer> | undefined} */
  #idle;
  /** @type {unknown} the Redis client that writes to it */
  #client;

  constructor() {
    super({ allowHalfOpen: false });
  }

  /** @param {any[]} args as for net.connect */
  connect(...args) {
    const options = typeof args[0] === "object" ? args[0] : portAndHost(args);
    this.remotePort = Number(options.port);
    if (typeof args.at(-1) === "function") this.once("connect", args.at(-1));
    options.signal?.addEventListener("abort", () => this.destroy(options.signal.reason), { once: true });
    this.connecting = true;
    if (options.path || !Number.isInteger(this.remotePort)) return refuse(this, "a Unix socket", "ENOENT");
    if (options.timeout) this.setTimeout(options.timeout);
    this.#process.sockets.set(this.#id, this);
    this.#process.emit({ do: "dial", id: this.#id, host: String(options.host ?? ""), port: this.remotePort, ...origin() });
    return this;
  }

  /** @param {import("./process.cjs").Message} message */
  receive(message) {
    this.#idle?.refresh();
    this.#scope.runInAsyncScope(() => {
      if (message.do === "open") {
        this.connecting = this.pending = false;
        this.emit("connect");
        this.emit("ready");
      } else if (message.do === "data") {
        // A connection outlives the call that opened it, so a subscriber's listener is no part of that call.
        state.call.run(0, () => this.push(Buffer.from(message.bytes, "base64")));
      } else if (message.error) {
        this.#process.hasLostConnection = true;
        const syscall = this.connecting ? "connect" : "read";
        this.destroy(Object.assign(new Error(`${syscall} ${message.error}`), { code: message.error, syscall }));
      } else {
        this.push(null);
        this.read(0);
      }
    });
  }

  /**
   * A corked socket passes its bytes on later, when another client may be active.
   * @override
   * @param {any} chunk
   * @param {any[]} rest
   */
  write(chunk, ...rest) {
    this.#client = this.#process.activeClient;
    return super.write(chunk, ...rest);
  }

  /**
   * @override
   * @param {{chunk: Buffer}[]} chunks
   * @param {() => void} done
   */
  _writev(chunks, done) {
    if (this.#process !== state.current) unsupported("a connection that two clients share through a global variable");
    if (this.connecting) {
      this.once("connect", () => this._writev(chunks, done));
      return;
    }
    this.#idle?.refresh();
    for (const { bytes, from } of splitByOrigin(this.#client, Buffer.concat(chunks.map(({ chunk }) => chunk)))) {
      this.#process.emit({ do: "write", id: this.#id, bytes: bytes.toString("base64"), ...from });
    }
    done();
  }

  /** @override */
  _read() {}

  /**
   * @override
   * @param {() => void} done
   */
  _final(done) {
    done();
    process.nextTick(() => this.destroy());
  }

  /**
   * @override
   * @param {Error | null} error
   * @param {(error: Error | null) => void} done
   */
  _destroy(error, done) {
    this.connecting = false;
    this.#idle?.close();
    if (this.#process.sockets.delete(this.#id)) this.#process.emit({ do: "close", id: this.#id });
    done(error);
  }

  /**
   * A real socket tells the listeners of "close" whether it had an error.
   * @override
   * @param {string | symbol} event
   * @param {unknown[]} args
   */
  emit(event, ...args) {
    return event === "close" ? super.emit(event, Boolean(this.errored)) : super.emit(event, ...args);
  }

  /**
   * @param {number} milliseconds
   * @param {() => void} [listener]
   */
  setTimeout(milliseconds, listener) {
    this.timeout = milliseconds;
    this.#idle?.close();
    this.#idle = milliseconds > 0 && !this.destroyed ? new Timer(() => this.emit("timeout"), delay(milliseconds)) : undefined;
    if (listener && milliseconds > 0) this.once("timeout", listener);
    else if (listener) this.off("timeout", listener);
    return this;
  }

  address() {
    return { address: ADDRESS, family: "IPv4", port: 0 };
  }

  destroySoon() {
    this.end();
  }

  setNoDelay() {
    return this;
  }

  setKeepAlive() {
    return this;
  }

  ref() {
    return this;
  }

  unref() {
    return this;
  }
}

/**
 * The simulated Redis takes TLS as plain text.
 * @param {any[]} args as for tls.connect
 */
function connectSecurely(...args) {
  const options = Object.assign({}, typeof args[0] === "object" ? {} : portAndHost(args), ...args.filter((arg) => typeof arg === "object"));
  const socket = Object.assign(options.socket ?? new SimulatedSocket().connect(options), { encrypted: true, authorized: true });
  if (typeof args.at(-1) === "function") socket.once("secureConnect", args.at(-1));
  const secure = () => socket.emit("secureConnect");
  if (socket.pending) socket.once("connect", secure);
  else process.nextTick(secure);
  return socket;
}

function install() {
  const connect = (/** @type {unknown[]} */ ...args) => new SimulatedSocket().connect(...args);
  net.Socket.prototype.connect = function () {
    return refuse(Object.assign(this, { connecting: true }), "a real socket", "ENETUNREACH");
  };
  Object.assign(net, { Socket: SimulatedSocket, connect, createConnection: connect });
  Object.assign(tls, { connect: connectSecurely });
}

module.exports = { ADDRESS, SimulatedSocket, install };
