// The right use of redlock on one server. The work must stop when its signal is aborted.
import { Redis } from "ioredis";
import Redlock from "redlock";

export const options = { accept: ["minor", "library"] };

/** @param {{url: string, key: string, lease: number}} env */
export function makeLock({ url, key, lease }) {
  // By default, ioredis keeps a request for as long as an outage lasts.
  const client = new Redis(url, { socketTimeout: 2000, connectTimeout: 2000, maxRetriesPerRequest: 0 });
  client.on("error", () => {}); // the requests report them
  // By default, redlock renews only in the last half second of the lease.
  const redlock = new Redlock([client], { automaticExtensionThreshold: lease / 2 });

  /** @param {(stop?: AbortSignal) => Promise<void>} work */
  async function run(work) {
    // It tries once, because redlock would count the lease from before its first try.
    await redlock.using([key], lease, { retryCount: 0 }, (/** @type {AbortSignal} */ signal) => work(signal));
  }

  return { run };
}
