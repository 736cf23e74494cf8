// Lets simrun test a lock. Replace redlock with your own; times are in milliseconds.
import { Redis } from "ioredis";
import Redlock from "redlock";

// "minor" accepts defects that do little harm, and "library" the known flaws of a lock library. A failing run prints what to add.
export const options = { accept: ["minor", "library"] };

// Builds one client's lock. It may be async.
export function makeLock(env: { url: string; key: string; lease: number }) {
  const client = new Redis(env.url, { socketTimeout: 5000 }).on("error", () => {});
  // If your service has a lease and a renewal interval of its own, keep both. env.lease could hide that they do not fit.
  const redlock = new Redlock([client]);
  return {
    // Calls work while it holds the lock, and may pass it an AbortSignal that stops it.
    // For a lock with two methods, return { acquire: (timeout) => ..., release: () => ... } instead.
    run: (work: (stop: AbortSignal) => Promise<void>) => redlock.using([env.key], env.lease, work),
  };
}
