package simrun;

import java.util.List;
import java.util.concurrent.ForkJoinPool;

/** A client's own common pool. Like the JDK's, it cannot be shut down. */
final class CommonPool extends ForkJoinPool {
    CommonPool() {
        super(Identity.PROCESSORS);
    }

    @Override
    public void shutdown() { }

    @Override
    public List<Runnable> shutdownNow() {
        return List.of();
    }

    @Override
    public void close() { }
}
