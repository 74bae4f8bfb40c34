package dev.sorcha.peer.net.faults;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOption;
import io.netty.channel.ChannelOutboundBuffer;
import io.netty.channel.ChannelPromise;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.netty.channel.socket.ChannelInputShutdownReadComplete;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.nio.channels.ClosedChannelException;
import java.nio.charset.StandardCharsets;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * A connection between two nodes, below TLS at the end that dialled. Each direction has a {@link
 * DelayLine}, which bytes bypass while there is no fault. A full outbound line makes the channel
 * unwritable; HTTP/2 flow control and the size of a REST response bound the inbound one.
 *
 * <p>The end of a stream waits behind its data. So the socket can outlive the connection that the
 * dialling node sees, and the reverse.
 *
 * <p>The Netty callbacks run on the connection's event loop. Any thread may call the other methods.
 */
final class Cable extends ChannelDuplexHandler {

  /** How a TLS handshake offers HTTP/2, which gRPC needs: length and name (RFC 7301). */
  private static final byte[] ALPN_H2 = "\u0002h2".getBytes(StandardCharsets.ISO_8859_1);

  /** The writability flag of this handler. Netty's traffic shapers use 1 to 3. */
  private static final int WRITABILITY_INDEX = 4;

  private final FaultInjector faults;
  private final int from;
  private final RandomGenerator random;
  private final DelayLine outbound;
  private final DelayLine inbound;
  private @Nullable ChannelHandlerContext context;
  private int to = FaultInjector.UNKNOWN;
  private volatile boolean grpc;
  private boolean sawHandshake;
  private boolean droppedByFirewall;
  private boolean closedLocally;
  private boolean closedRemotely;

  Cable(FaultInjector faults, int from, RandomGenerator random) {
    this.faults = faults;
    this.from = from;
    this.random = random;
    this.outbound = new DelayLine(faults.tcp(), random, new Clock(), this::passes, new ToSocket());
    this.inbound = new DelayLine(faults.tcp(), random, new Clock(), this::passes, new ToNode());
  }

  boolean touches(int node) {
    return from == node || to == node;
  }

  boolean isGrpc() {
    return grpc;
  }

  boolean isSeparated() {
    return !faults.passes(from, to);
  }

  /** Delivers what waited during an outage, without waiting for the next retransmission. */
  void resume() {
    context()
        .executor()
        .execute(() -> {
          outbound.retryNow();
          inbound.retryNow();
        });
  }

  /** Ends the connection for both nodes at once, below gRPC, which would wait for open streams. */
  void cut() {
    var _ = context().close();
  }

  /** Ends the connection as the operating system of a crashed node would. */
  void kill(int node) {
    if (faults.isRealistic()) {
      context().executor().execute(node == from ? this::onLocalClose : this::onRemoteClose);
    } else {
      cut();
    }
  }

  @Override
  public void connect(
      ChannelHandlerContext ctx,
      SocketAddress remote,
      @Nullable SocketAddress local,
      ChannelPromise promise) {
    if (remote instanceof InetSocketAddress address) {
      to = faults.nodeAt(address.getPort());
    }
    Runnable connect =
        () -> {
          var _ = ctx.connect(remote, local, promise);
        };
    if (to == FaultInjector.UNKNOWN) {
      connect.run();
      ctx.pipeline().remove(this);
      return;
    }
    context = ctx;
    ctx.channel().config().setOption(ChannelOption.ALLOW_HALF_CLOSURE, true);
    faults.opened(this);
    var _ = ctx.channel().closeFuture().addListener(_ -> onSocketClosed());
    new CableHandshake(faults, from, to, random, ctx, promise).attempt(connect);
  }

  @Override
  public void channelActive(ChannelHandlerContext ctx) {
    outbound.ready();
    inbound.ready();
    ctx.fireChannelActive();
  }

  @Override
  public void write(ChannelHandlerContext ctx, Object message, ChannelPromise promise) {
    ByteBuf bytes = (ByteBuf) message;
    if (!sawHandshake && bytes.isReadable()) {
      inspectHandshake(bytes);
    }
    if (closedLocally) {
      bytes.release();
      promise.tryFailure(new ClosedChannelException());
    } else if (!ctx.channel().isOpen() || bypasses(outbound)) {
      var _ = ctx.write(bytes, promise);
    } else {
      // Like a socket, the line completes a write when it has buffered the bytes.
      outbound.send(bytes, faults.delayNanos());
      updateWritability();
      promise.trySuccess();
    }
  }

