package example;

import java.time.Duration;
import java.util.List;

/** What {@link SoundLock} needs of a Redis client. */
public interface Redis {
    /** How long a request or a new connection may take. Nothing else ends the wait for a silent server. */
    Duration TIMEOUT = Duration.ofSeconds(2);

    /** Runs a script that returns a number. */
    long eval(String script, List<String> keys, List<String> arguments);

    /** Reports whether a failure of {@link #eval} is an error reply, so that Redis has been reached. */
    boolean isRefusal(RuntimeException failure);
}
