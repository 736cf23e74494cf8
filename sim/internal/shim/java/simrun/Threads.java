package simrun;

import java.time.Duration;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import jdk.internal.misc.InnocuousThread;

/** The hooks for the life of a thread, and for its waits. The threads of the JVM pass through. */
public final class Threads {
    private static final long SHORTEST_SLEEP = 1000;
    private static final int MOST_YIELDS = 100;
    private static final long INTERRUPT_FLAG = Scheduler.UNSAFE.objectFieldOffset(Thread.class, "interrupted");
    private static final ThreadGroup GROUP = Thread.currentThread().getThreadGroup(); // a thread that is ending has none
    static String callerPrefix;

    private Threads() { }

    /** Starts a thread on which simrun calls a lock. */
    static Task startCaller(Client client, Runnable code) {
        Thread thread = new Thread(GROUP, code, callerPrefix + ++client.callerThreads, 0, false);
        thread.setContextClassLoader(client.loader);
        thread.setDaemon(false);
        Task t = Scheduler.add(client, thread);
        t.isCaller = true;
        thread.start();
        return t;
    }

    /** Is called before a thread starts. */
    public static void starting(Thread thread) {
        Task t = Scheduler.me();
        if (t == null || thread instanceof InnocuousThread) {
            return;
        }
        if (t.client.isDead) {
            throw new Scheduler.Killed();
        }
        // A shared class is initialized in only one run, so its thread must not affect that run.
        Scheduler.add(t.initializers.isEmpty() ? t.client : null, thread).origin = (Origin) Origin.capture();
    }

    /** Is called at the start of each method run. A new thread waits here for its turn. */
    public static void running() {
        Task t = Scheduler.me();
        if (t == null) {
            t = Scheduler.taskOf(Thread.currentThread());
        }
        if (t == null || t.hasBegun || t.isObserver) {
            return;
        }
        t.hasBegun = true;
        Scheduler.takeBaton(t);
        Scheduler.restoreInterrupt(t);
        if (t.client.isDead) {
            throw new Scheduler.Killed();
        }
    }

    /** Is the last that a thread does. */
    public static void ended() {
        Task t = Scheduler.me();
        if (t != null) {
            Scheduler.end(t);
        }
    }

    /** Interrupts a waiting thread. Returns false if the JDK must do it. */
    public static boolean interrupt(Thread thread) {
        Task target = Scheduler.taskOf(thread);
        if (target == null || thread == Thread.currentThread()) {
            return false;
        }
        target.isInterrupted |= Scheduler.me() != null; // a finalizer would do it at a random time
        return true;
    }

    /** Reports whether a waiting thread has been interrupted. */
    public static boolean isInterrupted(Thread thread) {
        Task target = thread == Thread.currentThread() ? null : Scheduler.taskOf(thread);
        return target != null && target.isInterrupted;
    }

    static void setInterruptFlag(Thread thread) {
        Scheduler.UNSAFE.putBooleanVolatile(thread, INTERRUPT_FLAG, true);
    }

    /** Replaces Thread.join. */
    public static void join(Object thread, long millis) throws InterruptedException {
        Task t = Scheduler.me();
        Task target = Scheduler.taskOf((Thread) thread);
        if (t == null || target == null || millis < 0) {
            ((Thread) thread).join(millis);
        } else {
            Scheduler.awaitInterruptibly(t, () -> target.hasEnded, timeout(millis));
        }
    }

    /** Replaces Thread.join. */
    public static void join(Object thread, long millis, int nanos) throws InterruptedException {
        if (isInvalid(millis, nanos)) {
            throw new IllegalArgumentException("timeout value out of range");
        }
        join(thread, roundUp(millis, nanos));
    }

    static long roundUp(long millis, int nanos) {
        return nanos > 0 && millis < Long.MAX_VALUE ? millis + 1 : millis;
    }

    /** Reports whether a thread's real state says nothing about its client. */
    public static boolean awaitsBaton(Thread thread) {
        return Scheduler.me() != null && thread != Thread.currentThread() && Scheduler.taskOf(thread) != null;
    }

    /** Replaces Thread.getState for such a thread. */
    public static Thread.State state(Thread thread) {
        Task t = Scheduler.taskOf(thread);
        if (t.ready.getAsBoolean()) {
            return Thread.State.RUNNABLE;
        }
        if (t.isBlocked) {
            return Thread.State.BLOCKED;
        }
        return t.until == Scheduler.NEVER ? Thread.State.WAITING : Thread.State.TIMED_WAITING;
    }

