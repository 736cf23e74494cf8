package simrun;

import java.net.SocketOptions;

/** The options of a simulated socket. Only the timeout has an effect. */
final class SocketSettings implements SocketOptions {
    private static final int BUFFER_SIZE = 1 << 16;
    private int timeout;

    /** Returns the timeout of a read in milliseconds, or 0 for none. */
    int timeout() {
        return timeout;
    }

    @Override
    public void setOption(int option, Object value) {
        if (option == SO_TIMEOUT) {
            timeout = (Integer) value;
        }
    }

    @Override
    public Object getOption(int option) {
        return switch (option) {
            case SO_TIMEOUT -> timeout;
            case SO_SNDBUF, SO_RCVBUF -> BUFFER_SIZE;
            case SO_LINGER -> -1;
            case IP_TOS -> 0;
            default -> false;
        };
    }
}
