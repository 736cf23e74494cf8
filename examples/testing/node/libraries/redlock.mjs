// redlock on one server, at its default settings.
import { Redis } from "ioredis";
import Redlock from "redlock";

/** @param {{url: string, key: string, lease: number}} env */
export function makeLock(env) {
  const redlock = new Redlock([new Redis(env.url)]);
  return {
    run: (/** @type {(stop: AbortSignal) => Promise<void>} */ work) => redlock.using([env.key], env.lease, work),
  };
}