    /** Reports whether the JDK refuses a time to wait. */
    static boolean isInvalid(long millis, int nanos) {
        return millis < 0 || nanos < 0 || nanos >= 1_000_000;
    }

    /** Converts a timeout in which 0 means none. */
    static long timeout(long millis) {
        return millis == 0 ? Scheduler.FOREVER : TimeUnit.MILLISECONDS.toNanos(millis);
    }

    /** Replaces Thread.getId and Thread.threadId. Each client numbers its own threads. */
    public static long id(Thread thread) {
        Task t = Scheduler.taskOf(thread);
        return t == null ? thread.threadId() : t.id;
    }

    /** Replaces Unsafe.park, on which all of java.util.concurrent builds. */
    public static void park(Object unsafe, boolean isAbsolute, long time) {
        Task t = Scheduler.me();
        if (t == null) {
            Scheduler.UNSAFE.park(isAbsolute, time);
            return;
        }
        // A writer of a ConcurrentHashMap waits here for a reader. That is a thread of the JVM, whose unpark is dropped.
        // A park may return early, so the writer just looks again.
        Object blocker = LockSupport.getBlocker(Thread.currentThread());
        if (blocker != null && blocker.getClass().getName().equals("java.util.concurrent.ConcurrentHashMap$TreeBin")) {
            return;
        }
        long relative = isAbsolute ? TimeUnit.MILLISECONDS.toNanos(time - Clocks.currentTimeMillis()) : time;
        if (!t.hasPermit) {
            Scheduler.await(t, () -> t.hasPermit || t.isInterrupted, !isAbsolute && time == 0 ? Scheduler.FOREVER : Math.max(0, relative));
        }
        t.hasPermit = false;
    }

    /** Replaces Unsafe.unpark. */
    public static void unpark(Object unsafe, Object thread) {
        Task target = thread == null ? null : Scheduler.taskOf((Thread) thread);
        if (target == null) {
            Scheduler.UNSAFE.unpark(thread);
        } else if (Scheduler.me() != null) {
            Scheduler.checkOwner(Scheduler.me(), target);
            target.hasPermit = true;
        }
    }

    /** Replaces Thread.sleep. */
    public static void sleep(long millis) throws InterruptedException {
        sleep(millis, 0);
    }

    /** Replaces Thread.sleep. */
    public static void sleep(Duration duration) throws InterruptedException {
        if (!duration.isNegative()) {
            sleep(duration.toMillis(), duration.toNanosPart() % 1_000_000);
        }
    }

    /** Replaces Thread.sleep. */
    public static void sleep(long millis, int nanos) throws InterruptedException {
        Task t = Scheduler.me();
        if (t == null || isInvalid(millis, nanos)) {
            Thread.sleep(millis, nanos);
        } else if (t.initializers.isEmpty()) {
            long time = Math.min(TimeUnit.MILLISECONDS.toNanos(millis), Scheduler.NEVER - nanos) + nanos;
            t.yields = 0;
            Scheduler.awaitInterruptibly(t, () -> false, Math.max(time, SHORTEST_SLEEP));
        }
    }

    /** Replaces Thread.yield and onSpinWait. A thread that spins on must let time pass. */
    public static void pause() {
        Task t = Scheduler.me();
        if (t != null && t.initializers.isEmpty() && !t.isObserver) {
            Scheduler.await(t, () -> false, ++t.yields > MOST_YIELDS ? TimeUnit.MILLISECONDS.toNanos(1) : 0);
        }
    }

    /** Returns the client's own pool in the place of the JDK's common one. */
    public static Object commonPool(Object jdks) {
        Task t = Scheduler.me();
        if (t == null) {
            return jdks;
        }
        if (t.client.commonPool == null) {
            t.client.commonPool = new CommonPool();
        }
        return t.client.commonPool;
    }

    /** Returns the client's own timer in the place of that of CompletableFuture. */
    public static Object delayer(Object jdks) {
        Task t = Scheduler.me();
        if (t == null) {
            return jdks;
        }
        if (t.client.delayer == null) {
            t.client.delayer = new ScheduledThreadPoolExecutor(1);
            t.client.delayer.setRemoveOnCancelPolicy(true);
        }
        return t.client.delayer;
    }
}
