import example.SoundLock;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.Lock;
import simrun.Env;

/** The sound lock as a java.util.concurrent.locks.Lock. */
class AsJdkLock {
    static Map<String, Object> options = SoundJedis.options;
    private final SoundLock sound;

    AsJdkLock(Env env) {
        sound = new SoundJedis(env);
    }

    Lock lock() {
        return new View();
    }

    boolean lost() {
        return sound.lost();
    }

    long fence() {
        return sound.fence();
    }

    private final class View implements Lock {
        @Override
        public boolean tryLock(long time, TimeUnit unit) throws InterruptedException {
            return sound.acquire(Duration.ofNanos(unit.toNanos(time)));
        }

        @Override
        public boolean tryLock() {
            try {
                return sound.acquire(Duration.ZERO);
            } catch (InterruptedException e) {
                throw new IllegalStateException(e);
            }
        }

        @Override
        public void unlock() {
            try {
                if (!sound.release()) {
                    throw new IllegalMonitorStateException("the lock was lost");
                }
            } catch (InterruptedException | ExecutionException | TimeoutException e) {
                throw new IllegalStateException(e);
            }
        }

        @Override
        public void lock() {
            throw new UnsupportedOperationException();
        }

        @Override
        public void lockInterruptibly() {
            throw new UnsupportedOperationException();
        }

        @Override
        public Condition newCondition() {
            throw new UnsupportedOperationException();
        }
    }
}
