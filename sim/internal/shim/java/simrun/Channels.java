package simrun;

import java.io.IOException;
import java.net.ProtocolFamily;
import java.nio.channels.DatagramChannel;
import java.nio.channels.Pipe;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.channels.spi.AbstractSelector;
import java.nio.channels.spi.SelectorProvider;

/** Makes the channels of java.nio. The JVM's flags name this class. */
public final class Channels extends SelectorProvider {
    /** Is called by the JDK. */
    public Channels() {
        super();
    }

    @Override
    public AbstractSelector openSelector() {
        return new ChannelSelector(this);
    }

    @Override
    public SocketChannel openSocketChannel() throws IOException {
        return new StreamChannel(this);
    }

    @Override
    public SocketChannel openSocketChannel(ProtocolFamily family) throws IOException {
        return new StreamChannel(this);
    }

    @Override
    public DatagramChannel openDatagramChannel() {
        return new LossyChannel(this);
    }

    @Override
    public DatagramChannel openDatagramChannel(ProtocolFamily family) {
        return new LossyChannel(this);
    }

    @Override
    public Pipe openPipe() throws IOException {
        throw Guards.refuse("a pipe");
    }

    @Override
    public ServerSocketChannel openServerSocketChannel() throws IOException {
        throw Guards.refuse("a server's channel");
    }
}
