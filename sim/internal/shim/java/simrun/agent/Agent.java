package simrun.agent;

import java.io.IOException;
import java.io.InputStream;
import java.lang.instrument.ClassFileTransformer;
import java.lang.instrument.Instrumentation;
import java.lang.instrument.UnmodifiableClassException;
import java.security.ProtectionDomain;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import simrun.ClassPath;
import simrun.Guards;

/** Rewrites each class of the project, and a few of the JDK, so that it calls the hooks of package simrun. */
public final class Agent implements ClassFileTransformer {
    /** The classes of the JDK that wait, read a clock, draw a number or leave the process, by the start of their names. */
    private static final List<String> JDK_PREFIXES = List.of(
        "java/util/concurrent/", "java/util/Timer", "java/util/ImmutableCollections$", "java/time/Clock", "java/lang/ThreadBuilders");
    private static final List<String> JDK_CLASSES = List.of(
        "java/lang/Object", "java/lang/Thread", "java/lang/Runtime", "java/lang/ProcessImpl", "java/net/InetAddress", "java/security/SecureRandom",
        "java/util/Date", "java/util/Calendar", "java/util/GregorianCalendar", "java/util/Random", "java/util/SplittableRandom",
        "sun/util/locale/provider/CalendarProviderImpl", "java/util/TaskQueue", "java/nio/file/Files",
        "java/nio/channels/spi/AsynchronousChannelProvider");

    private record Rewritten(byte[] from, byte[] to) { }

    private final Map<String, Rewritten> ofClients = new ConcurrentHashMap<>(); // each client loads the same classes

    /** Is called by the JVM before the main class. */
    public static void premain(String arguments, Instrumentation jvm) throws IOException, UnmodifiableClassException {
        // A class that the JVM loads during a rewriting is not rewritten itself, so all that the agent needs is loaded now.
        Agent agent = new Agent();
        for (String name : List.of("java/lang/Thread", "java/util/Timer", "java/util/concurrent/CompletableFuture")) {
            try (InputStream in = ClassLoader.getSystemResourceAsStream(name + ".class")) {
                agent.transform(null, name, null, null, in.readAllBytes());
            }
        }
        simrun.Threads.running();
        jvm.addTransformer(agent, true);
        List<Class<?>> loaded = new ArrayList<>();
        for (Class<?> type : jvm.getAllLoadedClasses()) {
            if (jvm.isModifiableClass(type) && isRewrittenInJdk(type.getName().replace('.', '/'))) {
                loaded.add(type);
            }
        }
        jvm.retransformClasses(loaded.toArray(new Class<?>[0]));
    }

    private static boolean isRewrittenInJdk(String name) {
        return JDK_CLASSES.contains(name) || FileHooks.CLASSES.contains(name) || startsWithAny(name, JDK_PREFIXES);
    }

    static boolean startsWithAny(String name, List<String> prefixes) {
        for (String prefix : prefixes) {
            if (name.startsWith(prefix)) {
                return true;
            }
        }
        return false;
    }

    @Override
    public byte[] transform(ClassLoader loader, String name, Class<?> redefined, ProtectionDomain domain, byte[] bytes) {
        Guards.loading();
        if (name == null || name.startsWith("jdk/") || loader == Agent.class.getClassLoader()) {
            return null;
        }
        try {
            if (loader == null || loader == ClassLoader.getPlatformClassLoader()) {
                return isRewrittenInJdk(name) ? ClassRewriter.rewrite(bytes, ClassRewriter.Kind.JDK) : null;
            }
            if (!(loader instanceof ClassPath.ClientLoader)) {
                return ClassRewriter.rewrite(bytes, ClassRewriter.Kind.SHARED);
            }
            Rewritten known = ofClients.get(name);
            if (known == null || !Arrays.equals(known.from, bytes)) {
                known = new Rewritten(bytes, ClassRewriter.rewrite(bytes, ClassRewriter.Kind.OWN));
                ofClients.put(name, known);
            }
            return known.to;
        } catch (RuntimeException e) { // the JVM would ignore it, and run the class in real time
            Guards.cannotRewrite(name.replace('/', '.'), e);
            return null;
        }
    }
}
