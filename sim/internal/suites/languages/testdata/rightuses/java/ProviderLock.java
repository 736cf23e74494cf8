import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executors;
import net.javacrumbs.shedlock.core.LockConfiguration;
import net.javacrumbs.shedlock.core.LockProvider;
import net.javacrumbs.shedlock.core.SimpleLock;
import net.javacrumbs.shedlock.provider.redis.spring.RedisLockProvider;
import net.javacrumbs.shedlock.support.KeepAliveLockProvider;
import simrun.Env;

/** ShedLock without its executor: the caller takes the lock from the provider, and releases it. */
class ProviderLock {
    static Map<String, Object> options = Map.of("accept", List.of("minor", "library"));

    private final LockProvider provider;
    private final String name;
    private SimpleLock lock;

    ProviderLock(Env env) {
        var redis = new RedisLockProvider.Builder(Connections.to(env)).safeUpdate(true).build();
        provider = new KeepAliveLockProvider(redis, Executors.newSingleThreadScheduledExecutor());
        name = env.key();
    }

    boolean tryAcquire() {
        lock = provider.lock(new LockConfiguration(Instant.now(), name, Duration.ofSeconds(30), Duration.ZERO)).orElse(null);
        return lock != null;
    }

    void release() {
        lock.unlock();
    }
}
