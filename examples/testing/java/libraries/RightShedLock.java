import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executors;
import net.javacrumbs.shedlock.core.DefaultLockingTaskExecutor;
import net.javacrumbs.shedlock.core.LockConfiguration;
import net.javacrumbs.shedlock.core.LockingTaskExecutor;
import net.javacrumbs.shedlock.provider.redis.spring.RedisLockProvider;
import net.javacrumbs.shedlock.support.KeepAliveLockProvider;
import simrun.Env;

/** The right use of ShedLock on Redis. The annotation SchedulerLock uses the same provider. */
class RightShedLock {
    static Map<String, Object> options = Map.of("accept", List.of("minor", "library"));

    private static final Duration LOCK_AT_MOST_FOR = Duration.ofSeconds(30); // the least that is kept alive

    private final LockingTaskExecutor executor;
    private final String name;

    RightShedLock(Env env) {
        // Keep your own environment and prefix. Both are part of the key, which old and new nodes must share.
        var provider = new RedisLockProvider.Builder(Connections.to(env))
            .environment("default").keyPrefix("job-lock").safeUpdate(true).build();
        var scheduler = Executors.newSingleThreadScheduledExecutor(); // on the application's scheduler, a job would block the renewals
        executor = new DefaultLockingTaskExecutor(new KeepAliveLockProvider(provider, scheduler));
        name = env.key();
    }

    void run(Runnable work, Duration timeout) {
        executor.executeWithLock(work, new LockConfiguration(Instant.now(), name, LOCK_AT_MOST_FOR, Duration.ZERO));
    }
}
