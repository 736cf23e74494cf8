package simrun;

import java.util.Arrays;
import java.util.HashSet;
import java.util.Set;
import java.util.stream.Stream;

/** Finds the lock's own frames: those of the classes that each client loads for itself. */
final class Frames {
    private static final int DEPTH = 6; // beyond it, only the project's frames are kept
    private static final StackWalker WALKER = StackWalker.getInstance();

    private Frames() { }

    /** Describes the running thread. */
    static String here() {
        Task t = Scheduler.me();
        return describe(new Throwable().getStackTrace(), t == null ? "" : t.lockLine);
    }

    /** Formats the lock's frames, the innermost first, as Go prints a stack. A recursion is cut short. */
    static String describe(StackTraceElement[] stack) {
        return describe(stack, "");
    }

    /** Takes the frames that stand in for the user's, if the stack has none. */
    static String describe(StackTraceElement[] stack, String otherwise) {
        StringBuilder text = new StringBuilder();
        int shown = 0;
        Set<StackTraceElement> outer = new HashSet<>();
        for (StackTraceElement frame : stack) {
            String folder = ClassPath.sourceFolder(frame.getClassName());
            if (folder == null && shown == 0 && ClassPath.lockFolder(frame.getClassName()) != null) {
                text.setLength(0); // only the method that the user has called stays the same during that call
                append(text, ClassPath.lockFolder(frame.getClassName()), frame);
            }
            if (folder == null || frame.getLineNumber() <= 0 || frame.getFileName() == null) {
                continue;
            }
            boolean isProject = !folder.contains(".jar/");
            if (shown++ < DEPTH || isProject && outer.add(frame)) {
                append(text, folder, frame);
            }
        }
        return shown == 0 && otherwise.isEmpty() ? "" : text + (shown == 0 ? otherwise : "");
    }

    private static void append(StringBuilder text, String folder, StackTraceElement frame) {
        text.append(frame.getMethodName().replace('$', '_')).append("\n\t");
        text.append(folder).append(frame.getFileName()).append(':').append(frame.getLineNumber()).append('\n');
    }

    /** Describes where an exception, or else one of its causes, has passed through the lock. */
    static String raisedAt(Throwable raised) {
        return causes(raised).map(e -> describe(e.getStackTrace())).filter(stack -> !stack.isEmpty()).findFirst().orElse("");
    }

    /** Lists an exception and its causes. They may have a cycle. */
    static Stream<Throwable> causes(Throwable raised) {
        return Stream.iterate(raised, e -> e != null, Throwable::getCause).limit(16);
    }

    /** Reports whether the innermost caller outside the JDK is the lock's own code. */
    static boolean isCalledByLock() {
        return WALKER.walk(frames -> frames.map(StackWalker.StackFrame::getClassName)
            .filter(type -> !type.startsWith("java.") && !type.startsWith("simrun."))
            .findFirst().map(ClassPath::sourceFolder).isPresent());
    }

    /** Reports whether a stack is in a static initializer. */
    static boolean isInitializing(StackTraceElement[] stack) {
        return Arrays.stream(stack).anyMatch(frame -> frame.getMethodName().equals("<clinit>"));
    }
}
