import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Scanner;
import net.javacrumbs.shedlock.core.LockConfiguration;
import net.javacrumbs.shedlock.core.LockProvider;
import net.javacrumbs.shedlock.core.SimpleLock;
import net.javacrumbs.shedlock.provider.redis.jedis4.JedisLockProvider;
import org.json.JSONObject;
import redis.clients.jedis.DefaultJedisClientConfig;
import redis.clients.jedis.HostAndPort;
import redis.clients.jedis.JedisPooled;
import redis.clients.jedis.exceptions.JedisConnectionException;

/** ShedLock on Jedis with its defaults, judged as -strategy token. See docs/worker-protocol.md. */
public class Worker {
    static JSONObject cfg;
    static LockProvider provider;
    static SimpleLock held;

    public static void main(String[] args) throws InterruptedException {
        for (var in = new Scanner(System.in, "UTF-8"); in.hasNextLine();) {
            var ask = new JSONObject(in.nextLine());
            Map<String, ?> answer;
            try {
                answer = switch (ask.getString("do")) {
                    case "start" -> start(ask);
                    case "acquire" -> acquire(Instant.now().plusMillis(ask.optLong("wait_ms")));
                    case "work" -> work(ask.optLong("ms") * 1_000_000);
                    case "release" -> release();
                    default -> Map.of(); // this lock does not report a loss
                };
            } catch (RuntimeException e) {
                e.printStackTrace();
                boolean network = e instanceof JedisConnectionException || e.getCause() instanceof JedisConnectionException;
                answer = Map.of("error", network ? "network" : "other error");
            }
            System.out.println(new JSONObject(answer).put("id", ask.get("id")).put("ok", !answer.containsKey("error")));
            if (ask.getString("do").equals("stop")) {
                break;
            }
        }
    }

    static Map<String, ?> start(JSONObject ask) {
        if (ask.getInt("version") != 1) {
            return Map.of("error", "version 1 only");
        }
        cfg = ask;
        String password = cfg.getString("password");
        var redis = new JedisPooled(HostAndPort.from(cfg.getString("redis")), DefaultJedisClientConfig.builder()
            .password(password.isEmpty() ? null : password).timeoutMillis(Math.max(5000 / cfg.getInt("scale"), 50)).build());
        redis.ping(); // loads the classes, which would use up part of the first lease
        provider = new JedisLockProvider(redis, "jobs");
        return Map.of("lock", Map.of("keys", List.of("job-lock:jobs:" + cfg.getString("key"))));
    }

    /** ShedLock never waits, so the worker polls. */
    static Map<String, ?> acquire(Instant end) throws InterruptedException {
        var lease = Duration.ofMillis(cfg.getLong("lease_ms"));
        do {
            held = provider.lock(new LockConfiguration(Instant.now(), cfg.getString("key"), lease, Duration.ZERO)).orElse(null);
            if (held != null) {
                return Map.of();
            }
            Thread.sleep(10);
        } while (Instant.now().isBefore(end));
        return Map.of("error", "not acquired");
    }

    static Map<String, ?> release() {
        var lock = held;
        held = null;
        if (lock == null) {
            return Map.of("error", "not held");
        }
        lock.unlock();
        return Map.of();
    }

    /** Spends the time in slices, so that a pause does not count. */
    static Map<String, ?> work(long nanos) throws InterruptedException {
        while (nanos > 0) {
            long begun = System.nanoTime();
            Thread.sleep(2);
            nanos -= Math.min(System.nanoTime() - begun, 10_000_000);
        }
        return Map.of();
    }
}
