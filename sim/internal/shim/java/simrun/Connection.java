package simrun;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.ConnectException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketAddress;
import java.net.SocketException;
import java.net.SocketImpl;
import java.net.SocketOption;
import java.net.SocketTimeoutException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.Deque;
import java.util.List;
import java.util.Map;

/** A connection whose other end is simrun. It serves a Socket, as Jedis uses it, or a {@link StreamChannel}. */
final class Connection extends SocketImpl {
    static final int FIRST_LOCAL_PORT = 40_000;
    private static final byte TLS_HANDSHAKE = 0x16;
    private static final int MOST_UNANSWERED = 16;

    /** What a client has written. */
    record Request(byte[] bytes, Origin origin) {
        /** Reports whether some bytes repeat the request. */
        boolean isIn(byte[] written) {
            return new String(written, StandardCharsets.ISO_8859_1).contains(new String(bytes, StandardCharsets.ISO_8859_1));
        }
    }

    private final Client client = Scheduler.client;
    private final Deque<ByteBuffer> received = new ArrayDeque<>();
    private final List<Request> unanswered = new ArrayList<>();
    private Origin dialer = Origin.NONE;
    private int id; // 0 until it dials
    private final SocketSettings settings = new SocketSettings();
    private boolean isOpen;
    private boolean isClosed;
    private boolean hasWritten;
    private String end; // the error with which it has ended; empty if the server has closed it

    @SuppressWarnings({"deprecation", "removal"}) // nothing replaces these for all of a JVM's sockets
    static void install() throws IOException {
        Socket.setSocketImplFactory(Connection::new);
        ServerSocket.setSocketFactory(Connection::new);
        DatagramSocket.setDatagramSocketImplFactory(LossySocket::new);
    }

    void receive(Map<String, Object> input) {
        switch ((String) input.get("do")) {
            case "open" -> isOpen = true;
            case "data" -> received.add(ByteBuffer.wrap(Base64.getDecoder().decode((String) input.get("bytes"))));
            default -> end = (String) input.getOrDefault("error", "");
        }
    }

    /** Returns the running thread, which must be of the connection's client. */
    private Task user() throws IOException {
        Task t = Scheduler.me();
        if (t == null || !t.initializers.isEmpty()) {
            throw new SocketException("Network is unreachable");
        }
        if (t.client != client && !t.client.isDead) {
            throw Link.unsupported("a connection that a library shares between clients");
        }
        return t;
    }

    void dial(SocketAddress to) throws IOException {
        user();
        if (!(to instanceof InetSocketAddress server)) {
            throw Guards.refuse("a Unix socket");
        }
        address = server.getAddress();
        port = server.getPort();
        id = ++client.dials;
        localport = FIRST_LOCAL_PORT + id % FIRST_LOCAL_PORT / 2;
        dialer = (Origin) Origin.capture();
        client.connections.put(id, this);
        client.emit("dial", "id", id, "host", server.getHostString(), "port", port, "call", dialer.call(), "stack", dialer.stack());
    }

    boolean isSettled() {
        return isOpen || end != null || isClosed;
    }

    boolean isReadable() {
        return !received.isEmpty() || end != null || isClosed;
    }

    /** Reports whether a dial has succeeded by now. */
    boolean isEstablished() throws ConnectException {
        if (isSettled() && !isOpen) {
            throw new ConnectException("Connection refused");
        }
        return isOpen;
    }

    Origin dialer() {
        return dialer;
    }

    /** Returns the origin of the requests that the next bytes answer, if they have only one. */
    Origin awaitedBy() {
        boolean hasOneCall = !unanswered.isEmpty() && unanswered.stream().allMatch(r -> r.origin.call() == unanswered.get(0).origin.call());
        return hasOneCall && !received.isEmpty() ? unanswered.get(0).origin : Origin.NONE;
    }

    /** Returns 0 if nothing has arrived, and -1 at the end. */
    int read(ByteBuffer into) throws IOException {
        ByteBuffer first = received.peek();
        if (isClosed || first == null && end != null && !end.isEmpty()) {
            throw new SocketException(isClosed ? "Socket closed" : "Connection reset");
        }
        if (first == null) {
            return end == null ? 0 : -1;
        }
        unanswered.clear();
        int count = Math.min(into.remaining(), first.remaining());
        into.put(first.array(), first.position(), count);
        if (!first.position(first.position() + count).hasRemaining()) {
            received.poll();
        }
        return count;
    }

