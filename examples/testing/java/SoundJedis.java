import example.Redis;
import example.SoundLock;
import java.util.List;
import java.util.Map;
import redis.clients.jedis.DefaultJedisClientConfig;
import redis.clients.jedis.RedisClient;
import redis.clients.jedis.exceptions.JedisDataException;
import simrun.Env;

/** The sound lock on Jedis. It inherits the adapter's methods. Test it with: simrun test SoundJedis.java */
class SoundJedis extends SoundLock {
    static Map<String, Object> options = Map.of("keeps", List.of("KEY:{KEY}:fence"));

    SoundJedis(Env env) {
        super(connect(env), env.key(), env.lease());
    }

    static OnJedis connect(Env env) {
        var config = DefaultJedisClientConfig.builder().database(env.db()).timeoutMillis((int) Redis.TIMEOUT.toMillis()).build();
        return new OnJedis(RedisClient.builder().hostAndPort(env.host(), env.port()).clientConfig(config).build());
    }

    record OnJedis(RedisClient client) implements Redis {
        @Override
        public long eval(String script, List<String> keys, List<String> arguments) {
            return (Long) client.eval(script, keys, arguments);
        }

        @Override
        public boolean isRefusal(RuntimeException failure) {
            return failure instanceof JedisDataException;
        }
    }
}