  /** The first write is the TLS ClientHello, which names the protocol in plain text. */
  private void inspectHandshake(ByteBuf hello) {
    sawHandshake = true;
    grpc = ByteBufUtil.indexOf(Unpooled.wrappedBuffer(ALPN_H2), hello) >= 0;
    droppedByFirewall = grpc && (faults.isGrpcBlocked(from) || faults.isGrpcBlocked(to));
  }

  @Override
  public void channelRead(ChannelHandlerContext ctx, Object message) {
    if (closedLocally || closedRemotely) {
      ((ByteBuf) message).release();
    } else if (bypasses(inbound)) {
      ctx.fireChannelRead(message);
    } else {
      inbound.send((ByteBuf) message, faults.delayNanos());
    }
  }

  @Override
  public void close(ChannelHandlerContext ctx, ChannelPromise promise) {
    if (!ctx.channel().isActive() || (!closedLocally && bypasses(outbound))) {
      var _ = ctx.close(promise);
    } else {
      onLocalClose();
      promise.trySuccess();
    }
  }

  @Override
  public void userEventTriggered(ChannelHandlerContext ctx, Object event) {
    if (event instanceof ChannelInputShutdownEvent) {
      onRemoteClose();
    } else if (!(event instanceof ChannelInputShutdownReadComplete)) {
      ctx.fireUserEventTriggered(event);
    }
  }

  @Override
  public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
    if (cause instanceof IOException && ctx.channel().isActive() && !bypasses(inbound)) {
      // A reset must not overtake the data before it.
      onRemoteClose();
    } else if (!closedLocally) {
      ctx.fireExceptionCaught(cause);
    }
  }

  @Override
  public void channelInactive(ChannelHandlerContext ctx) {
    if (!closedLocally) {
      ctx.fireChannelInactive();
    }
  }

  /** The dialling node sees the end now, and the other one after the data that is on its way. */
  private void onLocalClose() {
    if (closedLocally) {
      return;
    }
    if (closedRemotely || !context().channel().isActive()) {
      cut();
      return;
    }
    closedLocally = true;
    inbound.discard();
    context().executor().execute(context()::fireChannelInactive);
    outbound.end();
  }

  private void onRemoteClose() {
    if (closedRemotely) {
      return;
    }
    closedRemotely = true;
    outbound.discard();
    boolean noticedAtOnce = !faults.isRealistic() && isSeparated();
    if (closedLocally || noticedAtOnce || !context().channel().isActive()) {
      cut();
    } else {
      inbound.end();
    }
  }

  private void onSocketClosed() {
    faults.closed(this);
    outbound.discard();
    inbound.discard();
  }

  private boolean passes() {
    return !droppedByFirewall && !isSeparated();
  }

  private boolean bypasses(DelayLine line) {
    return line.isEmpty() && faults.tcp().isPerfect() && faults.delayNanos() == 0 && passes();
  }

  private void updateWritability() {
    ChannelOutboundBuffer buffer = context().channel().unsafe().outboundBuffer();
    if (buffer != null) {
      buffer.setUserDefinedWritability(WRITABILITY_INDEX, !outbound.isFull());
    }
  }

  private ChannelHandlerContext context() {
    return Objects.requireNonNull(context, "not dialled");
  }

  private final class ToSocket implements DelayLine.Exit {

    @Override
    public void bytes(ByteBuf bytes) {
      var _ = context().write(bytes);
    }

    @Override
    public void flush() {
      context().flush();
      updateWritability();
    }

    @Override
    public void end() {
      var _ = context().writeAndFlush(Unpooled.EMPTY_BUFFER).addListener(_ -> cut());
    }
  }

  private final class ToNode implements DelayLine.Exit {

    @Override
    public void bytes(ByteBuf bytes) {
      context().fireChannelRead(bytes);
    }

    @Override
    public void flush() {
      context().fireChannelReadComplete();
    }

    @Override
    public void end() {
      cut();
    }
  }

  private final class Clock implements DelayLine.Timer {

    @Override
    public long nanoTime() {
      return System.nanoTime();
    }

    @Override
    public void after(long nanos, Runnable task) {
      var _ = context().executor().schedule(task, nanos, TimeUnit.NANOSECONDS);
    }
  }
}
