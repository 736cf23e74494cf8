package simrun;

import java.util.Arrays;
import java.util.stream.Stream;

/** Finds the lock's own frames: those of the classes that each client loads for itself. */
final class Frames {
    private static final int DEPTH = 6;
    private static final StackWalker WALKER = StackWalker.getInstance();

    private Frames() { }

    /** Describes the running thread. */
    static String here() {
        return describe(new Throwable().getStackTrace());
    }

    /** Formats the lock's frames, the innermost first, as Go prints a stack. The user's call is always among them. */
    static String describe(StackTraceElement[] stack) {
        StringBuilder text = new StringBuilder();
        int shown = 0;
        boolean hasProject = false;
        for (StackTraceElement frame : stack) {
            String folder = ClassPath.sourceFolder(frame.getClassName());
            if (folder == null || frame.getLineNumber() <= 0 || frame.getFileName() == null) {
                continue;
            }
            boolean isProject = !folder.contains(".jar/");
            if (shown++ < DEPTH || isProject && !hasProject) {
                hasProject |= isProject;
                text.append(frame.getMethodName().replace('$', '_')).append("\n\t");
                text.append(folder).append(frame.getFileName()).append(':').append(frame.getLineNumber()).append('\n');
            }
        }
        return text.toString();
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
