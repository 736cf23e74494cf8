import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.math.BigDecimal;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Lock;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** A worker for any Lock, which Connect makes. It needs only the JDK. See docs/worker-protocol.md. */
public class Worker {
    static final Pattern STRING = Pattern.compile("\"(?:[^\"\\\\]++|\\\\.)*+\"");
    static final Pattern FIELD = Pattern.compile("\"(\\w+)\":(" + STRING + "|\\[(?:" + STRING + "|,)*]|[^,}]+)");
    static final Pattern ESCAPE = Pattern.compile("\\\\(u....|.)");

    static Lock lock;
    static boolean held;

    public static void main(String[] args) throws Exception {
        var answers = System.out;
        System.setOut(System.err); // a library's banner is no answer
        var in = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
        for (String line; (line = in.readLine()) != null;) {
            var ask = parse(line);
            String error = answer(ask);
            answers.print("{\"id\":" + ask.get("id") + ",\"ok\":" + (error == null)
                + (error == null ? "" : ",\"error\":\"" + error + "\"") + "}\n");
            answers.flush();
            if (ask.get("do").equals("stop")) {
                break;
            }
        }
        Runtime.getRuntime().halt(0); // whatever the library's threads do
    }

    /** Reads a request. Its values are strings, lists of strings, numbers and booleans. */
    static Map<String, Object> parse(String line) {
        var ask = new HashMap<String, Object>();
        FIELD.matcher(line).results().forEach(field -> ask.put(field.group(1), value(field.group(2))));
        return ask;
    }

    static Object value(String json) {
        return switch (json.charAt(0)) {
            case '"' -> ESCAPE.matcher(json.substring(1, json.length() - 1))
                .replaceAll(escape -> Matcher.quoteReplacement(String.valueOf(unescape(escape.group(1)))));
            case '[' -> STRING.matcher(json).results().map(item -> value(item.group())).toList();
            case 't', 'f' -> Boolean.valueOf(json);
            default -> new BigDecimal(json);
        };
    }

    static char unescape(String code) {
        return code.length() > 1 ? (char) Integer.parseInt(code.substring(1), 16) : "\"\\/\b\f\n\r\t".charAt("\"\\/bfnrt".indexOf(code));
    }

    /** Does what is asked, and returns why that failed, or null. A Lock does not report that it is lost. */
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
