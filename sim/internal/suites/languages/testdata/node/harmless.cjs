// What applications do beside their lock. Each function throws if the simulation gets in its way.
"use strict";
const assert = require("node:assert/strict");
const children = require("node:child_process");
const crypto = require("node:crypto");
const { once } = require("node:events");
const fs = require("node:fs");
const { text } = require("node:stream/consumers");
const { promisify } = require("node:util");
const zlib = require("node:zlib");

const NOWHERE = "255.255.255.255";

/** Only a system that keeps a child from real servers runs it. */
async function whileLoading() {
  try {
    assert.equal(children.execSync("echo a", { encoding: "utf8" }), "a\n");
    assert.equal((await promisify(children.exec)("echo b", { timeout: 60_000 })).stdout, "b\n");
    await assert.rejects(promisify(children.exec)("exit 3"), { code: 3 });
  } catch (error) {
    assert.equal(Object(error).code, "EPERM", Object(error).stack);
  }
}

async function inTheBackground() {
  const began = process.hrtime.bigint();
  const packed = fs.createReadStream(__filename, { highWaterMark: 1024 }).pipe(zlib.createGzip());
  assert.equal(await text(packed.pipe(zlib.createGunzip())), fs.readFileSync(__filename, "utf8"));
  await (await fs.promises.open(__filename)).close();
  await assert.rejects(promisify(fs.stat)(`${__filename}.missing`), { code: "ENOENT" });
  const [slow, quick] = [promisify(crypto.pbkdf2)("a", "b", 5000, 8, "sha256"), fs.promises.stat(__filename)];
  assert.equal(await Promise.race([slow.then(() => "older"), quick]), "older");
  fs.watch(__dirname).close();
  assert.equal(process.hrtime.bigint(), began);
}

async function withoutANetwork() {
  const http = require("node:http");
  const server = http.createServer().listen(9464);
  await once(server, "listening");
  assert.equal(Object(server.address()).port, 9464);
  await once(server.close(), "close");
  const metrics = require("node:dgram").createSocket("udp4").unref();
  await once(metrics.bind(), "listening");
  await new Promise((sent) => metrics.send("tries:1|c", 8125, NOWHERE, sent));
  assert.equal((await require("node:dns/promises").lookup("redis")).address, NOWHERE);
  await assert.rejects(require("node:dns/promises").resolveSrv("redis.invalid"), { code: "ECONNREFUSED" });
  await assert.rejects(fetch(`http://${NOWHERE}/`), { message: "fetch failed" });
  await assert.rejects(once(http.get(`http://${NOWHERE}/`), "response"), { code: "ECONNREFUSED" });
  await assert.rejects(once(require("node:https").get(`https://${NOWHERE}/`), "response"), { code: "ECONNREFUSED" });
  await assert.rejects(once(require("node:net").connect(`${__dirname}/missing.sock`), "connect"), { code: "ENOENT" });
  await assert.rejects(promisify(children.exec)("true"), { code: "EPERM" });
  assert.throws(() => children.execSync("true"), { code: "EPERM" });
  assert(process.kill(process.pid, 0));
}

module.exports = { whileLoading, inTheBackground, withoutANetwork };
