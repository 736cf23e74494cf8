package simrun;

import java.util.concurrent.Future;

/**
 * The call into the lock that some code works for, and the lock's lines that led to it. Clients write from their own
 * threads, so each task and callback carries the origin of the code that made it. The static methods are hooks.
 *
 * @param call is 0 if no call has started the code, or if it serves several
 * @param stack has the format of a goroutine's stack, and ends with the frames that started the task
 * @param inTask is the stack without those
 */
public record Origin(int call, String stack, String inTask) {
    static final Origin NONE = new Origin(0, "");

    Origin(int call, String stack) {
        this(call, stack, stack);
    }

    /** Is called before each call that the lock's own code makes. Until the next one, the stack needs no second look. */
    public static void moved() {
        Task t = Scheduler.current;
        if (t != null) {
            t.captured = null;
        }
    }

    /** Returns the origin of the running code. */
    public static Object capture() {
        Task t = Scheduler.me();
        if (t == null || t.client.isDead) {
            return NONE;
        }
        if (t.captured == null) {
            String stack = Frames.here();
            t.captured = stack.isEmpty() ? t.origin : new Origin(t.origin.call, t.isCaller ? stack : stack + t.origin.inTask, stack);
        }
        return t.captured;
    }

    /** Is called when a method lock returns. If an adapter hands out a library's lock, no other line of the user's runs. */
    public static void returningLock() {
        Task t = Scheduler.me();
        if (t != null && t.isCaller && t.client.building > 0) {
            t.lockLine = Frames.here();
        }
    }

    /** Lets a background thread work for a result of {@link #capture}. */
    public static void adopt(Object origin) {
        Task t = Scheduler.me();
        if (t != null && !t.isCaller) {
            set(t, (Origin) origin);
        }
    }

    static void set(Task t, Origin origin) {
        t.origin = origin == null ? NONE : origin;
        t.captured = t.isCaller ? null : t.origin;
    }

    /** Is like {@link #adopt} for a callback that any thread may run in passing, until {@link #leave}. */
    public static void enter(Object origin) {
        Task t = Scheduler.me();
        if (t != null) {
            t.outerOrigins.push(new Origin[] {t.origin, t.captured});
            t.origin = origin == null ? NONE : (Origin) origin;
            t.captured = t.origin;
        }
    }

    /** Is like {@link #enter}, but keeps the running call, because many calls may subscribe to one publisher. */
    public static void enterLines(Object origin) {
        Task t = Scheduler.me();
        if (t != null) {
            enter(origin instanceof Origin built && !built.stack.isEmpty() ? new Origin(t.origin.call, built.stack, built.inTask) : capture());
        }
    }

    /** Undoes {@link #enter}. */
    public static void leave() {
        Task t = Scheduler.me();
        if (t != null && !t.outerOrigins.isEmpty()) {
            Origin[] outer = t.outerOrigins.pop();
            t.origin = outer[0];
            t.captured = outer[1]; // the thread is back at the same line
        }
    }

    /** Notes that the running code serves all holds of its client, as a shared timer does. */
    public static void share() {
        Task t = Scheduler.me();
        if (t != null) {
            adopt(new Origin(0, t.origin.stack));
        }
    }

    /** Returns a task that runs with the origin of the running code. */
    public static Runnable carry(Runnable task) {
        Object origin = capture();
        return task == null ? null : () -> {
            adopt(origin);
            task.run();
        };
    }

    /** Is like {@link #carry}, unless a pool may depend on the task's type. A future has its origin already. */
    public static Runnable carryIfPlain(Runnable task) {
        boolean isNameless = task != null && (task.getClass().isSynthetic() || task.getClass().isAnonymousClass());
        return isNameless && !(task instanceof Future || task instanceof Comparable) ? carry(task) : task;
    }
}
