package simrun;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Calls the methods of one lock, as a thread of the application would. */
final class Caller {
    private static final int CLOCK_POLLS = 100; // for each lease, if lost() depends on the time
    private static final Pattern NETWORK_ERROR = Pattern.compile(".*(Timeout|Connection).*");
    private static final Pattern CLIENT_ERROR = Pattern.compile(".*Connection.*|(Redis(Command|Response)?|Query)Timeout.*");
    /** Matches what differs between two runs in the text of an exception: addresses, IDs and the names of threads. */
    private static final Pattern ACCIDENTAL = Pattern.compile("(?<=@|0x|thread-|Thread-|Loop-)[0-9a-f-]+");

    private final Client client;
    private final int lock;
    private final Task task;
    private final Deque<Map<String, Object>> calls = new ArrayDeque<>();
    private Map<String, Adapter.Call> methods = Map.of();
    private Task holder; // runs the work
    private String callerOfWork = "";
    private long pollInterval;
    private int depth; // how often it holds the lock
    private boolean isNotified; // of the loss of this hold

    Caller(Client client, int lock) {
        this.client = client;
        this.lock = lock;
        task = Threads.startCaller(client, this::serve);
    }

    void submit(Map<String, Object> call) {
        if (call.get("method").equals("close")) { // it may come during the work, from another thread
            Threads.startCaller(client, () -> perform(call));
        } else if (call.get("method").equals("lost")) { // after a pause, the holder may run before any timer
            observeLoss();
            answer(call);
        } else {
            calls.add(call);
        }
    }

    String stack() {
        return Frames.describe(task.thread.getStackTrace(), task.lockLine);
    }

    private void serve() {
        while (true) {
            perform(nextCall());
        }
    }

    /** Waits for simrun's next call. A lock may stop its holder meanwhile by an interrupt. */
    private Map<String, Object> nextCall() {
        Task t = Scheduler.me();
        while (true) {
            try {
                Scheduler.awaitInterruptibly(t, () -> !calls.isEmpty(), Scheduler.FOREVER);
                return calls.poll();
            } catch (InterruptedException e) {
                notifyOfLoss();
            }
        }
    }

    private void perform(Map<String, Object> call) {
        String method = (String) call.get("method");
        boolean loads = method.equals("load") || method.equals("new");
        Origin.set(Scheduler.me(), new Origin(loads ? 0 : Json.integer(call, "call"), task.lockLine));
        client.building += loads ? 1 : 0;
        try {
            dispatch(method, call);
        } catch (Throwable raised) {
            fail(call, raised);
        } finally {
            client.building -= loads ? 1 : 0;
        }
    }

    private void dispatch(String method, Map<String, Object> call) throws Throwable {
        Duration time = Json.duration(call, "time");
        if (method.equals("load")) {
            answer(call, "options", Adapter.options(client));
        } else if (method.equals("new")) {
            Env env = new Env(Json.object(call.get("env")));
            methods = Adapter.build(client, env);
            pollInterval = env.lease().toNanos() / CLOCK_POLLS;
            answer(call, "methods", methods.keySet());
        } else if (method.equals("acquire") && methods.containsKey("run")) {
            enclose(call, time);
        } else if (!methods.containsKey(method)) { // a second release of a lock whose callback has returned
            answer(call, "no", true);
        } else {
            depth = method.equals("release") ? Math.max(depth - 1, 0) : depth;
            Object result = method.equals("acquire") || method.equals("extend") ? methods.get(method).with(time) : methods.get(method).with();
            boolean takes = method.equals("acquire") || method.equals("try");
            if (takes && Boolean.TRUE.equals(result)) {
                grant(call);
            } else {
                answer(call, "no", takes || Boolean.FALSE.equals(result), "null", takes && result == null);
            }
        }
    }

    private void grant(Map<String, Object> call) {
        Object fence;
        try {
            fence = methods.containsKey("fence") ? methods.get("fence").with() : 0;
        } catch (Throwable raised) {
            throw Link.unknown("fence() threw " + describe(raised));
        }
        depth++;
        holder = Scheduler.me();
        isNotified = false;
        answer(call, "fence", fence);
    }

