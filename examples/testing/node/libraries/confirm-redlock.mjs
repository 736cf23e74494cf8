// Shows that redlock does not stop a holder that is cut off from Redis. It needs no simrun.
import { randomUUID } from "node:crypto";
import { once } from "node:events";
import net from "node:net";
import { setTimeout as sleep } from "node:timers/promises";
import { Redis } from "ioredis";
import Redlock from "redlock";

const port = Number(process.argv[2]);
if (!port) throw new Error("usage: node confirm-redlock.mjs PORT, the port of a Redis of your own on 127.0.0.1");
const [key, lease] = [randomUUID(), 2000];

let cut = false;
const proxy = net.createServer((client) => {
  const server = net.connect(port, "127.0.0.1");
  client.on("data", (data) => cut || server.write(data));
  server.pipe(client);
});
await once(proxy.listen(0, "127.0.0.1"), "listening");
const proxyPort = /** @type {net.AddressInfo} */ (proxy.address()).port;

const a = new Redlock([new Redis(proxyPort, "127.0.0.1")]);
const b = new Redlock([new Redis(port, "127.0.0.1")]);
await a.using([key], lease, async (signal) => {
  cut = true;
  await sleep(5 * lease);
  await b.using([key], lease, async () => console.log(`B holds the lock. After five leases, A's signal.aborted is ${signal.aborted}.`));
  process.exit(); // A's release would hang
});
