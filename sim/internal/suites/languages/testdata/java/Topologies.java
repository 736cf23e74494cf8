import example.Redis;
import io.lettuce.core.RedisClient;
import io.lettuce.core.RedisCommandExecutionException;
import io.lettuce.core.RedisURI;
import io.lettuce.core.ScriptOutputType;
import io.lettuce.core.api.sync.RedisScriptingCommands;
import io.lettuce.core.cluster.ClusterClientOptions;
import io.lettuce.core.cluster.ClusterTopologyRefreshOptions;
import java.util.List;
import java.util.Set;
import org.redisson.Redisson;
import org.redisson.client.codec.StringCodec;
import org.redisson.config.BaseMasterSlaveServersConfig;
import org.redisson.config.Config;
import org.redisson.config.ConstantDelay;
import redis.clients.jedis.HostAndPort;
import redis.clients.jedis.RedisClusterClient;
import redis.clients.jedis.RedisSentinelClient;
import redis.clients.jedis.UnifiedJedis;
import redis.clients.jedis.exceptions.JedisDataException;
import simrun.Env;

/** Connects the sound lock through Sentinel or to a Cluster, with each client. */
final class Topologies {
    private static final String GROUP = "locks";

    private Topologies() { }

    static Redis jedisSentinel(Env env) {
        var sentinels = Set.of(new HostAndPort(env.host(), env.sentinelPort()));
        return new OnJedis(RedisSentinelClient.builder().masterName(GROUP).sentinels(sentinels).build());
    }

    static Redis jedisCluster(Env env) {
        return new OnJedis(RedisClusterClient.create(new HostAndPort(env.host(), env.port())));
    }

    static Redis lettuceSentinel(Env env) {
        var uri = RedisURI.Builder.sentinel(env.host(), env.sentinelPort(), GROUP).withTimeout(Redis.TIMEOUT).build();
        return new OnLettuce(RedisClient.create(uri).connect().sync());
    }

    static Redis lettuceCluster(Env env) {
        var uri = RedisURI.Builder.redis(env.host(), env.port()).withTimeout(Redis.TIMEOUT).build();
        var client = io.lettuce.core.cluster.RedisClusterClient.create(uri);
        // By default, a client that has not used the primary yet keeps dialling it after its death.
        var refresh = ClusterTopologyRefreshOptions.builder().enablePeriodicRefresh(Redis.TIMEOUT).build();
        client.setOptions(ClusterClientOptions.builder().topologyRefreshOptions(refresh).build());
        return new OnLettuce(client.connect().sync());
    }

    static Redis redissonSentinel(Env env) {
        var config = new Config();
        String address = "redis://" + env.host() + ":" + env.sentinelPort();
        return onRedisson(config, config.useSentinelServers().setMasterName(GROUP).addSentinelAddress(address));
    }

    static Redis redissonCluster(Env env) {
        var config = new Config();
        return onRedisson(config, config.useClusterServers().addNodeAddress("redis://" + env.host() + ":" + env.port()));
    }

    private static Redis onRedisson(Config config, BaseMasterSlaveServersConfig<?> servers) {
        int timeout = (int) Redis.TIMEOUT.toMillis();
        servers.setMasterConnectionMinimumIdleSize(1).setSlaveConnectionMinimumIdleSize(1).setSubscriptionConnectionMinimumIdleSize(0)
            .setTimeout(timeout).setConnectTimeout(timeout).setPingConnectionInterval(timeout)
            .setRetryAttempts(0).setRetryDelay(new ConstantDelay(Redis.TIMEOUT));
        return new SoundRedisson.OnRedisson(Redisson.create(config.setThreads(1).setNettyThreads(1)).getScript(StringCodec.INSTANCE));
    }

    private record OnJedis(UnifiedJedis client) implements Redis {
        @Override
        public long eval(String script, List<String> keys, List<String> arguments) {
            return (Long) client.eval(script, keys, arguments);
        }

        @Override
        public boolean isRefusal(RuntimeException failure) {
            return failure instanceof JedisDataException;
        }
    }

    private record OnLettuce(RedisScriptingCommands<String, String> commands) implements Redis {
        @Override
        public long eval(String script, List<String> keys, List<String> arguments) {
            return commands.<Long>eval(script, ScriptOutputType.INTEGER, keys.toArray(String[]::new), arguments.toArray(String[]::new));
        }

        @Override
        public boolean isRefusal(RuntimeException failure) {
            return failure instanceof RedisCommandExecutionException;
        }
    }
}
