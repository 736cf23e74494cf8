package simrun;

import jdk.internal.misc.VM;

/** The hooks for the clocks. They stand still during a step. */
public final class Clocks {
    private static final long EPOCH = 946_684_800_000_000L; // of the simulation, in microseconds
    private static final int MOST_READINGS = 100_000;
    static long readings; // of all clients

    private Clocks() { }

    /** Replaces System.nanoTime. */
    public static long nanoTime() {
        Task t = Scheduler.me();
        return t == null ? System.nanoTime() : read(t, t.client.machine.uptime() + t.client.now, 1);
    }

    /** Replaces System.currentTimeMillis. */
    public static long currentTimeMillis() {
        Task t = Scheduler.me();
        return t == null ? System.currentTimeMillis() : wall(t) / 1000;
    }

    /** Replaces the clock of java.time. */
    public static long nanoAdjustment(long seconds) {
        Task t = Scheduler.me();
        return t == null ? VM.getNanoTimeAdjustment(seconds) : (wall(t) - seconds * 1_000_000) * 1000;
    }

    private static long wall(Task t) {
        Client client = t.client;
        if (client.isSkewed && !client.hasReadWall) { // a logger reads it too
            client.hasReadWall = Frames.isCalledByLock();
        }
        return read(t, client.wall, EPOCH);
    }

    /** A shared class is initialized in whichever run comes first, so it always sees the start of a run. */
    private static long read(Task t, long time, long start) {
        if (!t.initializers.isEmpty()) {
            return start;
        }
        readings++;
        if (++t.readings > MOST_READINGS) {
            if (t.client.building == 0) {
                throw Link.unsupported("a loop that waits for the clock without sleeping");
            }
            Scheduler.await(t, () -> false, 100_000_000);
        }
        return time;
    }
}
