package dev.sorcha.peer.net.peerport.tunnel;

import dev.sorcha.peer.core.boundary.Frame.Tunnel;
import dev.sorcha.peer.net.peerport.carrier.SocketlessChannel;
import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelOutboundBuffer;
import io.netty.channel.ChannelPromise;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.util.Arrays;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.jspecify.annotations.Nullable;

/**
 * One end of a tunnel as a Netty channel, so that TLS and gRPC run in it unchanged. A write
 * completes when the tunnel's window has room for it.
 */
public final class TunnelChannel extends SocketlessChannel {

  /** The address of both ends of every tunnel. Nothing resolves or dials it. */
  public static final SocketAddress ADDRESS = InetSocketAddress.createUnresolved("tunnel", 0);

  private final TunnelEnd.Opener opener;

  /** Frames on their way to the event loop, which the window limits. */
  private final Queue<Tunnel> arrived = new ConcurrentLinkedQueue<>();

  private volatile @Nullable TunnelEnd end;
  private volatile boolean isConnected;

  // Only the event loop uses the rest.

  private @Nullable ChannelPromise connecting;
  private boolean mustAccept;
  private int window = Tunnel.WINDOW_BYTES;

  /** The cost of the frames that were read since the other end last got more window. */
  private int read;

  /** Makes a channel that opens its tunnel when it connects. */
  public TunnelChannel(TunnelEnd.Opener opener) {
    this.opener = opener;
  }

  /** Makes a channel for a tunnel of another node. It accepts the tunnel when it begins to read. */
  static TunnelChannel accepted(TunnelEnd.Opener tunnel) {
    TunnelChannel channel = new TunnelChannel(tunnel);
    channel.mustAccept = true;
    channel.isConnected = true;
    channel.end = tunnel.open(channel::onFrame);
    return channel;
  }

  private void onFrame(Tunnel frame) {
    arrived.add(frame);
    if (isRegistered()) {
      eventLoop().execute(this::handleArrived);
    }
  }

  private void handleArrived() {
    for (Tunnel frame = arrived.poll(); frame != null && isOpen(); frame = arrived.poll()) {
      switch (frame) {
        case Tunnel.Accept _ -> onAccepted();
        case Tunnel.Data data -> onData(data.bytes());
        case Tunnel.More _ -> {
          window = Math.min(Tunnel.WINDOW_BYTES, window + Tunnel.More.BYTES);
          unsafe().flush();
        }
        case Tunnel.Close(_, var reason) -> onEnded(reason.words());
        case Tunnel.Open _ -> onEnded(Tunnel.Reason.VIOLATION.words());
      }
    }
  }

  private void onAccepted() {
    ChannelPromise promise = connecting;
    connecting = null;
    if (promise != null) {
      isConnected = true;
      promise.trySuccess();
      pipeline().fireChannelActive();
    }
  }

  private void onData(ByteBuffer bytes) {
    TunnelEnd to = end;
    if (to == null || !isConnected) {
      return;
    }
    read += Tunnel.Data.cost(bytes.remaining());
    ByteBuf copy = alloc().buffer(bytes.remaining()).writeBytes(bytes);
    pipeline().fireChannelRead(copy).fireChannelReadComplete();
    if (read >= Tunnel.More.BYTES) {
      read -= Tunnel.More.BYTES;
      to.send(new Tunnel.More(to.id()));
    }
  }

  private void onEnded(String reason) {
    ChannelPromise promise = connecting;
    if (promise != null) {
      promise.tryFailure(new IOException(reason));
    }
    unsafe().close(unsafe().voidPromise());
  }

  @Override
  protected AbstractUnsafe newUnsafe() {
    return new AbstractUnsafe() {
      @Override
      public void connect(SocketAddress remote, SocketAddress local, ChannelPromise promise) {
        if (!isOpen()) {
          promise.tryFailure(new ClosedChannelException());
        } else {
          connecting = promise;
          end = opener.open(TunnelChannel.this::onFrame);
        }
      }
    };
  }

  @Override
  protected void doBeginRead() {
    TunnelEnd to = end;
    if (mustAccept && to != null) {
      mustAccept = false;
      to.send(new Tunnel.Accept(to.id()));
      // A close may have arrived before the channel had an event loop.
      eventLoop().execute(this::handleArrived);
    }
  }

  /** Joins small buffers, because each frame has a cost of its own on every link. */
  @Override
  protected void doWrite(ChannelOutboundBuffer pending) throws Exception {
    TunnelEnd to = Objects.requireNonNull(end);
    while (!pending.isEmpty() && window > Tunnel.Data.cost(0)) {
      ByteBuffer bytes =
          ByteBuffer.allocate(Math.min(Tunnel.Data.MAX_BYTES, window - Tunnel.Data.cost(0)));
      pending.forEachFlushedMessage(message -> {
        ByteBuf from = (ByteBuf) message;
        int size = Math.min(from.readableBytes(), bytes.remaining());
        bytes.put(from.nioBuffer(from.readerIndex(), size));
        return bytes.hasRemaining();
      });
      int size = bytes.position();
      if (size > 0) {
        window -= Tunnel.Data.cost(size);
        to.send(new Tunnel.Data(to.id(), ByteBuffer.wrap(Arrays.copyOf(bytes.array(), size))));
      }
      pending.removeBytes(size);
    }
  }

  @Override
  protected void onClosed() {
    ChannelPromise promise = connecting;
    if (promise != null) {
      promise.tryFailure(new ClosedChannelException());
    }
    Optional.ofNullable(end).ifPresent(TunnelEnd::close);
  }

  @Override
  protected SocketAddress localAddress0() {
    return ADDRESS;
  }

  @Override
  protected SocketAddress remoteAddress0() {
    return ADDRESS;
  }

  @Override
  public boolean isActive() {
    return isConnected && isOpen();
  }
}
