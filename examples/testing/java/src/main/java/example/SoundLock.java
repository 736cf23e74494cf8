package example;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.NANOSECONDS;
import static java.util.concurrent.TimeUnit.SECONDS;

import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeoutException;
import java.util.function.LongSupplier;

/**
 * A sound Redis lock for one thread. The lease is the key's TTL; make it at least a second, and 100 times the latency.
 * Times are in nanoseconds.
 */
public class SoundLock {
    private static final long FIRST_PAUSE = MILLISECONDS.toNanos(100); // after a try, a renewal or a release has failed
    private static final long LONGEST_PAUSE = SECONDS.toNanos(1);
    private static final ExecutorService BACKGROUND = Executors.newCachedThreadPool(SoundLock::daemon);

    /**
     * Tests the key, and sets it with its expiry, in one step. A request that is sent again finds its own token.
     * The same step draws the fencing token, from a counter that never expires.
     */
    private static final String TAKE = """
        local owner = redis.call('GET', KEYS[1])
        if owner and owner ~= ARGV[1] then return 0 end
        redis.call('SET', KEYS[1], ARGV[1], 'PX', ARGV[2])
        return redis.call('INCR', KEYS[2])""";

    /** Compares and extends in one step. It never creates the key. */
    private static final String EXTEND = """
        if redis.call('GET', KEYS[1]) ~= ARGV[1] then return 0 end
        return redis.call('PEXPIRE', KEYS[1], ARGV[2])""";

    /** Compares and deletes in one step. The receipt keeps a repeated release from taking its own success for a loss. */
    private static final String FREE = """
        if redis.call('GET', KEYS[1]) == ARGV[1] then
            redis.call('DEL', KEYS[1])
            redis.call('SET', KEYS[2], 1, 'PX', ARGV[2])
        end
        return redis.call('EXISTS', KEYS[2])""";

    protected final String key;
    protected final long lease;
    private final Redis redis;
    private volatile Hold held;

    /** Runs one clean-up at a time, so that the failed tries of an outage do not each keep reconnecting. */
    private final ExecutorService cleanUps = new ThreadPoolExecutor(0, 1, 1, SECONDS, new LinkedBlockingQueue<>(), SoundLock::daemon);

    /** Makes a lock that is not held. */
    public SoundLock(Redis redis, String key, Duration lease) {
        this.redis = redis;
        this.key = key;
        this.lease = lease.toNanos();
    }

    /** Tries until it has the lock, the time is up, or a request fails. */
    public boolean acquire(Duration timeout) throws InterruptedException {
        if (held != null) {
            throw new IllegalStateException("this lock is already held");
        }
        long end = System.nanoTime() + timeout.toNanos();
        for (long pause = FIRST_PAUSE; !tryOnce(); pause = Math.min(2 * pause, LONGEST_PAUSE)) {
            // The jitter keeps waiters from moving in step.
            NANOSECONDS.sleep(Math.min(ThreadLocalRandom.current().nextLong(pause / 2, pause), end - System.nanoTime()));
            if (hasPassed(end)) {
                return false;
            }
        }
        return true;
    }

    /**
     * Returns false if the lock was lost. It ends the hold first, so that a failure leaves neither renewals nor state.
     *
     * @throws TimeoutException after a second; the release continues in the background
     */
    public boolean release() throws InterruptedException, ExecutionException, TimeoutException {
        Hold hold = held;
        if (hold == null) {
            throw new IllegalStateException("this lock is not held");
        }
        held = null;
        hold.end();
        return inBackground(() -> remove(hold.token())).get(1, SECONDS);
    }

    /** Reports whether the work must stop. */
    public boolean lost() {
        Hold hold = held;
        return hold == null || hold.hasEnded();
    }

    /** Returns the fencing token. Pass it with each write, so that the store can refuse an earlier holder. */
    public long fence() {
        Hold hold = held;
        return hold == null ? 0 : hold.fence();
    }

    // The acquire.

    private boolean tryOnce() {
        String token = newToken();
        long sent = System.nanoTime();
        long fence;
        try {
            fence = take(token);
        } catch (RuntimeException e) {
            cleanUp(token); // Redis may have granted the key all the same
            throw e;
        }
        if (fence == 0) {
            return false;
        }
        if (hasPassed(deadline(sent))) { // the grant took so long that the lease may be over
            cleanUp(token);
            return false;
        }
        held = new Hold(token, fence);
        watch(held, sent);
        return true;
    }

