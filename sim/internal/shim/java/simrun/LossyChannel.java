package simrun;

import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.net.SocketAddress;
import java.net.SocketOption;
import java.net.UnknownHostException;
import java.nio.ByteBuffer;
import java.nio.channels.DatagramChannel;
import java.nio.channels.MembershipKey;
import java.nio.channels.spi.SelectorProvider;
import java.util.Arrays;
import java.util.Set;

/** A channel whose datagrams are lost. Netty's resolver opens one even for a numeric address. */
final class LossyChannel extends DatagramChannel {
    private SocketAddress remote;

    LossyChannel(SelectorProvider provider) {
        super(provider);
    }

    @Override
    public DatagramSocket socket() {
        return LossySocket.open();
    }

    @Override
    public DatagramChannel bind(SocketAddress local) {
        return this;
    }

    @Override
    public <T> DatagramChannel setOption(SocketOption<T> option, T value) {
        return this;
    }

    @Override
    public <T> T getOption(SocketOption<T> option) {
        return null;
    }

    @Override
    public Set<SocketOption<?>> supportedOptions() {
        return Set.of();
    }

    @Override
    public boolean isConnected() {
        return remote != null;
    }

    @Override
    public DatagramChannel connect(SocketAddress to) {
        remote = to;
        return this;
    }

    @Override
    public DatagramChannel disconnect() {
        return connect(null);
    }

    @Override
    public SocketAddress getRemoteAddress() {
        return remote;
    }

    @Override
    public SocketAddress getLocalAddress() throws UnknownHostException {
        return new InetSocketAddress(Identity.localHost(), Connection.FIRST_LOCAL_PORT);
    }

    @Override
    public SocketAddress receive(ByteBuffer into) {
        if (isBlocking()) {
            Scheduler.await(Scheduler.me(), () -> !isOpen(), Scheduler.FOREVER);
        }
        return null;
    }

    @Override
    public int read(ByteBuffer into) {
        receive(into);
        return 0;
    }

    @Override
    public long read(ByteBuffer[] into, int from, int count) {
        return read(into[from]);
    }

    @Override
    public int send(ByteBuffer bytes, SocketAddress to) {
        return write(bytes);
    }

    @Override
    public int write(ByteBuffer bytes) {
        int count = bytes.remaining();
        bytes.position(bytes.limit());
        return count;
    }

    @Override
    public long write(ByteBuffer[] buffers, int from, int count) {
        return Arrays.stream(buffers, from, from + count).mapToInt(this::write).sum();
    }

    @Override
    public MembershipKey join(InetAddress group, NetworkInterface network) throws IOException {
        throw Guards.refuse("multicast");
    }

    @Override
    public MembershipKey join(InetAddress group, NetworkInterface network, InetAddress source) throws IOException {
        return join(group, network);
    }

    @Override
    protected void implCloseSelectableChannel() { }

    @Override
    protected void implConfigureBlocking(boolean blocks) { }
}
