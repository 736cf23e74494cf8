import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.redisson.Redisson;
import org.redisson.api.RLock;
import org.redisson.config.Config;
import simrun.Env;

/** Lets simrun test a lock. Replace Redisson's RLock with your own. simrun compiles this file, and provides Env. */
class LockAdapter {
    /** "minor" accepts defects that do little harm, and "library" the known flaws of a lock library. A failing run prints what to add. */
    static Map<String, Object> options = Map.of(
        "accept", List.of("minor", "library"),
        "reentrant", true);

    private final RLock lock;

    /** Builds one client's lock. */
    LockAdapter(Env env) {
        // If your service has a lease and a renewal interval of its own, keep both. env.lease() could hide that they do not fit.
        Config config = new Config().setLockWatchdogTimeout(env.lease().toMillis());
        config.setThreads(2).setNettyThreads(2); // small pools make the test faster
        config.useSingleServer()
            .setAddress("redis://" + env.host() + ":" + env.port()).setDatabase(env.db())
            .setConnectionMinimumIdleSize(1).setConnectionPoolSize(4);
        lock = Redisson.create(config).getLock(env.key());
    }

    /** Waits for at most the timeout, and returns whether it got the lock. */
    boolean acquire(Duration timeout) throws InterruptedException {
        return lock.tryLock(timeout.toMillis(), TimeUnit.MILLISECONDS);
    }

    /** Throws or returns false if the lock was no longer held. */
    void release() {
        lock.unlock();
    }

    // If your lock can tell its holder to stop, add: boolean lost()
}
