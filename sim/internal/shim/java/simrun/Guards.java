package simrun;

import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.util.concurrent.TimeUnit;

/** Notices what leaves the simulation. The public methods are hooks. */
public final class Guards {
    private static final int STALL_SECONDS = 5;
    private static final int LOADING_IDLE_SECONDS = 60;
    private static volatile long classes; // that have been loaded

    private Guards() { }

    /** Is called for each class that the JVM loads. */
    public static void loading() {
        classes++;
    }

    /** Ends the run, because a class would escape the simulation. */
    public static void cannotRewrite(String type, Exception reason) {
        Link.giveUp("the class " + type + " (" + reason.getMessage() + ")", new Throwable().getStackTrace());
    }

    /** Is called before the JVM would exit. */
    public static void exit(int status) {
        if (Scheduler.me() != null) {
            String how = "the process called System.exit(" + status + ")";
            throw handlesUncaught() ? Link.finish("died", how + " after an uncaught exception", "") : Link.finish("died", how, how);
        }
    }

    /** Reports whether a handler of uncaught exceptions is running. Its exit only reports a crash. */
    private static boolean handlesUncaught() {
        return StackWalker.getInstance(StackWalker.Option.SHOW_HIDDEN_FRAMES)
            .walk(frames -> frames.anyMatch(frame -> frame.getMethodName().equals("uncaughtException")));
    }

    /** Is called before a child process starts. */
    public static void startChild() throws IOException {
        throw refuse("a child process");
    }

    /** Is called before an asynchronous socket or its group is made. It would be a real one. */
    public static void openAsynchronousSocket() throws IOException {
        throw refuse("an asynchronous socket channel");
    }

    /** Is called before a File or a Path is created. */
    public static void creating(Object file) {
        Task t = Scheduler.me();
        if (t != null && t.initializers.isEmpty() && t.client.building == 0) {
            Origin origin = (Origin) Origin.capture();
            t.client.emit("file", "file", String.valueOf(file), "call", origin.call(), "stack", origin.stack());
        }
    }

    /** Returns the failure of an operation that would leave the simulation. simrun decides whether that spoils the run. */
    static IOException refuse(String what) {
        Task t = Scheduler.me();
        if (t != null && t.initializers.isEmpty()) {
            Origin origin = (Origin) Origin.capture();
            t.client.emit("refused", "error", what, "call", origin.call(), "stack", origin.stack());
        }
        return new IOException("Operation not permitted");
    }

    /** Ends the JVM if a thread keeps the baton for too long. Loading may compute for any time. */
    static void watch() throws InterruptedException {
        ThreadMXBean threads = null;
        long busy = 0;
        int idle = 0;
        while (true) {
            final long steps = Link.steps;
            final long loaded = classes;
            Task t = Scheduler.current;
            final long before = threads == null || t == null ? 0 : threads.getThreadCpuTime(t.thread.threadId());
            TimeUnit.SECONDS.sleep(1);
            Link.exitWithParent();
            if (t == null || t != Scheduler.current || steps != Link.steps || loaded != classes) {
                busy = 0;
                idle = 0;
                continue;
            }
            if (threads == null) { // it takes long to load, and most tests never need it
                threads = ManagementFactory.getThreadMXBean();
                continue;
            }
            // A thread that only lacks a core still gets some time on it.
            long used = threads.getThreadCpuTime(t.thread.threadId()) - before;
            StackTraceElement[] stack = t.thread.getStackTrace();
            boolean loads = t.client.building > 0 || Frames.isInitializing(stack);
            busy = loads ? 0 : busy + used;
            idle = used < TimeUnit.MILLISECONDS.toNanos(1) ? idle + 1 : 0;
            if (busy > TimeUnit.SECONDS.toNanos(STALL_SECONDS)) {
                Link.giveUp("a loop that never waits", stack);
            }
            if (idle >= (loads ? LOADING_IDLE_SECONDS : STALL_SECONDS)) {
                Link.giveUp("a wait in native code or for a monitor of the JDK", stack);
            }
        }
    }
}
