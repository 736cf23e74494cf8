import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Lock;
import org.redisson.Redisson;
import org.redisson.api.RLock;
import org.redisson.config.Config;

/** Makes the RLock of a Redisson of today. */
class Connect {
    static Lock lock(Map<String, Object> start) throws InterruptedException {
        double scale = ((Number) start.get("scale")).doubleValue();
        int timeout = (int) Math.max(3000 / scale, 50); // the library's default, in the run's time
        String password = (String) start.get("password");
        Config config = new Config()
            .setLockWatchdogTimeout(((Number) start.get("lease_ms")).longValue()) // renewed each third of it
            .setPassword(password.isEmpty() ? null : password)
            .setThreads(2).setNettyThreads(2);
        config.useSingleServer()
            .setAddress("redis://" + start.get("redis"))
            .setTimeout(timeout).setConnectTimeout(timeout)
            .setConnectionMinimumIdleSize(1).setConnectionPoolSize(4);
        var client = Redisson.create(config);
        warmUp(client.getLock(start.get("key") + ":warm-up:" + start.get("owner")));
        return client.getLock((String) start.get("key"));
    }

    /** Hands a spare lock over once. A JVM that loads its classes during the run looks like a stuck lock. */
    static void warmUp(RLock spare) throws InterruptedException {
        spare.lock(1, TimeUnit.MINUTES);
        var waiter = new Thread(() -> {
            spare.lock(); // starts the watchdog
            spare.forceUnlock(); // its short lease may be over
        });
        waiter.start();
        Thread.sleep(100);
        spare.unlock();
        waiter.join();
    }
}
