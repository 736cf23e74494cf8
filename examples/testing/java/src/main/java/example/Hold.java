package example;

import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/** Lasts from a grant to its release or loss. Times are those of System.nanoTime. */
public final class Hold {
    /** Sends no requests, so it fires even while a renewal hangs. */
    private static final ScheduledThreadPoolExecutor TIMER = new ScheduledThreadPoolExecutor(1, SoundLock::daemon);

    static {
        TIMER.setRemoveOnCancelPolicy(true);
    }

    private final String token;
    private final long fence;
    private final CountDownLatch ended = new CountDownLatch(1);
    private Future<?> timer;
    private volatile Long deadline; // of the timer

    Hold(String token, long fence) {
        this.token = token;
        this.fence = fence;
    }

    /** Returns the value of the key. */
    public String token() {
        return token;
    }

    long fence() {
        return fence;
    }

    /** Also compares the clock, because the work may run before the timer after a pause. */
    boolean hasEnded() {
        return ended.getCount() == 0 || deadline != null && System.nanoTime() - deadline >= 0;
    }

    /** Waits until a time, and reports whether the hold has ended before that. */
    public boolean endsBefore(long time) throws InterruptedException {
        return ended.await(time - System.nanoTime(), TimeUnit.NANOSECONDS);
    }

    /** Sets or moves the timer. */
    public synchronized void endAt(long time) {
        cancelTimer();
        deadline = time;
        if (ended.getCount() > 0) {
            timer = TIMER.schedule(ended::countDown, time - System.nanoTime(), TimeUnit.NANOSECONDS);
        }
    }

    /** Ends the hold now. */
    public synchronized void end() {
        ended.countDown();
        cancelTimer();
    }

    private void cancelTimer() {
        if (timer != null) {
            timer.cancel(false);
        }
    }
}
