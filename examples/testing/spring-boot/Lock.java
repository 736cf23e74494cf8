import java.time.Duration;
import java.util.Map;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.core.env.MapPropertySource;
import org.springframework.data.redis.connection.RedisStandaloneConfiguration;
import org.springframework.data.redis.connection.lettuce.LettuceClientConfiguration;
import org.springframework.data.redis.connection.lettuce.LettuceConnectionFactory;
import org.springframework.data.redis.core.StringRedisTemplate;
import org.springframework.scheduling.annotation.ScheduledAnnotationBeanPostProcessor;
import shop.StockLock;
import simrun.Env;

/** Loads only the lock's beans, because a test starts thousands of clients. Run: simrun test Lock.java */
class Lock {
    private final StockLock lock;

    Lock(Env env) {
        var server = new RedisStandaloneConfiguration(env.host(), env.port());
        server.setDatabase(env.db());
        var timeout = Duration.ofSeconds(2); // as in application.properties
        var redis = new LettuceConnectionFactory(server, LettuceClientConfiguration.builder().commandTimeout(timeout).build());
        redis.afterPropertiesSet();

        var context = new AnnotationConfigApplicationContext();
        context.getEnvironment().getPropertySources().addFirst(new MapPropertySource("simrun", Map.of(
            "stock.lock.key", env.key(), "stock.lock.lease-ms", env.lease().toMillis(), "stock.lock.renew-ms", env.renew().toMillis())));
        context.registerBean(StringRedisTemplate.class, () -> new StringRedisTemplate(redis));
        context.register(StockLock.class, ScheduledAnnotationBeanPostProcessor.class); // the second runs @Scheduled
        context.refresh();
        lock = context.getBean(StockLock.class);
    }

    boolean acquire(Duration timeout) throws InterruptedException {
        return lock.tryLock(timeout);
    }

    boolean release() {
        return lock.unlock();
    }

    boolean lost() {
        return !lock.isHeld();
    }
}
