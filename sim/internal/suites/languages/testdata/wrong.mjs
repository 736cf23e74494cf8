// The lock for Node, with one mistake in each class. They are the wrong forms of examples/forms.
import { connect, Lock } from "../../../../../examples/testing/node/sound.mjs";

export { options } from "../../../../../examples/testing/node/sound.mjs";

/** @typedef {import("../../../../../examples/testing/node/sound.mjs").Env} Env */
/** @typedef {import("../../../../../examples/testing/node/sound.mjs").Hold} Hold */

/** @extends {Lock<ReturnType<typeof connect>>} */
class Wrong extends Lock {}

export class AcquireLeavesKey extends Wrong {
  /** @override */
  cleanUp() {
    // Nothing: "the try failed, so there is no key".
  }
}

export class CheckThenDelete extends Wrong {
  /** @override */
  async free(/** @type {string} */ token) {
    if ((await this.client.get(this.key)) !== token) return false;
    return (await this.client.del(this.key)) === 1; // the key may have changed hands by now
  }
}

export class NoDeadline extends Wrong {
  /** @override */
  async watch(/** @type {Hold} */ hold) {
    while (await hold.lastsUntil(performance.now() + this.lease / 3)) {
      if (!(await this.extend(hold.token).catch(() => true))) hold.end(); // only if Redis answers
    }
  }
}

export class NoExpiry extends Wrong {
  /** @override */
  async take(/** @type {string} */ token) {
    if (!(await this.client.set(this.key, token, "NX"))) return 0;
    return await this.client.pexpire(this.key, this.lease); // never sent if the process dies here
  }
}

export class NoRenewal extends Wrong {
  /** @override */
  watch() {
    // Neither renewals nor a timer: "the work is shorter than the lease".
  }
}

export class NonAtomicAcquire extends Wrong {
  /** @override */
  async take(/** @type {string} */ token) {
    if (await this.client.exists(this.key)) return 0;
    await this.client.set(this.key, token, "PX", this.lease); // another client may have set it by now
    return 1;
  }
}

export class Panic extends Wrong {
  /** @override */
  async keepRenewing(/** @type {Hold} */ hold) {
    while (await hold.lastsUntil(performance.now() + this.lease / 3)) {
      const sent = performance.now();
      if (await this.extend(hold.token)) hold.endAt(this.deadline(sent)); // an error is an unhandled rejection
      else hold.end();
    }
  }
}

export class RenewalStops extends Wrong {
  /** @override */
  async keepRenewing(/** @type {Hold} */ hold) {
    while (await hold.lastsUntil(performance.now() + this.lease / 3)) {
      const sent = performance.now();
      if (!(await this.extend(hold.token).catch(() => false))) return; // also after one network error
      hold.endAt(this.deadline(sent));
    }
  }
}

export class SharedToken extends Wrong {
  /** @override */
  newToken() {
    return "locked";
  }
}

export class UncheckedRelease extends Wrong {
  /** @override */
  async free() {
    return (await this.client.del(this.key)) === 1;
  }
}

export class UncheckedRenewal extends Wrong {
  /** @override */
  async extend() {
    return (await this.client.pexpire(this.key, this.lease)) === 1;
  }
}

/**
 * Leaves out the fencing token, as the wrong forms in Go do.
 * @param {Wrong} lock
 */
export function methodsOf(lock) {
  return { acquire: (/** @type {number} */ timeout) => lock.acquire(timeout), release: () => lock.release(), lost: () => lock.lost() };
}

/**
 * @param {Env} env
 * @param {typeof Wrong} Kind
 */
export const makeLock = (env, Kind) => methodsOf(new Kind(connect(env.url), env.key, env.lease));
