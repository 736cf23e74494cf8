package org.redisson;

import io.netty.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.redisson.core.RLock;

/** The unchanged lock but for its lease, which this version fixes at 30 s, and which has to shrink with the run's time. */
public class ScaledLock extends RedissonLock {
    private final long leaseMillis;

    public ScaledLock(RLock made, long leaseMillis) {
        super(((RedissonLock) made).commandExecutor, made.getName(), ((RedissonLock) made).id);
        this.leaseMillis = leaseMillis;
    }

    @Override
    Future<Long> tryLockInnerAsync(long lease, TimeUnit unit, long threadId) {
        return super.tryLockInnerAsync(leaseMillis, TimeUnit.MILLISECONDS, threadId);
    }
}
