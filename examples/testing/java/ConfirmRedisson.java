import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.redisson.Redisson;
import org.redisson.api.RLock;
import org.redisson.api.RedissonClient;
import org.redisson.api.redisnode.RedisNode;
import org.redisson.api.redisnode.RedisNodes;
import org.redisson.config.Config;

/** Confirms three flaws of Redisson's RLock without simrun. The argument is the URL of a Redis that nobody else uses. */
public final class ConfirmRedisson {
    private static final Duration LEASE = Duration.ofSeconds(3);

    private ConfirmRedisson() { }

    /** Prints one line for each flaw. */
    public static void main(String[] arguments) throws InterruptedException {
        RedissonClient holder = connect(arguments[0]);
        RedissonClient waiter = connect(arguments[0]);
        loseKey(holder, waiter);
        multiplyTimers(holder);
        holder.shutdown();
        waiter.shutdown();
    }

    private static RedissonClient connect(String url) {
        Config config = new Config().setLockWatchdogTimeout(LEASE.toMillis());
        config.useSingleServer().setAddress(url);
        return Redisson.create(config);
    }

    /** Deletes the key of a holder, as an eviction or a failover would. */
    private static void loseKey(RedissonClient holder, RedissonClient waiter) throws InterruptedException {
        RLock held = holder.getLock("confirm:lost");
        held.lock();
        var waiting = waiter.getLock(held.getName()).lockAsync();
        TimeUnit.MILLISECONDS.sleep(200);
        holder.getKeys().delete(held.getName());
        long deleted = System.nanoTime();
        waiting.toCompletableFuture().join();
        System.out.printf("missed-wakeup: the waiter got the free lock after %.1f s%n", (System.nanoTime() - deleted) / 1e9);
        TimeUnit.MILLISECONDS.sleep(LEASE.toMillis());
        System.out.printf("loss-not-reported: a lease later, the first holder is interrupted: %b%n", Thread.interrupted());
        waiter.getLock(held.getName()).forceUnlock();
    }

    /** Counts the renewals of a long hold that follows many short ones. */
    private static void multiplyTimers(RedissonClient client) throws InterruptedException {
        RLock lock = client.getLock("confirm:timers");
        for (int i = 0; i < 50; i++) {
            lock.lock();
            lock.unlock();
        }
        lock.lock();
        long before = renewals(client);
        TimeUnit.MILLISECONDS.sleep(LEASE.toMillis());
        System.out.printf("timers: %d renewals in one lease, where 3 would do%n", renewals(client) - before);
        lock.unlock();
    }

    private static long renewals(RedissonClient client) {
        var statistics = client.getRedisNodes(RedisNodes.SINGLE).getInstance().info(RedisNode.InfoSection.COMMANDSTATS);
        return Long.parseLong(statistics.get("cmdstat_pexpire").split("[=,]")[1]);
    }
}
