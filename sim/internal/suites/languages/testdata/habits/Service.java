import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.logging.Logger;
import org.redisson.Redisson;
import org.redisson.api.RLock;
import org.redisson.config.Config;
import redis.clients.jedis.RedisClient;
import redis.clients.jedis.exceptions.JedisException;
import redis.clients.jedis.params.SetParams;
import simrun.Env;

/** A handler with a lock and a habit. The test replaces the two names. Beside Redisson, Jedis is a second client. */
class Service {
    static final String LOCK = "plain";
    static final String HABIT = "none";
    static final Duration LEASE = Duration.ofSeconds(30);
    static final String RELEASE = "return redis.call('GET', KEYS[1]) == ARGV[1] and redis.call('DEL', KEYS[1])";
    static final Logger LOG = Logger.getLogger("jobs");

    static Map<String, Object> options = Map.of("lease", LEASE, "maxWork", Duration.ofSeconds(2), "accept", List.of("minor"));

    private final ScheduledExecutorService timers = Executors.newSingleThreadScheduledExecutor();
    private final RedisClient client;
    private final String key;
    private final RLock library;
    private final Map<String, Runnable> habit;

    Service(Env env) {
        client = RedisClient.create(env.url());
        key = HABIT.equals("prefix") ? "app:" + env.key() : env.key();
        library = LOCK.equals("plain") ? null : redissonLock(env);
        habit = steps();
        repeat("always", 7);
    }

    /** Returns the steps of the habit, by their place in the handler. */
    private Map<String, Runnable> steps() {
        Runnable logTime = () -> LOG.fine(key + " at " + Instant.now());
        return switch (HABIT) {
            case "none", "prefix" -> Map.of();
            case "cache-before" -> Map.of("before", () -> client.get("cache:price"));
            case "rate-limit" -> Map.of("before", this::countRequest);
            case "cache-inside" -> Map.of("inside", () -> client.get("cache:price"));
            case "status" -> Map.of("inside", () -> mark("job:status", 3600), "done", () -> client.del("job:status"));
            case "progress" -> Map.of("during", () -> mark("job:progress", 5));
            case "counter" -> Map.of("after", () -> client.incr("stats:jobs"));
            case "heartbeat" -> Map.of("always", () -> mark("workers:alive", 60));
            case "log-time" -> Map.of("before", logTime, "inside", logTime);
            case "log-ttl" -> Map.of("done", () -> client.pttl(key));
            default -> throw new IllegalArgumentException("there is no habit " + HABIT);
        };
    }

    private void mark(String name, long seconds) {
        client.set(name, "running", SetParams.setParams().ex(seconds));
    }

    private void countRequest() {
        if (client.incr("rate:user") == 1) {
            client.expire("rate:user", 60);
        }
    }

    void run(Runnable work, Duration timeout) throws InterruptedException {
        step("before");
        String token = UUID.randomUUID().toString();
        if (!take(token, timeout)) {
            throw new IllegalStateException("the lock is taken");
        }
        Runnable stop = repeat("during", 2);
        try {
            step("inside");
            work.run();
            step("done");
        } finally {
            stop.run();
            free(token);
        }
        tryStep("after");
    }

    private void step(String place) {
        if (habit.containsKey(place)) {
            habit.get(place).run();
        }
    }

    private void tryStep(String place) {
        try {
            step(place);
        } catch (JedisException e) {
            LOG.fine(e.toString());
        }
    }

    /** Repeats a step, and returns the function that stops it. */
    private Runnable repeat(String place, long seconds) {
        if (!habit.containsKey(place)) {
            return () -> { };
        }
        Future<?> timer = timers.scheduleWithFixedDelay(() -> tryStep(place), seconds, seconds, TimeUnit.SECONDS);
        return () -> timer.cancel(false);
    }

    private RLock redissonLock(Env env) {
        Config config = new Config().setThreads(2).setNettyThreads(2);
        config.useSingleServer()
            .setAddress("redis://" + env.host() + ":" + env.port()).setDatabase(env.db())
            .setConnectionMinimumIdleSize(1).setConnectionPoolSize(4);
        return Redisson.create(config).getLock(key);
    }

    private boolean take(String token, Duration timeout) throws InterruptedException {
        if (library != null) {
            return library.tryLock(timeout.toMillis(), TimeUnit.MILLISECONDS);
        }
        return client.set(key, token, SetParams.setParams().nx().px(LEASE.toMillis())) != null;
    }

    private void free(String token) {
        if (library != null) {
            library.unlock();
        } else {
            client.eval(RELEASE, 1, key, token);
        }
    }
}
