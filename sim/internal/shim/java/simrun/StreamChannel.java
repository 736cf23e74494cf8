package simrun;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketAddress;
import java.net.SocketOption;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.SocketChannel;
import java.nio.channels.spi.SelectorProvider;
import java.util.Arrays;
import java.util.Set;

/** A {@link Connection} as a channel, as Netty uses it. */
final class StreamChannel extends SocketChannel {
    private final Connection connection = new Connection();
    private final Socket socket;
    private SocketAddress remote; // null until it dials
    private boolean isConnected;

    StreamChannel(SelectorProvider provider) throws IOException {
        super(provider);
        socket = new Socket(connection) {
            @Override
            public SocketAddress getRemoteSocketAddress() {
                return getRemoteAddress();
            }

            @Override
            public SocketAddress getLocalSocketAddress() {
                return StreamChannel.this.getLocalAddress();
            }
        };
    }

    int readyOperations() {
        if (!isConnected) {
            return remote != null && connection.isSettled() ? SelectionKey.OP_CONNECT : 0;
        }
        return SelectionKey.OP_WRITE | (connection.isReadable() ? SelectionKey.OP_READ : 0);
    }

    @Override
    public boolean connect(SocketAddress to) throws IOException {
        connection.dial(to);
        remote = to;
        return isBlocking() && finishConnect();
    }

    @Override
    public boolean finishConnect() throws IOException {
        if (isBlocking()) {
            connection.awaitConnect(0);
        } else {
            Origin.adopt(connection.dialer());
        }
        isConnected = connection.isEstablished();
        return isConnected;
    }

    @Override
    public int read(ByteBuffer into) throws IOException {
        if (isBlocking()) {
            connection.awaitReadable();
        } else if (connection.isReadable()) { // the thread serves all connections
            Origin.adopt(connection.awaitedBy());
        }
        return connection.read(into);
    }

    @Override
    public long read(ByteBuffer[] into, int from, int count) throws IOException {
        return read(into[from]);
    }

    @Override
    public int write(ByteBuffer bytes) throws IOException {
        return (int) write(new ByteBuffer[] {bytes}, 0, 1);
    }

    @Override
    public long write(ByteBuffer[] buffers, int from, int count) throws IOException {
        ByteBuffer all = ByteBuffer.allocate(Arrays.stream(buffers, from, from + count).mapToInt(ByteBuffer::remaining).sum());
        Arrays.stream(buffers, from, from + count).forEach(all::put);
        connection.write(all.array());
        return all.capacity();
    }

    @Override
    public Socket socket() {
        return socket;
    }

    @Override
    public boolean isConnected() {
        return isConnected && isOpen();
    }

    @Override
    public boolean isConnectionPending() {
        return remote != null && !isConnected;
    }

    @Override
    public SocketAddress getRemoteAddress() {
        return isConnected ? remote : null;
    }

    @Override
    public SocketAddress getLocalAddress() {
        return new InetSocketAddress(InetAddress.getLoopbackAddress(), Connection.FIRST_LOCAL_PORT);
    }

    @Override
    public SocketChannel bind(SocketAddress local) {
        return this;
    }

    @Override
    public <T> SocketChannel setOption(SocketOption<T> option, T value) {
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
    public SocketChannel shutdownInput() {
        return this;
    }

    @Override
    public SocketChannel shutdownOutput() {
        return this;
    }

    @Override
    protected void implCloseSelectableChannel() {
        connection.close();
    }

    @Override
    protected void implConfigureBlocking(boolean blocks) { }
}
