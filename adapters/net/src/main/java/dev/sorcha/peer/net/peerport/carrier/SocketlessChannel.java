package dev.sorcha.peer.net.peerport.carrier;

import dev.sorcha.peer.wire.sockets.Buffers;
import io.netty.channel.AbstractChannel;
import io.netty.channel.ChannelConfig;
import io.netty.channel.ChannelMetadata;
import io.netty.channel.ChannelOption;
import io.netty.channel.DefaultChannelConfig;
import io.netty.channel.EventLoop;
import java.net.SocketAddress;

/** A Netty channel without a socket of its own, in which TLS and gRPC run unchanged. */
public abstract class SocketlessChannel extends AbstractChannel {

  private static final ChannelMetadata METADATA = new ChannelMetadata(false);

  private final ChannelConfig config = new Config();
  private volatile boolean isClosed;

  protected SocketlessChannel() {
    super(null);
  }

  /** Releases what carries the bytes. The channel is closed already. */
  protected void onClosed() {}

  /** A handler has turned automatic reading off. */
  protected void onReadPaused() {}

  @Override
  protected final void doClose() {
    isClosed = true;
    onClosed();
  }

  @Override
  protected final void doDisconnect() {
    doClose();
  }

  @Override
  protected void doBind(SocketAddress local) {
    throw new UnsupportedOperationException("a channel without a socket has no port");
  }

  @Override
  protected final boolean isCompatible(EventLoop loop) {
    return true;
  }

  @Override
  public final ChannelConfig config() {
    return config;
  }

  @Override
  public final boolean isOpen() {
    return !isClosed;
  }

  @Override
  public final ChannelMetadata metadata() {
    return METADATA;
  }

  private final class Config extends DefaultChannelConfig {

    Config() {
      super(SocketlessChannel.this);
      setAllocator(Buffers.SHARED);
    }

    /** Ignores the socket options that gRPC sets, for each of which Netty would log a warning. */
    @Override
    public <T> boolean setOption(ChannelOption<T> option, T value) {
      super.setOption(option, value);
      return true;
    }

    @Override
    protected void autoReadCleared() {
      onReadPaused();
    }
  }
}
