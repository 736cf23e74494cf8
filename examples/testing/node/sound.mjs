// A sound Redis lock, with its adapter. Test it with: simrun test sound.mjs
// Times are in milliseconds. The lease is the key's TTL; make it at least a second, and 100 times the latency.
import { randomUUID } from "node:crypto";
import { setTimeout as sleep } from "node:timers/promises";
import { Redis } from "ioredis";

const RETRY_PAUSE = 100; // the first pause after a renewal or a release has failed

// Tests the key, and sets it with its expiry, in one step. A request that is sent again finds its own token.
// The same step draws the fencing token, from a counter that never expires.
const TAKE = `
  local owner = redis.call('GET', KEYS[1])
  if owner and owner ~= ARGV[1] then return 0 end
  redis.call('SET', KEYS[1], ARGV[1], 'PX', ARGV[2])
  return redis.call('INCR', KEYS[2])`;

// Compares and extends in one step. It never creates the key.
const EXTEND = `
  if redis.call('GET', KEYS[1]) ~= ARGV[1] then return 0 end
  return redis.call('PEXPIRE', KEYS[1], ARGV[2])`;

// Compares and deletes in one step. The receipt keeps a repeated release from taking its own success for a loss.
const FREE = `
  if redis.call('GET', KEYS[1]) == ARGV[1] then
    redis.call('DEL', KEYS[1])
    redis.call('SET', KEYS[2], 1, 'PX', ARGV[2])
  end
  return redis.call('EXISTS', KEYS[2])`;

/**
 * All that the lock needs of a Redis client. A request must fail if Redis stays silent.
 * @typedef {{eval(script: string, keyCount: number, ...keysAndArguments: string[]): Promise<unknown>}} Client
 */

/** Lasts from a grant to its release or loss. */
export class Hold {
  #controller = new AbortController();
  /** @type {NodeJS.Timeout | undefined} */ #timer;
  #deadline = Infinity;
  /** The work must stop once it is aborted. */
  signal = this.#controller.signal;

  /**
   * @param {string} token
   * @param {number} fence pass it with each write, so that the store can refuse an earlier holder
   */
  constructor(token, fence) {
    this.token = token;
    this.fence = fence;
  }

