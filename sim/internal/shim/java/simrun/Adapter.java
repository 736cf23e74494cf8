package simrun;

import java.io.IOException;
import java.lang.reflect.Constructor;
import java.lang.reflect.Field;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Lock;
import java.util.stream.Stream;

/** The user's class that builds a lock, and the methods of that lock. */
final class Adapter {
    /** One method. Its result is null if it has none. */
    interface Call {
        Object with(Object... arguments) throws Throwable;
    }

    /** A method that an adapter may have, with its name in the protocol. */
    private record Form(String inProtocol, String name, List<Class<?>> parameters, List<Class<?>> results, String signature) { }

    private static final List<Class<?>> ANSWER = List.of(boolean.class, Boolean.class);
    private static final List<Class<?>> ANY = List.of();
    private static final List<Form> FORMS = List.of(
        new Form("acquire", "acquire", List.of(Duration.class), ANSWER, "boolean acquire(Duration timeout)"),
        new Form("try", "tryAcquire", List.of(), ANSWER, "boolean tryAcquire()"),
        new Form("release", "release", List.of(), ANY, "boolean release()"),
        new Form("run", "run", List.of(Runnable.class, Duration.class), ANY, "void run(Runnable work, Duration timeout)"),
        new Form("lock", "lock", List.of(), ANY, "java.util.concurrent.locks.Lock lock()"),
        new Form("lost", "lost", List.of(), ANSWER, "boolean lost()"),
        new Form("held", "held", List.of(), ANSWER, "boolean held()"),
        new Form("fence", "fence", List.of(), List.of(long.class, Long.class, int.class), "long fence()"),
        new Form("extend", "extend", List.of(Duration.class), ANY, "boolean extend(Duration time)"),
        new Form("close", "close", List.of(), ANY, "void close()"));

    private static List<String> candidates; // the top-level classes that were compiled, that of the file's name first

    private Adapter() { }

    static void find(Path classes, Path source) throws IOException {
        String expected = source.getFileName().toString().replace(".java", ".class");
        try (Stream<Path> files = Files.walk(classes)) {
            candidates = files.filter(file -> file.getFileName().toString().matches("[^$]+\\.class"))
                .sorted((a, b) -> a.endsWith(expected) == b.endsWith(expected) ? a.compareTo(b) : a.endsWith(expected) ? -1 : 1)
                .map(file -> classes.relativize(file).toString().replaceAll("\\.class$", "").replace('/', '.')).toList();
        }
    }

    private static Constructor<?> constructor(Client client) throws ClassNotFoundException {
        for (String name : candidates) {
            for (Constructor<?> constructor : client.loader.loadClass(name).getDeclaredConstructors()) {
                if (Arrays.equals(constructor.getParameterTypes(), new Class<?>[] {Env.class})) {
                    constructor.setAccessible(true);
                    return constructor;
                }
            }
        }
        throw Link.unknown("a class with a constructor that takes a simrun.Env is missing; simrun new Lock.java writes an example");
    }

    /** Initializes the adapter's class, and returns its static field options. */
    static Object options(Client client) throws ReflectiveOperationException {
        for (Field field : Class.forName(constructor(client).getDeclaringClass().getName(), true, client.loader).getDeclaredFields()) {
            if (field.getName().equalsIgnoreCase("options")) {
                field.setAccessible(true);
                if (!Modifier.isStatic(field.getModifiers()) || !(field.get(null) instanceof Map)) {
                    throw Link.unknown("options must be a static Map");
                }
                return field.get(null);
            }
        }
        return Map.of();
    }

    /** Builds a lock, and returns its methods by their names in the protocol. */
    static Map<String, Call> build(Client client, Env env) throws Throwable {
        Object adapter = unwrapped(arguments -> constructor(client).newInstance(env)).with();
        Map<String, Call> methods = new TreeMap<>();
        for (Form form : FORMS) {
            Method method = methodOf(adapter.getClass(), form);
            if (method != null) {
                methods.put(form.inProtocol, unwrapped(arguments -> method.invoke(adapter, arguments)));
            }
        }
        List<String> ways = Stream.of("acquire", "run", "lock").filter(methods::containsKey).toList();
        if (ways.size() > 1) {
            throw Link.unknown("the adapter has both " + ways.get(0) + " and " + ways.get(1) + "; keep one of them");
        }
        if (methods.containsKey("lock")) {
            addLock(methods, methods.remove("lock").with());
        }
        check(methods);
        return methods;
    }

    private static void addLock(Map<String, Call> methods, Object returned) {
        if (!(returned instanceof Lock lock)) {
            throw Link.unknown("lock() must return a java.util.concurrent.locks.Lock");
        }
        methods.put("acquire", arguments -> lock.tryLock(((Duration) arguments[0]).toMillis(), TimeUnit.MILLISECONDS));
        methods.putIfAbsent("try", arguments -> lock.tryLock());
        methods.putIfAbsent("release", arguments -> {
            lock.unlock();
            return null;
        });
    }

    private static void check(Map<String, Call> methods) {
        boolean takes = methods.containsKey("acquire") || methods.containsKey("try");
        if (!takes && !methods.containsKey("run")) {
            throw Link.unknown("the adapter needs the methods acquire and release, or run, or lock");
        }
        if (takes && methods.containsKey("run")) {
            throw Link.unknown("the adapter has both run and tryAcquire; test each on its own");
        }
        if (takes && !methods.containsKey("release")) {
            throw Link.unknown("the adapter has no method release");
        }
    }

    /** Returns the method of a form, or null. A private method is the adapter's own matter. */
    private static Method methodOf(Class<?> adapter, Form form) {
        boolean hasOtherForm = false;
        for (Class<?> type = adapter; type != Object.class; type = type.getSuperclass()) {
            for (Method method : type.getDeclaredMethods()) {
                if (!method.getName().equals(form.name) || Modifier.isPrivate(method.getModifiers())) {
                    continue;
                }
                boolean hasResult = form.results.isEmpty() || form.results.contains(method.getReturnType());
                if (hasResult && List.of(method.getParameterTypes()).equals(form.parameters)) {
                    method.setAccessible(true);
                    return method;
                }
                hasOtherForm = true;
            }
        }
        if (hasOtherForm) {
            throw Link.unknown("the adapter's " + form.name + " must have the form " + form.signature + ", or be private");
        }
        return null;
    }

    private static Call unwrapped(Call reflective) {
        return arguments -> {
            try {
                return reflective.with(arguments);
            } catch (InvocationTargetException e) {
                throw e.getCause();
            }
        };
    }
}
