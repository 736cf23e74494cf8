import java.util.List;
import java.util.Map;
import java.util.UUID;
import redis.clients.jedis.DefaultJedisClientConfig;
import redis.clients.jedis.RedisClient;
import redis.clients.jedis.params.SetParams;
import simrun.Env;

/** A lock with a fixed lease, whose client has the timeout that the fix of ignores-context advises for Jedis. */
class TimedJedis {
    static Map<String, Object> options = Map.of("maxWork", "1s", "accept", List.of("minor"));

    private static final String DROP = "return redis.call('GET', KEYS[1]) == ARGV[1] and redis.call('DEL', KEYS[1]) or 0";

    private final Env env;
    private final RedisClient client;
    private String token = "";

    TimedJedis(Env env) {
        this.env = env;
        var config = DefaultJedisClientConfig.builder().database(env.db()).socketTimeoutMillis(2000).build();
        client = RedisClient.builder().hostAndPort(env.host(), env.port()).clientConfig(config).build();
    }

    boolean tryAcquire() {
        token = UUID.randomUUID().toString();
        return client.set(env.key(), token, SetParams.setParams().nx().px(env.lease().toMillis())) != null;
    }

    boolean release() {
        return client.eval(DROP, List.of(env.key()), List.of(token)).equals(1L);
    }
}
