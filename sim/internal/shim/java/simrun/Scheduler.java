package simrun;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import jdk.internal.misc.Unsafe;

/** Runs one thread at a time. Each runs until it waits, and the last to wait fetches simrun's next step. */
final class Scheduler {
    static final long NEVER = Long.MAX_VALUE;
    static final long FOREVER = -1;
    static final Unsafe UNSAFE = Unsafe.getUnsafe();
    private static final int MOST_KILLS = 100;

    private static final Map<Long, Task> TASKS = new ConcurrentHashMap<>(); // by the real ID of the thread
    static volatile Task current; // has the baton
    static Client client; // is taking a step
    private static Thread ending; // has passed the baton on for the last time

    /** Unwinds the threads of a client that has ended. */
    static final class Killed extends Error {
        private static final long serialVersionUID = 1;

        Killed() {
            super("the simulated process has ended", null, false, false);
        }
    }

    /** Code that the shim itself calls has tried to wait. */
    static final class WouldWait extends Error {
        private static final long serialVersionUID = 1;
    }

    private Scheduler() { }

    /** Returns the task of the calling thread, or null if that is one of the JVM's. */
    static Task me() {
        Task t = current;
        return t != null && t.thread == Thread.currentThread() ? t : null;
    }

    /** Returns the task of a thread, or null. */
    static Task taskOf(Thread thread) {
        return TASKS.get(thread.threadId());
    }

    /** Makes a task for a thread that is about to start. It never runs if its owner is null. */
    static Task add(Client owner, Thread thread) {
        Task t = new Task(owner, thread, owner == null ? 0 : ++owner.threads);
        TASKS.put(thread.threadId(), t);
        if (owner != null) {
            owner.waiting.add(t);
        }
        return t;
    }

    /** Lets the other threads run until the condition holds or the time is over. Returns whether it holds. */
    static boolean await(Task t, BooleanSupplier ready, long nanos) {
        if (t.isObserver) {
            throw new WouldWait();
        }
        if (!t.client.isDead) {
            t.isInterrupted |= Thread.interrupted();
            t.ready = ready;
            t.until = nanos < 0 || nanos > NEVER / 2 ? NEVER : t.client.now + nanos;
            t.readings = 0;
            t.client.waiting.add(t);
            handOver(t);
            boolean isReady = ready.getAsBoolean();
            restoreInterrupt(t);
            if (!t.client.isDead) {
                return isReady;
            }
        }
        if (++t.kills > MOST_KILLS) { // it catches every Error, so it stays where it is
            t.client.waiting.remove(t);
            handOver(null);
            takeBaton(t);
        }
        throw new Killed();
    }

    /** Like {@link #await}, but an interrupt ends the wait. */
    static boolean awaitInterruptibly(Task t, BooleanSupplier ready, long nanos) throws InterruptedException {
        boolean isReady = await(t, () -> t.isInterrupted || ready.getAsBoolean(), nanos);
        if (Thread.interrupted()) {
            throw new InterruptedException();
        }
        return isReady;
    }

    static void restoreInterrupt(Task t) {
        if (t.isInterrupted) {
            t.isInterrupted = false;
            Threads.setInterruptFlag(t.thread);
        }
    }

    /** Passes the baton on, and waits for it to come back unless mine is null. */
    static void handOver(Task mine) {
        current = null;
        Task next = runnable();
        for (; next == null; next = runnable()) {
            Link.nextStep();
        }
        client.waiting.remove(next);
        current = next;
        if (next != mine) {
            next.hasBaton = true;
            UNSAFE.unpark(next.thread);
            if (mine != null) {
                takeBaton(mine);
            }
        }
    }

    private static Task runnable() {
        if (client == null) {
            return null;
        }
        for (Task t : client.waiting) {
            if (client.isDead || t.deadline() <= client.now || t.ready.getAsBoolean()) {
                return t;
            }
        }
        return null;
    }

    static void takeBaton(Task t) {
        while (!t.hasBaton) {
            Runnable errand = t.errand;
            if (errand != null) {
                t.errand = null;
                errand.run();
                continue;
            }
            UNSAFE.park(false, 0);
            Thread.interrupted(); // only a thread that never runs again can have the flag
        }
        t.hasBaton = false;
        while (ending != null && ending.isAlive()) { // a lock that asks must not see a race
            Thread.yield();
        }
        ending = null;
    }

    static void end(Task t) {
        t.hasEnded = true;
        TASKS.remove(t.thread.threadId());
        ending = t.client.isDead ? null : t.thread;
        handOver(null);
    }

    /** Runs a client's code between two turns of its threads. That code sees virtual time. */
    static <T> T observe(Supplier<T> code) {
        Task observer = new Task(client, Thread.currentThread(), 0);
        observer.isObserver = true;
        current = observer;
        try {
            return code.get();
        } finally {
            client.holds.removeAll(observer.holds);
            current = null;
        }
    }

    /** Is {@link #observe} on the thread of a waiting task, so that the code sees that thread's local state. It must not throw. */
    static <T> T observeOn(Task t, Supplier<T> code) {
        Thread asker = Thread.currentThread();
        if (t.thread == asker || t.hasEnded) {
            return observe(code);
        }
        AtomicReference<T> result = new AtomicReference<>();
        t.errand = () -> {
            result.set(observe(code));
            UNSAFE.unpark(asker);
        };
        UNSAFE.unpark(t.thread);
        while (result.get() == null) {
            UNSAFE.park(false, 0);
        }
        return result.get();
    }

    /** Ends the run if one client wakes another's thread. They then share an object through a library. */
    static void checkOwner(Task waker, Task woken) {
        if (waker != null && woken != null && woken.client != waker.client && !waker.client.isDead) {
            String thread = woken.thread.getName().replaceAll("\\d+", "N");
            throw Link.unsupported("the thread " + thread + ", which a library shares between clients,");
        }
    }
}
