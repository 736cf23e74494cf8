// The right use of redlock on one server. The work must stop when its signal is aborted.
import { setTimeout as sleep } from "node:timers/promises";
import { Redis } from "ioredis";
import Redlock, { ExecutionError } from "redlock";

export const options = { accept: ["minor", "library"] };

/** @param {{url: string, key: string, lease: number}} env */
export function makeLock({ url, key, lease }) {
  // By default, ioredis keeps a request for as long as an outage lasts. socketTimeout needs ioredis 5.4, and
  // would end a blocking command too, so the lock has a client of its own.
  const client = new Redis(url, { socketTimeout: 2000, connectTimeout: 2000, maxRetriesPerRequest: 0 });
  client.on("error", () => {}); // the requests report them
  // With a retryCount of 0 here, redlock would repeat a refused renewal without a pause.
  const redlock = new Redlock([client]);
  // Each call tries once, because redlock would count the lease from before its first try. By default, it renews
  // only in the last half second. On the Redlock, this threshold would make shorter locks throw.
  const settings = { retryCount: 0, automaticExtensionThreshold: lease / 2 };

  /**
   * @param {(stop?: AbortSignal) => Promise<void>} work
   * @param {number} timeout of the wait
   */
  async function run(work, timeout = 0) {
    let hasBegun = false;
    const routine = (/** @type {AbortSignal} */ signal) => {
      hasBegun = true;
      return work(signal);
    };
    for (const end = performance.now() + timeout; ; await sleep(100 + 200 * Math.random())) {
      try {
        return await redlock.using([key], lease, settings, routine);
      } catch (error) {
        // A failed release throws the same error as a refusal.
        if (hasBegun || !(error instanceof ExecutionError) || performance.now() >= end) throw error;
      }
    }
  }

  return { run };
}
