import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Lock;
import org.springframework.integration.redis.util.RedisLockRegistry;
import org.springframework.scheduling.concurrent.ThreadPoolTaskScheduler;
import simrun.Env;

/** The right use of Spring Integration's RedisLockRegistry. */
class RightRegistry {
    // After a failed unlock, the registry keeps renewing the key. That lock-out is too long for "library".
    static Map<String, Object> options = Map.of("accept", List.of("minor", "library", "renews-after-release", "release-not-retried"));

    private final RedisLockRegistry registry;
    private final String key;

    RightRegistry(Env env) {
        var scheduler = new ThreadPoolTaskScheduler(); // on the application's scheduler, a job would block the renewals
        scheduler.initialize();
        registry = new RedisLockRegistry(Connections.to(env), "locks", env.lease().toMillis());
        registry.setRenewalTaskScheduler(scheduler); // needs 6.4; without it, nothing renews
        key = env.key();
    }

    void run(Runnable work, Duration timeout) throws InterruptedException {
        Lock lock = registry.obtain(key);
        if (!lock.tryLock(timeout.toMillis(), TimeUnit.MILLISECONDS)) {
            return;
        }
        try {
            work.run();
        } finally {
            lock.unlock(); // throws if the lock was lost
        }
    }
}
