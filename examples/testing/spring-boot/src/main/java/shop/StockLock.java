package shop;

import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicReference;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.data.redis.core.StringRedisTemplate;
import org.springframework.data.redis.core.script.RedisScript;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.stereotype.Component;

/** A lock as applications often have it. It is not sound: simrun finds what it lacks when Redis fails. */
@Component
public class StockLock {
    private static final String IF_MINE = "if redis.call('GET', KEYS[1]) ~= ARGV[1] then return 0 end return ";
    private static final RedisScript<Long> EXTEND = RedisScript.of(IF_MINE + "redis.call('PEXPIRE', KEYS[1], ARGV[2])", Long.class);
    private static final RedisScript<Long> FREE = RedisScript.of(IF_MINE + "redis.call('DEL', KEYS[1])", Long.class);

    private final StringRedisTemplate redis;
    private final String key;
    private final Duration lease;
    private final AtomicReference<String> token = new AtomicReference<>(); // null unless it holds the lock

    StockLock(StringRedisTemplate redis, @Value("${stock.lock.key}") String key, @Value("${stock.lock.lease-ms}") long leaseMillis) {
        this.redis = redis;
        this.key = key;
        lease = Duration.ofMillis(leaseMillis);
    }

    /** Tries until it has the lock, or the time is up. */
    public boolean tryLock(Duration timeout) throws InterruptedException {
        String mine = UUID.randomUUID().toString();
        long start = System.nanoTime();
        while (!Boolean.TRUE.equals(redis.opsForValue().setIfAbsent(key, mine, lease))) {
            if (System.nanoTime() - start >= timeout.toNanos()) {
                return false;
            }
            Thread.sleep(ThreadLocalRandom.current().nextLong(250, 500));
        }
        token.set(mine);
        return true;
    }

    @Scheduled(fixedDelayString = "${stock.lock.renew-ms}")
    void renew() {
        String mine = token.get();
        if (mine != null && redis.execute(EXTEND, List.of(key), mine, String.valueOf(lease.toMillis())) == 0) {
            token.compareAndSet(mine, null);
        }
    }

    /** Reports whether the work may go on. */
    public boolean isHeld() {
        return token.get() != null;
    }

    /** Returns false if the lock was lost. */
    public boolean unlock() {
        String mine = token.getAndSet(null);
        return mine != null && redis.execute(FREE, List.of(key), mine) == 1;
    }
}
