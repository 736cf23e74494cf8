package simrun;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.BooleanSupplier;

/** A thread of a client. It is real, but runs only while it has the baton. */
final class Task {
    final Client client;
    final Thread thread;
    final long id; // what the client sees of it

    volatile boolean hasBaton;
    volatile Runnable errand; // see Scheduler.observeOn
    BooleanSupplier ready = () -> true;
    long until = Scheduler.NEVER;
    Wheel wheel; // null unless it runs one

    boolean hasBegun;
    boolean hasEnded;
    boolean hasPermit;
    boolean isBlocked; // by a monitor
    boolean isInterrupted; // the real flag would end each wait for the baton
    boolean isCaller; // simrun calls the lock on it
    boolean isObserver; // it stands for the shim, and cannot wait
    int kills;
    int readings; // of the clock, since its last wait
    int yields; // since its last wait

    Origin origin = Origin.NONE;
    String lockLine = ""; // see Origin.returningLock
    Origin captured; // the result of Origin.capture, until the thread moves on
    final Deque<Origin[]> outerOrigins = new ArrayDeque<>(); // each has an origin and its capture
    final List<Monitors.Hold> holds = new ArrayList<>();
    /** Has a generator for each static initializer of a shared class that the thread is in. */
    final Deque<SplittableRandom> initializers = new ArrayDeque<>();

    Task(Client client, Thread thread, long id) {
        this.client = client;
        this.thread = thread;
        this.id = id;
    }

    long deadline() {
        return wheel != null && wheel.isTicking ? wheel.nextBusyTick() : until;
    }
}
