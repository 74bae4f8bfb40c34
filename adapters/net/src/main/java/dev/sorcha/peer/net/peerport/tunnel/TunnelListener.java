package dev.sorcha.peer.net.peerport.tunnel;

import dev.sorcha.peer.net.peerport.carrier.SocketlessChannel;
import io.netty.channel.ChannelOutboundBuffer;
import io.netty.channel.ChannelPromise;
import io.netty.channel.ServerChannel;
import java.net.SocketAddress;
import org.jspecify.annotations.Nullable;

/** A server channel without a socket, whose connections are the tunnels to this node. */
public final class TunnelListener extends SocketlessChannel implements ServerChannel {

  private volatile boolean isBound;

  /** Passes a tunnel to the server, or closes it if that is not running. */
  public void accept(TunnelEnd.Opener tunnel) {
    if (isActive()) {
      TunnelChannel child = TunnelChannel.accepted(tunnel);
      eventLoop().execute(() -> pipeline().fireChannelRead(child).fireChannelReadComplete());
    } else {
      tunnel.open(_ -> {}).close();
    }
  }

  @Override
  public boolean isActive() {
    return isBound && isOpen();
  }

  @Override
  protected SocketAddress localAddress0() {
    return TunnelChannel.ADDRESS;
  }

  @Override
  protected @Nullable SocketAddress remoteAddress0() {
    return null;
  }

  @Override
  protected AbstractUnsafe newUnsafe() {
    return new AbstractUnsafe() {
      @Override
      public void connect(SocketAddress remote, SocketAddress local, ChannelPromise promise) {
        promise.tryFailure(new UnsupportedOperationException("a listener does not connect"));
      }
    };
  }

  @Override
  protected void doWrite(ChannelOutboundBuffer pending) {
    throw new UnsupportedOperationException("a listener does not write");
  }

  @Override
  protected void doBind(SocketAddress address) {
    isBound = true;
  }

  @Override
  protected void doBeginRead() {
    // The core limits the tunnels, so they are accepted without demand.
  }
}
