package simrun;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/** The hooks that replace monitors. On a real one, a thread would block with the baton in its hand. */
public final class Monitors {
    /** One entry into a synchronized block. */
    static final class Hold {
        private final Object monitor;
        private final Task task;
        private boolean isSuspended; // by wait
        private boolean isInWaitSet;

        Hold(Object monitor, Task task) {
            this.monitor = monitor;
            this.task = task;
        }
    }

    private Monitors() { }

    private static boolean isFree(Task t, Object monitor) {
        for (Hold h : t.client.holds) {
            if (h.monitor == monitor && h.task != t && !h.isSuspended) {
                return false;
            }
        }
        return true;
    }

    private static void awaitFree(Task t, Object monitor) {
        if (!t.client.isDead && !isFree(t, monitor)) {
            t.isBlocked = true;
            Scheduler.await(t, () -> isFree(t, monitor), Scheduler.FOREVER);
            t.isBlocked = false;
        }
    }

    /** Begins a synchronized block. */
    public static void enter(Object monitor) {
        Task t = Scheduler.me();
        if (t != null) {
            awaitFree(t, Objects.requireNonNull(monitor));
            Hold h = new Hold(monitor, t);
            t.holds.add(h);
            t.client.holds.add(h);
        }
    }

    /** Ends the innermost synchronized block. */
    public static void exit() {
        Task t = Scheduler.me();
        if (t != null && !t.holds.isEmpty()) {
            t.client.holds.remove(t.holds.remove(t.holds.size() - 1));
        }
    }

    private static List<Hold> holdsOf(Task t, Object monitor) {
        List<Hold> found = new ArrayList<>();
        for (Hold h : t.holds) {
            if (h.monitor == monitor) {
                found.add(h);
            }
        }
        return found;
    }

    private static List<Hold> requireHolds(Task t, Object monitor) {
        List<Hold> found = holdsOf(t, monitor);
        if (found.isEmpty()) {
            throw new IllegalMonitorStateException("current thread is not owner");
        }
        return found;
    }

    /** Replaces Thread.holdsLock. */
    public static boolean holdsLock(Object monitor) {
        Task t = Scheduler.me();
        return t == null || Thread.holdsLock(monitor) || !holdsOf(t, monitor).isEmpty();
    }

    /** Replaces Object.wait. */
    public static void await(Object monitor) throws InterruptedException {
        await(monitor, 0, 0);
    }

    /** Replaces Object.wait. */
    public static void await(Object monitor, long millis) throws InterruptedException {
        await(monitor, millis, 0);
    }

    /** Replaces Object.wait. */
    public static void await(Object monitor, long millis, int nanos) throws InterruptedException {
        Task t = Scheduler.me();
        if (t == null || Threads.isInvalid(millis, nanos)) {
            synchronized (monitor) {
                monitor.wait(millis, nanos);
            }
            return;
        }
        List<Hold> mine = requireHolds(t, monitor);
        Hold first = mine.get(0);
        t.client.holds.remove(first); // the wait set is in the order of the waits
        t.client.holds.add(first);
        first.isInWaitSet = true;
        mine.forEach(h -> h.isSuspended = true);
        try {
            Scheduler.awaitInterruptibly(t, () -> !first.isInWaitSet, Threads.timeout(Threads.roundUp(millis, nanos)));
        } finally {
            first.isInWaitSet = false;
            awaitFree(t, monitor);
            mine.forEach(h -> h.isSuspended = false);
        }
    }

    /** Replaces Object.notify. */
    public static void signal(Object monitor) {
        wake(monitor, 1);
    }

    /** Replaces Object.notifyAll. */
    public static void signalAll(Object monitor) {
        wake(monitor, Integer.MAX_VALUE);
    }

    private static void wake(Object monitor, int most) {
        Task t = Scheduler.me();
        if (t == null) {
            synchronized (monitor) {
                monitor.notifyAll();
            }
            return;
        }
        requireHolds(t, monitor);
        int woken = 0;
        for (Hold h : t.client.holds) {
            if (h.monitor == monitor && h.isInWaitSet && woken++ < most) {
                h.isInWaitSet = false;
            }
        }
    }
}
