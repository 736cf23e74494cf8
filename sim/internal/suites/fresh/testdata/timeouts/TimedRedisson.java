import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.redisson.Redisson;
import org.redisson.api.RedissonClient;
import org.redisson.client.codec.StringCodec;
import org.redisson.config.Config;
import simrun.Env;

/** A lock with a fixed lease, whose client has the timeout that the fix of ignores-context advises for Redisson. */
class TimedRedisson {
    static Map<String, Object> options = Map.of("maxWork", "1s", "accept", List.of("minor"));

    private final Env env;
    private final RedissonClient client;
    private String token = "";

    TimedRedisson(Env env) {
        this.env = env;
        Config config = new Config().setCodec(StringCodec.INSTANCE).setThreads(1).setNettyThreads(1);
        config.useSingleServer().setAddress("redis://" + env.host() + ":" + env.port()).setDatabase(env.db())
            .setConnectionMinimumIdleSize(1).setSubscriptionConnectionMinimumIdleSize(0) // a faster start
            .setTimeout(2000).setRetryAttempts(0);
        client = Redisson.create(config);
    }

    boolean tryAcquire() {
        token = UUID.randomUUID().toString();
        return client.getBucket(env.key()).setIfAbsent(token, env.lease());
    }

    boolean release() {
        return client.getBucket(env.key()).compareAndSet(token, null);
    }
}
