package simrun;

import java.lang.reflect.Field;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.List;
import java.util.Properties;
import java.util.SplittableRandom;

/**
 * Gives each client its own values for the static fields of shared classes that keep state. The agent chooses the
 * fields, and turns the static initializer of their class into a method, which runs once for each client.
 */
public final class Statics {
    /** The name of that method. */
    public static final String INITIALIZER = "simrun$initialize";
    static final Properties PROPERTIES = (Properties) System.getProperties().clone();

    /** A class with state. Its other fields keep their first values, because other classes may have copied them. */
    private record Stateful(Method initializer, List<Field> own, Object[] blank, List<Field> constants) { }

    private static final List<Stateful> CLASSES = new ArrayList<>();

    private Statics() { }

    /** Is called at the start of a shared class's static initializer. */
    public static void initializing(String type) {
        Task t = Scheduler.me();
        if (t != null) {
            t.initializers.push(new SplittableRandom(type.hashCode()));
        }
    }

    /** Is called at its end. */
    public static void initialized() {
        Task t = Scheduler.me();
        if (t != null) {
            t.initializers.pop();
        }
    }

    /** Replaces the static initializer of a class with state. The names of those fields are separated by spaces. */
    public static void register(Class<?> type, String names) throws Throwable {
        List<Field> own = new ArrayList<>();
        List<Field> constants = new ArrayList<>();
        for (Field field : type.getDeclaredFields()) {
            if (Modifier.isStatic(field.getModifiers())) {
                field.setAccessible(true);
                (List.of(names.split(" ")).contains(field.getName()) ? own : constants).add(field);
            }
        }
        Method initializer = type.getDeclaredMethod(INITIALIZER);
        initializer.setAccessible(true);
        Stateful stateful = new Stateful(initializer, own, read(own), constants);
        try {
            initialize(stateful);
        } catch (InvocationTargetException e) {
            throw e.getCause();
        }
        if (Scheduler.me() != null) {
            CLASSES.add(stateful);
        }
    }

    private static void initialize(Stateful stateful) throws ReflectiveOperationException {
        Task t = Scheduler.me();
        if (t != null) {
            t.initializers.push(new SplittableRandom(t.client.seed ^ stateful.initializer.getDeclaringClass().getName().hashCode()));
        }
        try {
            stateful.initializer.invoke(null);
        } finally {
            initialized();
        }
    }

    /** Keeps the values of the client that has taken a step. */
    static void save(Client client) throws IllegalAccessException {
        client.statics.clear();
        for (Stateful stateful : CLASSES) {
            client.statics.add(read(stateful.own));
        }
        client.properties = System.getProperties();
    }

    /** Puts in the values of the client that takes the next step. */
    static Void restore(Client client) {
        System.setProperties(client.properties);
        try {
            for (int i = 0, known = CLASSES.size(); i < known; i++) {
                Stateful stateful = CLASSES.get(i);
                if (i < client.statics.size()) {
                    write(stateful.own, client.statics.get(i));
                    continue;
                }
                Object[] constants = read(stateful.constants);
                write(stateful.own, stateful.blank);
                initialize(stateful);
                write(stateful.constants, constants);
            }
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException(e);
        }
        return null;
    }

    private static Object[] read(List<Field> fields) throws IllegalAccessException {
        Object[] values = new Object[fields.size()];
        for (int i = 0; i < values.length; i++) {
            values[i] = fields.get(i).get(null);
        }
        return values;
    }

    private static void write(List<Field> fields, Object[] values) throws IllegalAccessException {
        for (int i = 0; i < values.length; i++) {
            fields.get(i).set(null, values[i]);
        }
    }
}
