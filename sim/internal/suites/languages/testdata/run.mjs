// The sound lock as a function that takes a callback. Only the callback's signal reports a loss.
import { connect, Lock } from "../../../../../examples/testing/node/sound.mjs";

export { options } from "../../../../../examples/testing/node/sound.mjs";

/** @param {import("../../../../../examples/testing/node/sound.mjs").Env} env */
export function makeLock(env) {
  const lock = new Lock(connect(env.url), env.key, env.lease);
  return { run: lock.run.bind(lock), fence: () => lock.fence() };
}
