package simrun;

import java.nio.channels.SelectableChannel;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.spi.AbstractSelectableChannel;
import java.nio.channels.spi.AbstractSelectionKey;
import java.nio.channels.spi.AbstractSelector;
import java.nio.channels.spi.SelectorProvider;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/** Waits for simulated channels. */
final class ChannelSelector extends AbstractSelector {
    // Netty spins if a timer is less than 5 microseconds away, but time stands still meanwhile.
    private static final int MOST_SPINS = 50;
    private static final long SPIN_TIME = 5000;
    // Its older versions spin for half a millisecond, which would take a hundred steps for each timer.
    private static final long LONG_SPIN_TIME = 500_000;

    private final class Key extends AbstractSelectionKey {
        private final SelectableChannel channel;
        private int interest;
        private int ready;

        Key(SelectableChannel channel) {
            this.channel = channel;
        }

        int due() {
            return isValid() && channel instanceof StreamChannel stream ? stream.readyOperations() & interest : 0;
        }

        @Override
        public SelectableChannel channel() {
            return channel;
        }

        @Override
        public Selector selector() {
            return ChannelSelector.this;
        }

        @Override
        public int interestOps() {
            return interest;
        }

        @Override
        public SelectionKey interestOps(int operations) {
            interest = operations;
            return this;
        }

        @Override
        public int readyOps() {
            return ready;
        }
    }

    private final List<Key> keys = new ArrayList<>();
    private final Set<SelectionKey> selected = new LinkedHashSet<>();
    private Task waiter; // the thread that has selected last
    private boolean isWoken;
    private int spins;
    private long spinTime = SPIN_TIME;

    ChannelSelector(SelectorProvider provider) {
        super(provider);
    }

    private boolean isAnyDue() {
        for (Key key : keys) {
            if (key.due() != 0) {
                return true;
            }
        }
        return false;
    }

    private int poll(long timeout) {
        Task t = Scheduler.me();
        waiter = t;
        long nanos = timeout == 0 && ++spins > MOST_SPINS ? spinTime : timeout;
        if (nanos != 0 && !isWoken && !isAnyDue()) {
            Scheduler.await(t, () -> isWoken || t.isInterrupted || isAnyDue(), nanos);
        }
        isWoken = false;
        for (Key key : List.copyOf(keys)) {
            key.ready = key.due();
            if (!key.isValid()) {
                keys.remove(key);
                selected.remove(key);
                deregister(key);
            } else if (key.ready != 0) {
                selected.add(key);
            }
        }
        cancelledKeys().clear();
        if (nanos != 0) {
            spinTime = timeout == 0 ? LONG_SPIN_TIME : SPIN_TIME;
        }
        if (nanos != 0 || !selected.isEmpty()) {
            spins = 0;
        }
        return selected.size();
    }

    @Override
    protected SelectionKey register(AbstractSelectableChannel channel, int operations, Object attachment) {
        Key key = new Key(channel);
        key.interestOps(operations).attach(attachment);
        keys.add(key);
        return key;
    }

    @Override
    public int selectNow() {
        return poll(0);
    }

    @Override
    public int select() {
        return poll(Scheduler.FOREVER);
    }

    @Override
    public int select(long millis) {
        return poll(Threads.timeout(millis));
    }

    @Override
    public Selector wakeup() {
        Scheduler.checkOwner(Scheduler.me(), waiter);
        isWoken |= Scheduler.me() != null;
        return this;
    }

    @Override
    public Set<SelectionKey> keys() {
        return new LinkedHashSet<>(keys);
    }

    @Override
    public Set<SelectionKey> selectedKeys() {
        return selected;
    }

    @Override
    protected void implCloseSelector() {
        isWoken = true;
    }
}
