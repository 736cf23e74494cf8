package simrun;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicLong;
import java.util.regex.Pattern;

/** The hooks for what sets one client apart from the others: its random numbers, its process ID and its host. */
public final class Identity {
    static final int PROCESSORS = 2; // as the JVM's flags say
    private static final SplittableRandom OUTSIDE = new SplittableRandom(1); // for the threads of the JVM
    private static final Pattern NUMERIC = Pattern.compile("[\\d.]+|.*:.*");
    private static final String HOST_VARIABLE = "HOSTNAME";
    private static final byte[] REDIS = {-1, -1, -1, -1};
    private static final ClassValue<Boolean> HASHED_BY_IDENTITY = new ClassValue<>() {
        @Override
        protected Boolean computeValue(Class<?> type) {
            try {
                return type.getMethod("hashCode").getDeclaringClass() == Object.class;
            } catch (NoSuchMethodException | LinkageError e) { // another of its methods may name a missing class
                return false;
            }
        }
    };

    private Identity() { }

    private static SplittableRandom generator() {
        Task t = Scheduler.me();
        if (t == null) {
            return OUTSIDE;
        }
        return t.initializers.isEmpty() ? t.client.random : t.initializers.peek();
    }

    /** Reports whether a client's thread is running. */
    public static boolean isSimulated() {
        return Scheduler.me() != null;
    }

    /** Marks a Random without a chosen seed. A chosen one is never negative. */
    public static void markUnseeded(AtomicLong seed) {
        seed.set(-1);
    }

    /** Reports whether a Random has that mark. It then draws from its user's generator, even if clients share it. */
    public static boolean isUnseeded(long seed) {
        return seed < 0;
    }

    /** Replaces Random.next, unless the generator has a chosen seed. */
    public static int next(int bits) {
        return (int) (nextLong() >>> Long.SIZE - bits);
    }

    /** Replaces the state of ThreadLocalRandom. */
    public static long nextLong() {
        return generator().nextLong();
    }

    /** Replaces the counter from which SplittableRandom takes its seeds. */
    public static long nextSeed(Object counter, long step) {
        return nextLong();
    }

    /** Replaces the counter that spreads threads over the queues of a pool. */
    public static int nextProbe(Object counter, int step) {
        Task t = Scheduler.me();
        return t == null ? step : step * (int) t.id;
    }

    /** Replaces SecureRandom.nextBytes. */
    public static void nextBytes(byte[] bytes) {
        generator().nextBytes(bytes);
    }

    /** Replaces SecureRandom.generateSeed. */
    public static byte[] seedBytes(int count) {
        byte[] bytes = new byte[count];
        nextBytes(bytes);
        return bytes;
    }

    /** Replaces System.identityHashCode in the project. The JVM gives all objects one hash, to fix the order of tables. */
    public static int identityHashCode(Object object) {
        Task t = Scheduler.me();
        if (t == null || object == null) {
            return System.identityHashCode(object);
        }
        List<Object> hashed = t.client.hashed;
        int index = 0;
        while (index < hashed.size() && hashed.get(index) != object) {
            index++;
        }
        if (index == hashed.size()) {
            hashed.add(object);
        }
        return new SplittableRandom(t.client.seed + index).nextInt(Integer.MAX_VALUE);
    }

    /** Replaces the project's calls of hashCode. */
    public static int hashCode(Object object) {
        int hash = object.hashCode();
        return hash == 1 && HASHED_BY_IDENTITY.get(object.getClass()) ? identityHashCode(object) : hash;
    }

    /** Replaces the call of hashCode in Object.toString. */
    public static int hashCodeInName(Object object) {
        return isSimulated() && Frames.isCalledByLock() ? hashCode(object) : object.hashCode();
    }

    /** Replaces ProcessHandle.pid and RuntimeMXBean.getPid. */
    public static long pid(Object process) {
        return Machine.current().pid();
    }

    /** Replaces RuntimeMXBean.getName. */
    public static String processName(Object bean) {
        return pid(bean) + "@" + hostName();
    }

    private static String hostName() {
        return Machine.current().host();
    }

    /** Replaces System.getenv for one variable. */
    public static String getenv(String name) {
        return name.equals(HOST_VARIABLE) ? hostName() : System.getenv(name);
    }

    /** Replaces System.getenv for all variables. */
    public static Map<String, String> getenv() {
        Map<String, String> all = new HashMap<>(System.getenv());
        all.put(HOST_VARIABLE, hostName());
        return Collections.unmodifiableMap(all);
    }

    /** Replaces InetAddress.getLocalHost. */
    public static InetAddress localHost() throws UnknownHostException {
        return InetAddress.getByAddress(hostName(), InetAddress.getByName(Machine.current().address()).getAddress());
    }

    /** Reports whether a host needs a lookup. */
    public static boolean isName(String host) {
        return host != null && !host.isEmpty() && !NUMERIC.matcher(host).matches();
    }

    /** Replaces a lookup. Only the port decides what a connection reaches. */
    public static InetAddress address(String host) throws UnknownHostException {
        return host.equals(hostName()) ? localHost() : InetAddress.getByAddress(host, REDIS);
    }

    /** Is {@link #address} for the JDK. */
    public static InetAddress[] addressArray(String host) throws UnknownHostException {
        return new InetAddress[] {address(host)};
    }

    /** Is {@link #address} for Netty. */
    public static List<InetAddress> addressList(String host) throws UnknownHostException {
        return List.of(address(host));
    }
}
