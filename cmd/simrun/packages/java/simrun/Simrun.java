package simrun;

import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;

/** Runs simrun from a test. The program is {@code simrun} in PATH, or the one in SIMRUN_PROGRAM. */
public final class Simrun {
    private Simrun() { }

    /**
     * Runs {@code simrun test} on an adapter's source file, with this JDK and this class path. The flags
     * "-scenario", NAME run only that scenario.
     *
     * @throws AssertionError with the report, if the lock fails
     * @throws IllegalStateException with the report, if there is no verdict
     */
    public static void check(String adapter, String... flags) throws IOException, InterruptedException {
        Process process = start(adapter, flags);
        try {
            // A timeout interrupts this thread, which a read would ignore.
            FutureTask<byte[]> output = new FutureTask<>(process.getInputStream()::readAllBytes);
            new Thread(output, "simrun-output").start();
            String report = new String(output.get(), StandardCharsets.UTF_8);
            switch (process.waitFor()) {
                case 0 -> System.out.print(report);
                case 1 -> throw new AssertionError("simrun ended with 1:\n" + report);
                default -> throw new IllegalStateException("simrun ended with " + process.exitValue() + ":\n" + report);
            }
        } catch (ExecutionException e) {
            throw new IOException("cannot read simrun's report", e.getCause());
        } finally {
            process.getOutputStream().close(); // simrun ends when its input closes: here, or at the end of this JVM
            process.waitFor();
        }
    }

    private static Process start(String adapter, String... flags) throws IOException {
        ProcessBuilder builder = new ProcessBuilder(variable("SIMRUN_PROGRAM", "simrun"), "__simrun-check", adapter).redirectErrorStream(true);
        builder.command().addAll(List.of(flags));
        builder.environment().put("SIMRUN_JAVA", variable("SIMRUN_JAVA", Path.of(System.getProperty("java.home"), "bin", "java").toString()));
        builder.environment().put("SIMRUN_CLASSPATH", variable("SIMRUN_CLASSPATH", classPath()));
        try {
            return builder.start();
        } catch (IOException e) {
            throw new IOException("cannot start simrun; put the program into PATH, or set SIMRUN_PROGRAM to it", e);
        }
    }

    private static String classPath() {
        // If Surefire does not fork, java.class.path is that of Maven.
        String classes = System.getProperty("surefire.test.class.path", System.getProperty("java.class.path"));
        String modules = System.getProperty("jdk.module.path");
        return modules == null ? classes : modules + File.pathSeparator + classes;
    }

    private static String variable(String name, String fallback) {
        String value = System.getenv(name);
        return value == null || value.isEmpty() ? fallback : value;
    }
}
