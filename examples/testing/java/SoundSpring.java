import example.Redis;
import example.SoundLock;
import io.lettuce.core.ClientOptions;
import io.lettuce.core.RedisCommandExecutionException;
import io.lettuce.core.SocketOptions;
import java.util.List;
import java.util.Map;
import org.springframework.core.NestedExceptionUtils;
import org.springframework.data.redis.connection.RedisStandaloneConfiguration;
import org.springframework.data.redis.connection.lettuce.LettuceClientConfiguration;
import org.springframework.data.redis.connection.lettuce.LettuceConnectionFactory;
import org.springframework.data.redis.core.StringRedisTemplate;
import org.springframework.data.redis.core.script.RedisScript;
import simrun.Env;

/** The sound lock on Spring and Lettuce. It inherits the adapter's methods. Test it with: simrun test SoundSpring.java */
class SoundSpring extends SoundLock {
    static Map<String, Object> options = Map.of("keeps", List.of("KEY:{KEY}:fence"));

    SoundSpring(Env env) {
        super(connect(env), env.key(), env.lease());
    }

    private static Redis connect(Env env) {
        var server = new RedisStandaloneConfiguration(env.host(), env.port());
        server.setDatabase(env.db());
        // Lettuce would wait for up to 30 s between its reconnects, and then send old commands again.
        var socket = SocketOptions.builder().connectTimeout(Redis.TIMEOUT).build();
        var client = ClientOptions.builder().autoReconnect(false).socketOptions(socket).build();
        var config = LettuceClientConfiguration.builder().commandTimeout(Redis.TIMEOUT).clientOptions(client).build();
        var factory = new LettuceConnectionFactory(server, config);
        factory.afterPropertiesSet();
        return new OnSpring(factory, new StringRedisTemplate(factory));
    }

    private record OnSpring(LettuceConnectionFactory factory, StringRedisTemplate template) implements Redis {
        @Override
        public long eval(String script, List<String> keys, List<String> arguments) {
            try {
                return template.execute(RedisScript.of(script, Long.class), keys, arguments.toArray());
            } catch (RuntimeException e) {
                if (!isRefusal(e)) {
                    factory.resetConnection(); // Lettuce would keep a connection that has gone silent
                }
                throw e;
            }
        }

        @Override
        public boolean isRefusal(RuntimeException failure) {
            return NestedExceptionUtils.getMostSpecificCause(failure) instanceof RedisCommandExecutionException;
        }
    }
}
