package simrun;

import java.lang.reflect.Method;
import java.util.Comparator;
import java.util.PriorityQueue;
import java.util.concurrent.TimeUnit;

/**
 * Skips the idle ticks of Netty's HashedWheelTimer, which has at least ten in a second. Its thread catches up
 * after it has overslept, so each timeout fires at its usual tick. The static methods are hooks.
 */
public final class Wheel {
    private static final long ROUNDING = TimeUnit.MILLISECONDS.toNanos(1); // the thread sleeps for whole milliseconds
    private static Method isCancelled;

    private record Timeout(long at, Object handle) { }

    private final PriorityQueue<Timeout> timeouts = new PriorityQueue<>(Comparator.comparingLong(Timeout::at));
    private long tick = ROUNDING; // its length
    private long nextTick;
    boolean isTicking; // its thread waits for a tick

    private Wheel() { }

    private static Wheel of(Task worker) {
        if (worker.wheel == null) {
            worker.wheel = new Wheel();
        }
        return worker.wheel;
    }

    /** Notes a new timeout. */
    public static void added(Object handle, Thread thread, long tick, long delay, TimeUnit unit) throws NoSuchMethodException {
        Task t = Scheduler.me();
        Task worker = Scheduler.taskOf(thread);
        if (t == null || worker == null) {
            return;
        }
        Scheduler.checkOwner(t, worker);
        if (isCancelled == null) {
            isCancelled = handle.getClass().getMethod("isCancelled");
            isCancelled.setAccessible(true);
        }
        of(worker).tick = tick;
        of(worker).timeouts.add(new Timeout(t.client.now + Math.min(Scheduler.NEVER / 2, Math.max(0, unit.toNanos(delay))), handle));
    }

    /** Replaces the sleep until the next tick. */
    public static void sleep(long millis) throws InterruptedException {
        Task t = Scheduler.me();
        if (t == null) {
            Thread.sleep(millis);
            return;
        }
        Wheel wheel = of(t);
        wheel.nextTick = t.client.now + TimeUnit.MILLISECONDS.toNanos(millis);
        while (!wheel.timeouts.isEmpty() && wheel.timeouts.peek().at < wheel.nextTick - wheel.tick - ROUNDING) { // it has fired
            wheel.timeouts.poll();
        }
        wheel.isTicking = true;
        try {
            Scheduler.awaitInterruptibly(t, () -> false, Scheduler.FOREVER);
        } finally {
            wheel.isTicking = false;
        }
    }

    /** Returns the first tick that may have work. */
    long nextBusyTick() {
        try {
            while (!timeouts.isEmpty() && (Boolean) isCancelled.invoke(timeouts.peek().handle)) {
                timeouts.poll();
            }
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException(e);
        }
        if (timeouts.isEmpty()) {
            return Scheduler.NEVER;
        }
        return nextTick + Math.max(0, timeouts.peek().at - nextTick + tick - 1) / tick * tick;
    }
}