    void write(byte[] bytes) throws IOException {
        user();
        if (isClosed || end != null && !end.isEmpty()) {
            throw new SocketException("Broken pipe");
        }
        if (bytes.length == 0) {
            return;
        }
        if (!hasWritten && bytes[0] == TLS_HANDSHAKE) {
            throw Link.unsupported("TLS");
        }
        hasWritten = true;
        Origin origin = (Origin) Origin.capture();
        if (origin.call() == 0) { // Lettuce repeats unanswered commands when it has reconnected
            origin = client.unanswered.stream().filter(r -> r.isIn(bytes)).map(Request::origin).reduce((a, b) -> b).orElse(origin);
        }
        if (unanswered.size() < MOST_UNANSWERED) {
            unanswered.add(new Request(bytes, origin));
        }
        client.emit("write", "id", id, "bytes", bytes, "call", origin.call(), "stack", origin.stack());
    }

    void awaitConnect(int millis) throws IOException {
        if (!Scheduler.await(user(), this::isSettled, Threads.timeout(millis))) {
            throw new SocketTimeoutException("Connect timed out");
        }
        isEstablished();
    }

    void awaitReadable() throws IOException {
        if (!isReadable() && !Scheduler.await(user(), this::isReadable, Threads.timeout(settings.timeout()))) {
            throw new SocketTimeoutException("Read timed out");
        }
    }

    @Override
    protected void connect(SocketAddress to, int millis) throws IOException {
        dial(to);
        awaitConnect(millis);
    }

    @Override
    protected void connect(String host, int serverPort) throws IOException {
        connect(new InetSocketAddress(host, serverPort), 0);
    }

    @Override
    protected void connect(InetAddress host, int serverPort) throws IOException {
        connect(new InetSocketAddress(host, serverPort), 0);
    }

    @Override
    protected InputStream getInputStream() {
        return new InputStream() {
            @Override
            public int read() throws IOException {
                byte[] one = new byte[1];
                return read(one, 0, 1) < 0 ? -1 : Byte.toUnsignedInt(one[0]);
            }

            @Override
            public int read(byte[] bytes, int from, int count) throws IOException {
                awaitReadable();
                return Connection.this.read(ByteBuffer.wrap(bytes, from, count));
            }

            @Override
            public int available() {
                return Connection.this.available();
            }
        };
    }

    @Override
    protected OutputStream getOutputStream() {
        return new OutputStream() {
            @Override
            public void write(int one) throws IOException {
                Connection.this.write(new byte[] {(byte) one});
            }

            @Override
            public void write(byte[] bytes, int from, int count) throws IOException {
                Connection.this.write(Arrays.copyOfRange(bytes, from, from + count));
            }
        };
    }

    @Override
    protected int available() {
        return received.isEmpty() ? 0 : received.peek().remaining();
    }

    @Override
    protected void close() {
        if (Scheduler.me() == null) { // a finalizer would do it at a random time
            return;
        }
        isClosed = true;
        if (client.connections.remove(id) != null) {
            client.emit("close", "id", id);
            client.unanswered.addAll(unanswered);
            client.unanswered.subList(0, Math.max(0, client.unanswered.size() - MOST_UNANSWERED)).clear();
        }
    }

    @Override
    public void setOption(int option, Object value) {
        settings.setOption(option, value);
    }

    @Override
    protected <T> void setOption(SocketOption<T> option, T value) { }

    @Override
    public Object getOption(int option) {
        return option == SO_BINDADDR ? InetAddress.getLoopbackAddress() : settings.getOption(option);
    }

    @Override
    protected void create(boolean isStream) { }

    @Override
    protected void bind(InetAddress host, int localPort) {
        localport = localPort == 0 ? FIRST_LOCAL_PORT : localPort;
    }

    @Override
    protected void listen(int backlog) { }

    /** Nobody connects to a listener. */
    @Override
    protected void accept(SocketImpl accepted) throws IOException {
        awaitReadable();
        throw new SocketException("Socket closed");
    }

    @Override
    protected void shutdownInput() { }

    @Override
    protected void shutdownOutput() { }

    @Override
    protected void sendUrgentData(int data) { }
}