  /**
   * Sets or moves the timer. It fires even while a renewal hangs.
   * @param {number} deadline
   */
  endAt(deadline) {
    this.#deadline = deadline;
    clearTimeout(this.#timer);
    if (!this.signal.aborted) this.#timer = setTimeout(() => this.end(), until(deadline));
  }

  /** Also compares the clock, because the work may run before the timer after a pause. */
  isOver() {
    return this.signal.aborted || performance.now() >= this.#deadline;
  }

  end() {
    clearTimeout(this.#timer);
    this.#controller.abort();
  }

  /**
   * Waits for that moment, or for the end of the hold.
   * @param {number} moment
   */
  lastsUntil(moment) {
    return sleep(until(moment), true, { signal: this.signal }).catch(() => false);
  }
}

/**
 * One caller's lock.
 * @template {Client} C
 */
export class Lock {
  /** @type {Hold | undefined} */ hold;

  /**
   * @param {C} client
   * @param {string} key
   * @param {number} lease
   */
  constructor(client, key, lease) {
    this.client = client;
    this.key = key;
    this.lease = lease;
  }

  /**
   * Tries until it has the lock, the time is up, or a request fails.
   * @param {number} timeout
   */
  async acquire(timeout) {
    if (this.hold) throw new Error("this Lock is already held");
    const end = performance.now() + timeout;
    for (let pause = 100; !(await this.tryOnce()); pause = Math.min(2 * pause, 1000)) {
      // The jitter keeps waiters from moving in step.
      await sleep(Math.min((pause * (1 + Math.random())) / 2, until(end)));
      if (performance.now() >= end) return false;
    }
    return true;
  }

  /** Takes at most a second. It ends the hold first, so that a failure leaves neither renewals nor state. */
  async release() {
    const hold = this.hold;
    if (!hold) throw new Error("this Lock is not held");
    this.hold = undefined;
    hold.end();
    const freed = await Promise.race([this.remove(hold.token, performance.now() + this.lease), sleep(1000, undefined, { ref: false })]);
    if (freed === undefined) throw new Error("the release is not confirmed, and continues in the background");
    if (!freed) throw new Error("the lock was lost before its release");
  }

  /**
   * Holds the lock during the work, which must stop when its signal is aborted.
   * @template T
   * @param {(signal: AbortSignal, fence: number) => Promise<T>} work
   * @param {number} timeout for the acquire
   */
  async run(work, timeout) {
    if (!(await this.acquire(timeout)) || !this.hold) throw new Error(`${this.key} is taken`);
    try {
      return await work(this.hold.signal, this.hold.fence);
    } finally {
      await this.release();
    }
  }

  /** Reports whether the work must stop. Call it before each write. */
  lost() {
    return this.hold?.isOver() ?? true;
  }

  fence() {
    return this.hold?.fence ?? 0;
  }

  // The acquire.

  async tryOnce() {
    const [token, sent] = [this.newToken(), performance.now()];
    let fence;
    try {
      fence = await this.take(token);
    } catch (error) {
      this.cleanUp(token); // Redis may have granted the key all the same
      throw error;
    }
    if (!fence) return false;
    if (performance.now() >= this.deadline(sent)) {
      this.cleanUp(token); // the grant took so long that the lease may be over
      return false;
    }
    this.hold = new Hold(token, fence);
    this.watch(this.hold, sent);
    return true;
  }

  /**
   * Each try has its own, so that a late release or clean-up cannot remove a later key.
   * @returns {string}
   */
  newToken() {
    return randomUUID();
  }

  /**
   * Removes the key of a failed try. A refusal ends that, or the load on Redis would grow with each failed try.
   * @param {string} token
   */
  cleanUp(token) {
    const end = performance.now() + this.lease;
    const removeLater = async () => {
      await sleep(RETRY_PAUSE); // the try may still be on its way
      while (performance.now() < end) {
        try {
          await this.free(token);
          return;
        } catch (error) {
          if (isRefusal(error)) return;
        }
        await sleep(1000);
      }
    };
    void removeLater();
  }

  // The hold.

  /**
   * The lease counts from before the request. A tenth is left for clock drift and for the work to stop.
   * @param {number} sent
   */
  deadline(sent) {
    return sent + 0.9 * this.lease;
  }

  /**
   * @param {Hold} hold
   * @param {number} sent
   */
  watch(hold, sent) {
    hold.endAt(this.deadline(sent));
    void this.keepRenewing(hold, sent);
  }

  /**
   * Nobody awaits it, so an error that it did not catch would end the process.
   * @param {Hold} hold
   * @param {number} sent
   */
  async keepRenewing(hold, sent) {
    for (let due = sent + this.lease / 3; await hold.lastsUntil(due); ) {
      sent = performance.now();
      try {
        if (await this.extend(hold.token)) hold.endAt(this.deadline(sent));
        else hold.end();
        due = sent + this.lease / 3;
      } catch {
        due = performance.now() + RETRY_PAUSE; // the timer ends the retries
      }
    }
  }

  // The release.

  /**
   * Tries until Redis answers, or until the key has expired anyway.
   * @param {string} token
   * @param {number} end
   */
  async remove(token, end) {
    for (let pause = RETRY_PAUSE; ; pause = Math.min(2 * pause, 1000)) {
      try {
        return await this.free(token);
      } catch (error) {
        if (performance.now() + pause >= end) throw error;
      }
      await sleep(pause);
    }
  }

  // The requests.

  /**
   * Names a further key. The braces keep it in the key's slot of a Redis Cluster.
   * @param {string} name
   */
  beside(name) {
    return `${this.key}:{${this.key}}:${name}`;
  }

  /**
   * Returns the fencing token, or 0 if the key is taken.
   * @param {string} token
   */
  async take(token) {
    return await this.eval(TAKE, [this.key, this.beside("fence")], token);
  }

  /** @param {string} token */
  async extend(token) {
    return (await this.eval(EXTEND, [this.key], token)) === 1;
  }

  /** @param {string} token */
  async free(token) {
    return (await this.eval(FREE, [this.key, this.beside(`released:${token}`)], token)) === 1;
  }

  /**
   * Sends the whole script, so that it does not matter whether Redis still has it.
   * @param {string} script
   * @param {string[]} keys
   * @param {string} token
   */
  async eval(script, keys, token) {
    return Number(await this.client.eval(script, keys.length, ...keys, token, String(this.lease)));
  }
}

/**
 * Reports whether Redis itself has answered with an error. Such a reply begins with a code, such as LOADING.
 * @param {unknown} error
 */
const isRefusal = (error) => error instanceof Error && /^[A-Z]{3,} /.test(error.message);

/**
 * Returns the delay for a timer. Node would round it down, and fire early.
 * @param {number} moment
 */
const until = (moment) => Math.max(Math.ceil(moment - performance.now()), 1);

/**
 * A request fails with its connection. With any retries, ioredis may keep it for a whole outage, despite the timeouts.
 * @param {string} url
 */
export function connect(url) {
  const client = new Redis(url, { socketTimeout: 2000, connectTimeout: 2000, maxRetriesPerRequest: 0, retryStrategy: () => RETRY_PAUSE });
  return client.on("error", () => {}); // the requests report them
}

// The adapter for simrun.

/** @typedef {{url: string, key: string, lease: number}} Env */

export const options = { keeps: ["KEY:{KEY}:fence"] };

/** @param {Env} env */
export function makeLock(env) {
  const lock = new Lock(connect(env.url), env.key, env.lease);
  return {
    acquire: (/** @type {number} */ timeout) => lock.acquire(timeout),
    release: () => lock.release(),
    lost: () => lock.lost(),
    fence: () => lock.fence(),
  };
}
