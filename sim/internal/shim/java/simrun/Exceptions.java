package simrun;

/** Reports the exceptions that no caller sees, because they end a thread or a task. */
public final class Exceptions {
    private Exceptions() { }

    /** Is called with such an exception. A scheduled task never runs again after it. */
    public static void report(Throwable raised) {
        emit(raised, false);
    }

    /** An exception is uncaught if it has ended a thread. That of a task may still be read from its future. */
    static void emit(Throwable raised, boolean uncaught) {
        Task t = Scheduler.me();
        if (t == null || t.client.isDead || !(raised instanceof Exception || raised instanceof AssertionError)) {
            return;
        }
        String stack = Frames.raisedAt(raised);
        if (!stack.isEmpty()) {
            t.client.emit("raised", "error", Caller.describe(raised), "stack", stack, "uncaught", uncaught, "assertion", isAssertion(raised));
        }
    }

    /** Reports whether an exception is a failed assertion, or was caused by one. */
    static boolean isAssertion(Throwable raised) {
        return Frames.causes(raised).anyMatch(AssertionError.class::isInstance);
    }
}
