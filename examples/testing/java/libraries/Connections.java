import org.springframework.data.redis.connection.RedisConnectionFactory;
import org.springframework.data.redis.connection.RedisStandaloneConfiguration;
import org.springframework.data.redis.connection.jedis.JedisConnectionFactory;
import simrun.Env;

/** Connects only the lock, so the application keeps its client. Unlike Lettuce, Jedis drops a connection that has gone silent. */
final class Connections {
    private Connections() { }

    static RedisConnectionFactory to(Env env) {
        var server = new RedisStandaloneConfiguration(env.host(), env.port());
        server.setDatabase(env.db());
        var factory = new JedisConnectionFactory(server);
        factory.afterPropertiesSet();
        return factory;
    }
}
