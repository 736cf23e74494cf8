// A right use of redlock with acquire(), extend() and release(), in CommonJS.
const { setTimeout: sleep } = require("node:timers/promises");
const { Redis } = require("ioredis");
const { default: Redlock, ExecutionError, ResourceLockedError } = require("redlock");

exports.options = { accept: ["minor", "library"] };

const ONCE = { retryCount: 0 };

async function isRefusal(error) {
  const [attempt] = await Promise.all(error.attempts ?? []);
  return !attempt || [...attempt.votesAgainst.values()].some((vote) => vote instanceof ResourceLockedError);
}

class Hold {
  #ended = new AbortController();

  constructor(redlock, lock, lease) {
    Object.assign(this, { redlock, lock, lease });
    this.validUntil = lock.expiration - lease / 10;
    this.renewals = this.#renew();
  }

  get lost() {
    return Date.now() >= this.validUntil;
  }

  async #renew() {
    const { signal } = this.#ended;
    for (let pause = this.lock.expiration - Date.now() - (this.lease * 2) / 3; ; ) {
      await sleep(Math.max(pause, 0), null, { signal }).catch(() => {});
      if (signal.aborted || this.lost) return;
      try {
        this.lock = await this.redlock.extend(this.lock, this.lease, ONCE);
        if (!this.lost) this.validUntil = this.lock.expiration - this.lease / 10;
        pause = this.lock.expiration - Date.now() - (this.lease * 2) / 3;
      } catch (error) {
        if (await isRefusal(error)) this.validUntil = 0;
        pause = 100;
      }
    }
  }

  async release() {
    this.#ended.abort();
    await this.renewals;
    await this.lock.release();
  }
}

exports.makeLock = ({ url, key, lease }) => {
  const client = new Redis(url, { socketTimeout: 2000, connectTimeout: 2000, maxRetriesPerRequest: 0 }).on("error", () => {});
  const redlock = new Redlock([client]);
  let hold;
  return {
    async acquire(timeout) {
      for (const end = performance.now() + timeout; performance.now() < end; await sleep(250)) {
        try {
          hold = new Hold(redlock, await redlock.acquire([key], lease, ONCE), lease);
          if (!hold.lost) return true;
          await hold.release(); // the grant came too late
        } catch (error) {
          if (!(error instanceof ExecutionError)) throw error;
        }
      }
      return false;
    },
    release: () => hold.release(),
    lost: () => hold.lost,
  };
};
