import example.Hold;
import example.SoundLock;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import redis.clients.jedis.RedisClient;
import redis.clients.jedis.params.SetParams;
import simrun.Env;

/** The sound lock on Jedis, with one mistake in each class. They are the wrong forms of examples/forms. */
class Wrong {
    private final SoundLock lock;

    /** Leaves out the fencing token, as the wrong forms in Go do. */
    Wrong(SoundLock lock) {
        this.lock = lock;
    }

    boolean acquire(Duration timeout) throws InterruptedException {
        return lock.acquire(timeout);
    }

    boolean release() throws Exception {
        return lock.release();
    }

    boolean lost() {
        return lock.lost();
    }

    abstract static class Base extends SoundLock {
        final RedisClient client;
        final long leaseMillis = TimeUnit.NANOSECONDS.toMillis(lease);

        Base(Env env) {
            this(SoundJedis.connect(env), env);
        }

        private Base(SoundJedis.OnJedis redis, Env env) {
            super(redis, env.key(), env.lease());
            client = redis.client();
        }
    }

    static class AcquireLeavesKey extends Base {
        AcquireLeavesKey(Env env) {
            super(env);
        }

        @Override
        protected void cleanUp(String token) {
            // "The try failed, so there is no key."
        }
    }

    static class CheckThenDelete extends Base {
        CheckThenDelete(Env env) {
            super(env);
        }

        @Override
        protected boolean free(String token) {
            if (!token.equals(client.get(key))) {
                return false;
            }
            return client.del(key) == 1; // the key may have changed hands by now
        }
    }

    static class NoDeadline extends Base {
        NoDeadline(Env env) {
            super(env);
        }

        @Override
        protected void watch(Hold hold, long sent) {
            inBackground(() -> {
                while (!hold.endsBefore(System.nanoTime() + lease / 3)) {
                    try {
                        if (!renew(hold.token())) {
                            hold.end(); // only if Redis answers
                        }
                    } catch (RuntimeException e) {
                        continue;
                    }
                }
                return null;
            });
        }
    }

    static class NoExpiry extends Base {
        NoExpiry(Env env) {
            super(env);
        }

        @Override
        protected long take(String token) {
            if (client.set(key, token, SetParams.setParams().nx()) == null) {
                return 0;
            }
            return client.pexpire(key, leaseMillis); // never sent if the process dies here
        }
    }

    static class NoRenewal extends Base {
        NoRenewal(Env env) {
            super(env);
        }

        @Override
        protected void watch(Hold hold, long sent) {
            // Neither renewals nor a timer: "the work is shorter than the lease".
        }
    }

    static class NonAtomicAcquire extends Base {
        NonAtomicAcquire(Env env) {
            super(env);
        }

        @Override
        protected long take(String token) {
            if (client.exists(key)) {
                return 0;
            }
            client.set(key, token, SetParams.setParams().px(leaseMillis)); // another client may have set it by now
            return 1;
        }
    }

    static class RenewalStops extends Base {
        RenewalStops(Env env) {
            super(env);
        }

        @Override
        protected void keepRenewing(Hold hold, long granted) throws InterruptedException {
            while (!hold.endsBefore(System.nanoTime() + lease / 3)) {
                long sent = System.nanoTime();
                if (!renew(hold.token())) { // one network error ends the task
                    return;
                }
                hold.endAt(deadline(sent));
            }
        }
    }

    static class SharedToken extends Base {
        SharedToken(Env env) {
            super(env);
        }

        @Override
        protected String newToken() {
            return "locked";
        }
    }

    static class UncheckedRelease extends Base {
        UncheckedRelease(Env env) {
            super(env);
        }

        @Override
        protected boolean free(String token) {
            return client.del(key) == 1;
        }
    }

    static class UncheckedRenewal extends Base {
        UncheckedRenewal(Env env) {
            super(env);
        }

        @Override
        protected boolean renew(String token) {
            return client.pexpire(key, leaseMillis) == 1;
        }
    }
}
