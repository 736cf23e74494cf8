import example.SoundLock;
import java.time.Duration;
import java.util.Map;
import simrun.Env;

/** The sound lock as a method that takes a callback. */
class WithCallback {
    static Map<String, Object> options = SoundJedis.options;
    private final SoundLock lock;

    WithCallback(Env env) {
        lock = new SoundJedis(env);
    }

    void run(Runnable work, Duration timeout) throws Exception {
        if (!lock.acquire(timeout)) {
            return;
        }
        boolean wasHeld;
        try {
            work.run();
        } finally {
            wasHeld = lock.release();
        }
        if (!wasHeld) {
            throw new IllegalStateException("the lock was lost");
        }
    }

    boolean lost() {
        return lock.lost();
    }

    long fence() {
        return lock.fence();
    }
}
