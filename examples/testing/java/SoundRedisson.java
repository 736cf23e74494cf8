import example.Redis;
import example.SoundLock;
import java.util.List;
import java.util.Map;
import org.redisson.Redisson;
import org.redisson.api.RScript;
import org.redisson.client.RedisConnectionException;
import org.redisson.client.RedisTimeoutException;
import org.redisson.client.WriteRedisConnectionException;
import org.redisson.client.codec.StringCodec;
import org.redisson.config.Config;
import org.redisson.config.ConstantDelay;
import simrun.Env;

/** The sound lock on Redisson's scripts. It inherits the adapter's methods. Test it with: simrun test SoundRedisson.java */
class SoundRedisson extends SoundLock {
    static Map<String, Object> options = Map.of("keeps", List.of("KEY:{KEY}:fence"));

    SoundRedisson(Env env) {
        super(connect(env), env.key(), env.lease());
    }

    private static Redis connect(Env env) {
        int timeout = (int) Redis.TIMEOUT.toMillis();
        Config config = new Config().setThreads(1).setNettyThreads(1).setLazyInitialization(true);
        config.useSingleServer().setAddress("redis://" + env.host() + ":" + env.port()).setDatabase(env.db())
            .setConnectionMinimumIdleSize(1).setConnectionPoolSize(4).setSubscriptionConnectionMinimumIdleSize(0)
            .setTimeout(timeout).setConnectTimeout(timeout).setRetryAttempts(0).setRetryDelay(new ConstantDelay(Redis.TIMEOUT))
            .setPingConnectionInterval(timeout); // only a ping makes Redisson drop a connection that has gone silent
        return new OnRedisson(Redisson.create(config).getScript(StringCodec.INSTANCE));
    }

    record OnRedisson(RScript scripts) implements Redis {
        @Override
        public long eval(String script, List<String> keys, List<String> arguments) {
            return scripts.<Long>eval(RScript.Mode.READ_WRITE, script, RScript.ReturnType.VALUE, List.copyOf(keys), arguments.toArray());
        }

        @Override
        public boolean isRefusal(RuntimeException failure) {
            return !(failure instanceof RedisTimeoutException || failure instanceof RedisConnectionException
                || failure instanceof WriteRedisConnectionException);
        }
    }
}