    /** Each try has its own, so that a late release or clean-up cannot remove a later key. */
    protected String newToken() {
        return UUID.randomUUID().toString();
    }

    /** Removes the key of a failed try. A refusal ends that, or the load on Redis would grow with each failed try. */
    protected void cleanUp(String token) {
        long failed = System.nanoTime();
        cleanUps.submit(() -> {
            NANOSECONDS.sleep(failed + FIRST_PAUSE - System.nanoTime()); // the try may still be on its way
            while (!hasPassed(failed + lease)) {
                try {
                    return free(token);
                } catch (RuntimeException e) {
                    if (redis.isRefusal(e)) {
                        break;
                    }
                    NANOSECONDS.sleep(LONGEST_PAUSE);
                }
            }
            return false;
        });
    }

    // The hold.

    /** The lease counts from before the request. A tenth is left for clock drift and for the work to stop. */
    protected long deadline(long sent) {
        return sent + lease - lease / 10;
    }

    /** Starts the timer and the renewals. */
    protected void watch(Hold hold, long sent) {
        hold.endAt(deadline(sent));
        inBackground(() -> {
            keepRenewing(hold, sent);
            return null;
        });
    }

    /** Returns when the hold has ended. */
    protected void keepRenewing(Hold hold, long granted) throws InterruptedException {
        long due = granted + lease / 3;
        while (!hold.endsBefore(due)) {
            long sent = System.nanoTime();
            try {
                if (renew(hold.token())) {
                    hold.endAt(deadline(sent));
                } else {
                    hold.end();
                }
                due = sent + lease / 3;
            } catch (RuntimeException e) {
                due = System.nanoTime() + FIRST_PAUSE; // the timer ends the retries
            }
        }
    }

    // The release.

    /** Tries until Redis answers, or until the key has expired anyway. */
    private boolean remove(String token) throws InterruptedException {
        long end = System.nanoTime() + lease;
        for (long pause = FIRST_PAUSE; ; pause = Math.min(2 * pause, LONGEST_PAUSE)) {
            try {
                return free(token);
            } catch (RuntimeException e) {
                if (hasPassed(end - pause)) {
                    throw e;
                }
            }
            NANOSECONDS.sleep(pause);
        }
    }

    // The requests.

    /** Returns the fencing token, or 0 if the key is taken. */
    protected long take(String token) {
        return withRepeat(() -> eval(TAKE, List.of(key, beside("fence")), token));
    }

    /** Returns false if the key is another's, or gone. It sends one request, because a repeat could follow the release. */
    protected boolean renew(String token) {
        return eval(EXTEND, List.of(key), token) == 1;
    }

    /** Returns false if the key was another's, or gone. */
    protected boolean free(String token) {
        return withRepeat(() -> eval(FREE, List.of(key, beside("released:" + token)), token)) == 1;
    }

    /** Names a further key. The braces keep it in the key's slot of a Redis Cluster. */
    private String beside(String name) {
        return key + ":{" + key + "}:" + name;
    }

    /** Repeats a request once, because an idle connection may have broken. More retries would multiply the timeout. */
    private long withRepeat(LongSupplier request) {
        for (boolean isRepeat = false; ; isRepeat = true) {
            try {
                return request.getAsLong();
            } catch (RuntimeException e) {
                if (isRepeat || redis.isRefusal(e)) {
                    throw e;
                }
            }
        }
    }

    private long eval(String script, List<String> keys, String token) {
        return redis.eval(script, keys, List.of(token, String.valueOf(NANOSECONDS.toMillis(lease))));
    }

    /** Runs an action in a thread that does not keep the process from ending. */
    protected static <T> Future<T> inBackground(Callable<T> action) {
        return BACKGROUND.submit(action);
    }

    static Thread daemon(Runnable code) {
        Thread thread = new Thread(code, "sound-lock");
        thread.setDaemon(true);
        return thread;
    }

    private static boolean hasPassed(long time) {
        return System.nanoTime() - time >= 0;
    }
}
