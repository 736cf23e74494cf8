package simrun;

import java.io.BufferedReader;
import java.io.FileDescriptor;
import java.io.FileInputStream;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The connection to simrun, and the shim's main class. wire.go describes the messages. */
public final class Link {
    private static final BufferedReader STEPS =
        new BufferedReader(new InputStreamReader(new FileInputStream(descriptor(3)), StandardCharsets.UTF_8));
    private static final OutputStream ANSWERS = new FileOutputStream(descriptor(4));
    private static final int STUCK_FRAMES = 4;
    private static final PrintStream LOG = System.err;
    private static final Optional<ProcessHandle> PARENT = ProcessHandle.current().parent();
    private static final Map<Integer, Client> CLIENTS = new HashMap<>();

    static volatile long steps;
    private static boolean owesAnswer;

    private Link() { }

    private static FileDescriptor descriptor(int number) {
        FileDescriptor descriptor = new FileDescriptor();
        Scheduler.UNSAFE.putInt(descriptor, Scheduler.UNSAFE.objectFieldOffset(FileDescriptor.class, "fd"), number);
        return descriptor;
    }

    /** Serves simrun. The argument is a file with the entries of the class path, one in each line. */
    public static void main(String[] arguments) throws IOException, InterruptedException {
        Map<String, Object> greeting = Json.read(STEPS.readLine());
        Threads.callerPrefix = (String) greeting.get("thread");
        Path adapter = Path.of((String) greeting.get("adapter"));
        List<Path> classPath = Files.readAllLines(Path.of(arguments[0])).stream().map(Path::of).toList();
        ClassPath.open(classPath, adapter);
        Adapter.find(classPath.get(0), adapter);
        Connection.install();
        PrintStream nowhere = new PrintStream(OutputStream.nullOutputStream());
        System.setOut(nowhere);
        System.setErr(nowhere);
        Thread.setDefaultUncaughtExceptionHandler((thread, e) -> Exceptions.emit(e, true)); // it ends only that thread
        ANSWERS.write('\n');
        new Thread(() -> Scheduler.handOver(null)).start();
        Guards.watch();
    }

    static void exitWithParent() {
        if (!PARENT.map(ProcessHandle::isAlive).orElse(true)) {
            Runtime.getRuntime().halt(0);
        }
    }

    /** Answers the current step, and takes the next. No thread has the baton meanwhile. */
    static void nextStep() {
        try {
            if (owesAnswer && !answer(Scheduler.client)) {
                return;
            }
            String line = STEPS.readLine();
            if (line == null) {
                Runtime.getRuntime().halt(0);
            }
            take(Json.read(line));
        } catch (IOException | ReflectiveOperationException | RuntimeException | Error e) {
            e.printStackTrace(LOG);
            Runtime.getRuntime().halt(1);
        }
    }

    /** Returns false if a look at the locks has woken a thread, so that the step goes on. */
    private static boolean answer(Client client) throws IOException {
        long next = Scheduler.NEVER;
        for (Caller caller : client.callers.values()) {
            next = Math.min(next, caller.observeLoss());
        }
        for (Task t : client.waiting) {
            if (t.ready.getAsBoolean()) {
                return false;
            }
            next = Math.min(next, t.deadline());
        }
        send(client, next == Scheduler.NEVER ? 0 : next);
        return true;
    }

    private static void send(Client client, long next) throws IOException {
        writeLine(Map.of("next", next, "out", client.outputs, "readWall", client.hasReadWall));
        client.outputs.clear();
        owesAnswer = false;
    }

    private static void writeLine(Map<String, Object> answer) throws IOException {
        StringBuilder line = new StringBuilder();
        Json.write(line, answer);
        ANSWERS.write(line.append('\n').toString().getBytes(StandardCharsets.US_ASCII));
    }

    /** Asks simrun whether a real file may be changed. */
    static boolean allows(Map<String, Object> operation) {
        try {
            writeLine(Map.of("asks", operation));
            return "true".equals(STEPS.readLine());
        } catch (IOException e) { // simrun has ended
            return false;
        }
    }

    private static void take(Map<String, Object> step) throws IllegalAccessException {
        steps++;
        int number = Json.integer(step, "process");
        List<?> inputs = step.get("in") == null ? List.of() : (List<?>) step.get("in");
        boolean isLast = step.containsKey("last");
        if (!isLast && !CLIENTS.containsKey(number)) {
            Map<String, Object> start = Json.object(inputs.get(0));
            CLIENTS.put(number, new Client(Machine.of(Json.object(start.get("machine"))), Json.number(start, "seed")));
        }
        Client client = isLast ? CLIENTS.remove(number) : CLIENTS.get(number);
        if (client == null) { // it has ended before its first step
            return;
        }
        switchTo(client);
        client.isDead |= isLast; // its threads now unwind, and simrun does not wait for that
        owesAnswer = !isLast;
        if (!isLast) {
            client.now = Json.number(step, "now");
            client.wall = Json.number(step, "wall");
            client.isSkewed = (Boolean) step.get("skewed");
            client.hasReadWall = false;
            inputs.forEach(input -> deliver(client, Json.object(input)));
        }
    }

    private static void switchTo(Client client) throws IllegalAccessException {
        if (Scheduler.client != client) {
            if (Scheduler.client != null) {
                Statics.save(Scheduler.client);
            }
            Scheduler.client = client;
            Scheduler.observe(() -> Statics.restore(client));
        }
    }

    private static void deliver(Client client, Map<String, Object> input) {
        int id = Json.integer(input, "id");
        switch ((String) input.get("do")) {
            case "call" -> {
                boolean isForNextLock = input.get("method").equals("load");
                client.callers.computeIfAbsent(isForNextLock ? 1 : id, lock -> new Caller(client, lock)).submit(input);
            }
            case "locate" -> client.emit("located", "stack", client.callers.get(id).stack());
            case "open", "data", "end" -> {
                if (client.connections.containsKey(id)) {
                    client.connections.get(id).receive(input);
                }
            }
            default -> { } // nothing cancels a call
        }
    }

    /** Ends the client with a last output. exit is empty unless its code has asked for that. The caller throws the result. */
    static Error finish(String kind, String error, String exit) {
        Client client = Scheduler.client;
        client.emit(kind, "error", error, "exit", exit, "stack", ((Origin) Origin.capture()).stack());
        client.isDead = true;
        return new Scheduler.Killed();
    }

    /** Ends the run as unknown. The caller throws the result. */
    static Error unknown(String reason) {
        return finish("unknown", reason, "");
    }

    /** Is {@link #unknown} for an operation that the lock relies on. */
    static Error unsupported(String what) {
        return unknown(what + " is not simulated");
    }

    /** Is like {@link #unsupported} for a thread that will never pass the baton on. */
    static void giveUp(String what, StackTraceElement[] stack) {
        try {
            LOG.println(what + " is not simulated");
            if (Scheduler.client == null) {
                Runtime.getRuntime().halt(1);
            }
            String reason = what + " is not simulated";
            if (Scheduler.client.isDead) { // simrun takes this for the answer to its next step; an empty one would blame the lock
                reason = "an ended client is stuck in " + what + ", at " + List.of(stack).subList(0, Math.min(stack.length, STUCK_FRAMES));
                Scheduler.client.isDead = false;
            }
            Scheduler.client.emit("unknown", "error", reason, "stack", Frames.describe(stack));
            send(Scheduler.client, 0);
        } catch (IOException e) {
            e.printStackTrace(LOG);
        }
        Runtime.getRuntime().halt(1);
    }
}
