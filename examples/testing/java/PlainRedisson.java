import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.redisson.Redisson;
import org.redisson.api.RLock;
import org.redisson.config.Config;
import simrun.Env;

/** Redisson's RLock with its watchdog. It fails, because its pool is slow to notice a broken connection. */
class PlainRedisson {
    /** "minor" accepts defects that do little harm, and "library" the known flaws of a lock library. */
    static Map<String, Object> options = Map.of(
        "accept", List.of("minor", "library"),
        "reentrant", true);

    private final RLock lock;

    /** Builds one client's lock. */
    PlainRedisson(Env env) {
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
}
