package dev.sorcha.peer.net.peerport.carrier;

import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelOutboundBuffer;
import io.netty.channel.ChannelPromise;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.ReferenceCountUtil;
import io.netty.util.concurrent.Future;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The channel that TLS and gRPC see when a carrier holds the real connection. It passes on bytes
 * and back-pressure in both directions.
 *
 * <p>A socket cannot try a second way after a failure, and a carrier's own TLS would be mistaken
 * for the peer's if both were in one pipeline. Both channels use the same event loop.
 */
final class CarriedChannel extends SocketlessChannel {

  /** The time for the last bytes to leave after a close. */
  private static final long CLOSE_TIMEOUT_SECONDS = 5;

  private final Connector.Dial dial;
  private @Nullable Future<CarrierRace.Won> race;
  private volatile @Nullable Channel carried;
  private volatile SocketAddress remote;
  private boolean watchesHandshake;

  CarriedChannel(Connector.Dial dial) {
    this.dial = dial;
    this.remote = Connector.socketAddress(dial.address());
  }

  @Override
  protected AbstractUnsafe newUnsafe() {
    return new Operations();
  }

  private final class Operations extends AbstractUnsafe {

    @Override
    public void connect(SocketAddress ignored, SocketAddress local, ChannelPromise promise) {
      if (!promise.setUncancellable() || !ensureOpen(promise)) {
        return;
      }
      Future<CarrierRace.Won> begun = dial.race(eventLoop(), config().getConnectTimeoutMillis());
      race = begun;
      var _ =
          begun.addListener(_ -> {
            if (begun.isSuccess()) {
              attach(begun.getNow());
              promise.trySuccess();
              pipeline().fireChannelActive();
            } else {
              promise.tryFailure(begun.cause());
              close(voidPromise());
            }
          });
    }

    void resumeWriting() {
      flush0();
    }
  }

  private void attach(CarrierRace.Won won) {
    Channel channel = won.channel();
    // Another carrier's socket may lead to a proxy, whose address is not the peer's.
    if (won.route().carrier() instanceof DirectCarrier
        && channel.remoteAddress() instanceof InetSocketAddress reached) {
      remote = reached;
    }
    channel.pipeline().addLast(new Inbound());
    carried = channel;
  }

  private Channel requireCarried() {
    return Objects.requireNonNull(carried, "not connected");
  }

  @Override
  protected void doBeginRead() {
    Channel channel = carried;
    if (channel != null) {
      channel.config().setAutoRead(config().isAutoRead());
      channel.read();
    }
  }

  @Override
  protected void doWrite(ChannelOutboundBuffer waiting) {
    watchHandshake();
    Channel channel = requireCarried();
    while (channel.isWritable() && waiting.current() != null) {
      var _ =
          channel
              .write(ReferenceCountUtil.retain(waiting.current()))
              .addListener(ChannelFutureListener.CLOSE_ON_FAILURE);
      waiting.remove();
      if (!channel.isWritable() || waiting.current() == null) {
        channel.flush();
      }
    }
  }

  /** A carrier has worked only if the peer's TLS came through it. The first write begins TLS. */
  private void watchHandshake() {
    SslHandler tls = watchesHandshake ? null : pipeline().get(SslHandler.class);
    if (tls != null) {
      watchesHandshake = true;
      var _ = tls.handshakeFuture().addListener(done -> dial.onHandshake(done.isSuccess()));
    }
  }

  @Override
  protected void onClosed() {
    if (race != null) {
      race.cancel(false);
    }
    Channel channel = carried;
    if (channel != null && channel.isOpen()) {
      Future<?> timeout =
          eventLoop()
              .schedule(
                  () -> {
                    var _ = channel.close();
                  },
                  CLOSE_TIMEOUT_SECONDS,
                  TimeUnit.SECONDS);
      var _ = channel.closeFuture().addListener(_ -> timeout.cancel(false));
      var _ = channel.writeAndFlush(Unpooled.EMPTY_BUFFER).addListener(ChannelFutureListener.CLOSE);
    }
  }

  @Override
  protected @Nullable SocketAddress localAddress0() {
    Channel channel = carried;
    return channel == null ? null : channel.localAddress();
  }

  @Override
  protected @Nullable SocketAddress remoteAddress0() {
    return carried == null ? null : remote;
  }

  @Override
  public boolean isActive() {
    return isOpen() && carried != null;
  }

  @Override
  protected void onReadPaused() {
    Channel below = carried;
    if (below != null) {
      below.config().setAutoRead(false);
    }
  }

  /** Ends the carrier's pipeline. */
  private final class Inbound extends ChannelInboundHandlerAdapter {

    @Override
    public void channelRead(ChannelHandlerContext context, Object bytes) {
      if (!isOpen()) {
        ReferenceCountUtil.release(bytes);
      } else {
        pipeline().fireChannelRead(bytes);
      }
    }

    @Override
    public void channelReadComplete(ChannelHandlerContext context) {
      if (isOpen()) {
        pipeline().fireChannelReadComplete();
      }
    }

    @Override
    public void channelWritabilityChanged(ChannelHandlerContext context) {
      if (context.channel().isWritable()) {
        ((Operations) unsafe()).resumeWriting();
      }
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
      if (isOpen()) {
        pipeline().fireExceptionCaught(cause);
      }
      var _ = context.close();
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
      unsafe().close(unsafe().voidPromise());
    }
  }
}
