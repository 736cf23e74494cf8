import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.redisson.Redisson;
import org.redisson.api.RedissonClient;
import org.redisson.config.Config;
import simrun.Env;

/** Redisson behind a service's own methods, each of which looks the lock up again. */
class RedissonMethods {
    static Map<String, Object> options = Map.of("accept", List.of("minor", "library"));

    private final RedissonClient redisson;
    private final String key;

    RedissonMethods(Env env) {
        Config config = new Config();
        config.setLockWatchdogTimeout(env.lease().toMillis());
        config.setThreads(2).setNettyThreads(2); // small pools make the test faster
        config.useSingleServer().setAddress("redis://" + env.host() + ":" + env.port()).setDatabase(env.db())
            .setConnectionMinimumIdleSize(1).setConnectionPoolSize(4).setPingConnectionInterval(1000);
        redisson = Redisson.create(config);
        key = env.key();
    }

    boolean acquire(Duration timeout) throws InterruptedException {
        return redisson.getLock(key).tryLock(timeout.toMillis(), TimeUnit.MILLISECONDS);
    }

    boolean held() {
        return redisson.getLock(key).isHeldByCurrentThread();
    }

    void release() {
        redisson.getLock(key).unlock();
    }
}
