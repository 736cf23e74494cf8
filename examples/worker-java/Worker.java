import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Lock;
import org.yaml.snakeyaml.Yaml;

/** A lock under test in Java: Redisson's RLock. Connect makes the lock. See docs/worker-protocol.md. */
public class Worker {
    static Lock lock;
    static boolean held;

    public static void main(String[] args) throws Exception {
        var answers = System.out;
        System.setOut(System.err); // a library's banner is no answer
        var in = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
        for (String line; (line = in.readLine()) != null;) {
            @SuppressWarnings("unchecked") // JSON is YAML, and Redisson brings a parser
            var ask = (Map<String, Object>) new Yaml().load(line);
            String error = answer(ask);
            answers.print("{\"id\":" + ask.get("id") + ",\"ok\":" + (error == null)
                + (error == null ? "" : ",\"error\":\"" + error + "\"") + "}\n");
            answers.flush();
            if (ask.get("do").equals("stop")) {
                break;
            }
        }
        Runtime.getRuntime().halt(0); // whatever Redisson's threads do
    }

    /** Does what is asked, and returns why that failed, or null. An RLock does not report that it is lost. */
    static String answer(Map<String, Object> ask) throws Exception {
        try {
            switch ((String) ask.get("do")) {
                case "start":
                    if (millis(ask, "version") != 1) {
                        return "version 1 only";
                    }
                    lock = Connect.lock(ask);
                    return null;
                case "acquire":
                    held = lock.tryLock(millis(ask, "wait_ms"), TimeUnit.MILLISECONDS);
                    return held ? null : "not acquired";
                case "work":
                    work(millis(ask, "ms") * 1_000_000);
                    return null;
                case "release":
                    if (!held) { // Redisson 2.2.12 would not mind
                        return "not held";
                    }
                    held = false;
                    lock.unlock();
                    return null;
                default: // check, send and stop
                    return null;
            }
        } catch (IllegalMonitorStateException e) {
            return "not held";
        } catch (RuntimeException e) {
            e.printStackTrace();
            return ask.get("do").equals("start") ? "no connection to Redis" : "network";
        }
    }

    static long millis(Map<String, Object> ask, String field) {
        return ((Number) ask.getOrDefault(field, 0)).longValue();
    }

    /** Spends the time in slices, so that time in which the process is stopped does not count. */
    static void work(long left) throws InterruptedException {
        while (left > 0) {
            long begun = System.nanoTime();
            TimeUnit.NANOSECONDS.sleep(Math.min(left, 5_000_000));
            left -= Math.min(System.nanoTime() - begun, 10_000_000);
        }
    }
}
