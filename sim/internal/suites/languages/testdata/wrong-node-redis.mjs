// The wrong forms that need only eval, with node-redis.
import { connect } from "../../../../../examples/testing/node/sound-node-redis.cjs";
import { methodsOf } from "./wrong.mjs";

export { options, Panic } from "./wrong.mjs";

/**
 * @param {import("./wrong.mjs").Env} env
 * @param {any} Kind
 */
export const makeLock = (env, Kind) => methodsOf(new Kind(connect(env.url), env.key, env.lease));
