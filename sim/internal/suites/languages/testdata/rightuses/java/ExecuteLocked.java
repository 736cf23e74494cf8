import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeoutException;
import org.springframework.integration.redis.util.RedisLockRegistry;
import org.springframework.scheduling.concurrent.ThreadPoolTaskScheduler;
import simrun.Env;

/** Spring Integration's executeLocked, which is in another jar than the lock. */
class ExecuteLocked {
    // After a failed unlock, the registry keeps renewing the key. That lock-out is too long for "library".
    static Map<String, Object> options = Map.of("accept", List.of("minor", "library", "renews-after-release", "release-not-retried"));

    private final RedisLockRegistry registry;
    private final String key;

    ExecuteLocked(Env env) {
        var renewals = new ThreadPoolTaskScheduler();
        renewals.initialize();
        registry = new RedisLockRegistry(Connections.to(env), "locks", env.lease().toMillis());
        registry.setRenewalTaskScheduler(renewals);
        key = env.key();
    }

    void run(Runnable work, Duration timeout) throws InterruptedException, TimeoutException {
        registry.executeLocked(key, timeout, () -> work.run());
    }
}
