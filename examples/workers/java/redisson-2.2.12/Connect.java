import java.util.Map;
import java.util.concurrent.locks.Lock;
import org.redisson.Config;
import org.redisson.Redisson;
import org.redisson.ScaledLock;

/** Makes the RLock of Redisson 2.2.12. */
class Connect {
    static Lock lock(Map<String, Object> start) {
        double scale = ((Number) start.get("scale")).doubleValue();
        int timeout = (int) Math.max(1000 / scale, 50); // the library's default, in the run's time
        String password = (String) start.get("password");
        Config config = new Config().setThreads(2);
        config.useSingleServer()
            .setAddress((String) start.get("redis"))
            .setPassword(password.isEmpty() ? null : password)
            .setTimeout(timeout).setConnectTimeout(timeout)
            .setConnectionMinimumIdleSize(1).setConnectionPoolSize(4);
        long lease = ((Number) start.get("lease_ms")).longValue();
        return new ScaledLock(Redisson.create(config).getLock((String) start.get("key")), lease);
    }
}
