package simrun;

import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.DatagramSocketImpl;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.net.SocketAddress;
import java.net.SocketOption;
import java.net.SocketTimeoutException;
import java.net.UnknownHostException;

/** A socket whose datagrams are lost. Libraries send metrics that way, or look for the host's address. */
final class LossySocket extends DatagramSocketImpl {
    private final SocketSettings settings = new SocketSettings();

    /** Returns a socket that counts as bound. */
    static DatagramSocket open() {
        return new DatagramSocket(new LossySocket()) {
            @Override
            public boolean isBound() {
                return true;
            }
        };
    }

    @Override
    protected void receive(DatagramPacket packet) throws SocketTimeoutException {
        Scheduler.await(Scheduler.me(), () -> false, Threads.timeout(settings.timeout()));
        throw new SocketTimeoutException("Receive timed out");
    }

    @Override
    protected int peek(InetAddress from) throws SocketTimeoutException {
        return peekData(null);
    }

    @Override
    protected int peekData(DatagramPacket packet) throws SocketTimeoutException {
        receive(packet);
        return 0;
    }

    @Override
    public void setOption(int option, Object value) {
        settings.setOption(option, value);
    }

    @Override
    protected <T> void setOption(SocketOption<T> option, T value) { }

    @Override
    public Object getOption(int option) {
        try {
            return option == SO_BINDADDR ? Identity.localHost() : settings.getOption(option);
        } catch (UnknownHostException e) {
            throw new IllegalStateException(e);
        }
    }

    @Override
    protected void bind(int port, InetAddress address) {
        localPort = port == 0 ? Connection.FIRST_LOCAL_PORT : port;
    }

    @Override
    protected void connect(InetAddress address, int port) { }

    @Override
    protected void disconnect() { }

    @Override
    protected void create() { }

    @Override
    protected void send(DatagramPacket packet) { }

    /** Is abstract in JDK 25, and gone from the newer ones. */
    @Deprecated
    @SuppressWarnings("removal")
    protected void setTTL(byte hops) { }

    /** Is like {@link #setTTL}. */
    @Deprecated
    @SuppressWarnings("removal")
    protected byte getTTL() {
        return 0;
    }

    @Override
    protected void setTimeToLive(int hops) { }

    @Override
    protected int getTimeToLive() {
        return 0;
    }

    @Override
    protected void join(InetAddress group) { }

    @Override
    protected void leave(InetAddress group) { }

    @Override
    protected void joinGroup(SocketAddress group, NetworkInterface network) { }

    @Override
    protected void leaveGroup(SocketAddress group, NetworkInterface network) { }

    @Override
    protected void close() { }
}
