// redis-semaphore's Mutex. It has a lease of 10 s and polls every 10 ms, so its test is slow.
import { Redis } from "ioredis";
import { Mutex } from "redis-semaphore";

/** @param {{url: string, key: string}} env */
export function makeLock(env) {
  const client = new Redis(env.url);
  /** @type {Mutex} */ let mutex;
  return {
    /**
     * @param {number} acquireTimeout
     * @param {AbortSignal} signal
     */
    acquire(acquireTimeout, signal) {
      mutex = new Mutex(client, env.key, { acquireTimeout });
      return mutex.tryAcquire(signal);
    },
    release: () => mutex.release(),
  };
}