    /** Holds a lock that has a callback, until simrun releases it. The lock may call back on any thread. */
    private void enclose(Map<String, Object> call, Duration timeout) {
        List<Map<String, Object>> steps = new ArrayList<>(); // the acquire once it is granted, and then the release
        Runnable work = () -> {
            if (steps.size() > 1) { // the caller tries again
                client.emit("again", "call", steps.get(1).get("call"), "stack", Frames.here());
                return;
            }
            steps.add(call);
            callerOfWork = Frames.here();
            grant(call);
            Map<String, Object> inner = nextCall();
            for (; !inner.get("method").equals("release"); inner = nextCall()) {
                perform(inner);
            }
            depth--;
            Origin.set(Scheduler.me(), new Origin(Json.integer(inner, "call"), ""));
            steps.add(inner);
            if (inner.containsKey("error")) {
                throw new RuntimeException((String) inner.get("error"));
            }
        };
        Throwable raised = null;
        try {
            methods.get("run").with(work, timeout);
        } catch (Throwable e) {
            raised = e;
        }
        if (steps.size() == 1) { // work that runs elsewhere goes on after the lock has returned
            Scheduler.await(Scheduler.me(), () -> steps.size() > 1, Scheduler.FOREVER);
        }
        Map<String, Object> last = steps.isEmpty() ? call : steps.get(1);
        if (raised != null) {
            fail(last, raised);
        } else {
            answer(last, "no", steps.isEmpty());
        }
    }

    private void answer(Map<String, Object> call, Object... fields) {
        Stream<Object> common = Stream.of("id", lock, "call", call.get("call"), "caller", callerOfWork);
        client.emit("return", Stream.concat(common, Stream.of(fields)).toArray());
    }

    private void fail(Map<String, Object> call, Throwable raised) {
        if (client.isDead) {
            throw new Scheduler.Killed();
        }
        boolean isNetwork = isIoErrorOr(NETWORK_ERROR, raised);
        boolean isTimeout = !isIoErrorOr(CLIENT_ERROR, raised);
        String stack = Frames.raisedAt(raised);
        Origin lastCall = Scheduler.me().captured;
        if (stack.isEmpty() && lastCall != null) { // a library has made the exception on a thread of its own
            stack = lastCall.stack();
        }
        answer(call, "error", describe(raised), "network", isNetwork, "timeout", isTimeout, "assertion", Exceptions.isAssertion(raised), "stack", stack);
    }

    private static boolean isIoErrorOr(Pattern name, Throwable raised) {
        return Frames.causes(raised).anyMatch(e -> e instanceof IOException || name.matcher(e.getClass().getSimpleName()).matches());
    }

    /** Frameworks wrap an exception several times, and only the innermost says what went wrong. */
    static String describe(Throwable raised) {
        Throwable root = Frames.causes(raised).reduce((outer, inner) -> inner).orElseThrow();
        String name = raised.getClass().getSimpleName() + (root == raised ? "" : ": " + root.getClass().getSimpleName());
        return root.getMessage() == null ? name : name + ": " + ACCIDENTAL.matcher(root.getMessage()).replaceAll("");
    }

    private void notifyOfLoss() {
        if (depth > 0 && !isNotified) {
            isNotified = true;
            client.emit("lost", "id", lock);
        }
    }

    /** Asks lost() when all threads wait. Returns when to ask again, even if nothing happens. */
    long observeLoss() {
        if (depth == 0 || isNotified || client.isDead || !methods.containsKey("lost")) {
            return Scheduler.NEVER;
        }
        long readings = Clocks.readings;
        if (Scheduler.observeOn(holder, this::isLost)) {
            notifyOfLoss();
        }
        return isNotified || readings == Clocks.readings ? Scheduler.NEVER : client.now + pollInterval;
    }

    private boolean isLost() {
        int outputs = client.outputs.size();
        int holds = client.holds.size();
        try {
            return Boolean.TRUE.equals(methods.get("lost").with());
        } catch (Scheduler.WouldWait e) {
            if (holds == 0 || client.outputs.size() > outputs) { // or else another thread may have a monitor that it needs
                Link.unknown("lost() must answer at once, without Redis; name a method that asks Redis held()");
            }
        } catch (Throwable raised) {
            Link.unknown("lost() threw " + describe(raised));
        }
        return false;
    }
}
