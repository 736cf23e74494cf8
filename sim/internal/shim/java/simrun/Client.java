package simrun;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.ScheduledThreadPoolExecutor;

/** A simulated process. {@link ClassPath} and {@link Statics} say how it stays apart from the others. */
final class Client {
    final Machine machine;
    final long seed;
    final SplittableRandom random;
    final ClassLoader loader = ClassPath.newClientLoader();
    final List<Object[]> statics = new ArrayList<>();
    Properties properties = (Properties) Statics.PROPERTIES.clone();

    final List<Task> waiting = new ArrayList<>();
    final List<Monitors.Hold> holds = new ArrayList<>();
    final Map<Integer, Caller> callers = new TreeMap<>();
    final Map<Integer, Connection> connections = new HashMap<>();
    final List<Connection.Request> unanswered = new ArrayList<>(); // on connections that have ended
    final List<Object> hashed = new ArrayList<>();
    final List<Map<String, Object>> outputs = new ArrayList<>();
    ForkJoinPool commonPool; // null until it is used
    ScheduledThreadPoolExecutor delayer;

    long now; // nanoseconds since it began
    long wall; // microseconds since 1970
    boolean isSkewed;
    boolean hasReadWall; // its own code has read a skewed clock in this step
    int threads;
    int callerThreads;
    int dials;
    int building; // how many adapters' constructors are running
    boolean isDead;

    Client(Machine machine, long seed) {
        this.machine = machine;
        this.seed = seed;
        random = new SplittableRandom(seed);
    }

    /** Adds an output to the answer of the current step. The fields alternate between names and values. */
    void emit(String kind, Object... fields) {
        if (isDead) {
            return;
        }
        Map<String, Object> output = new LinkedHashMap<>();
        output.put("do", kind);
        for (int i = 0; i < fields.length; i += 2) {
            output.put((String) fields[i], fields[i + 1]);
        }
        outputs.add(output);
    }
}
