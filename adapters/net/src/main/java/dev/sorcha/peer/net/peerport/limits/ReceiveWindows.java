package dev.sorcha.peer.net.peerport.limits;

import dev.sorcha.peer.base.memory.ByteBudget;
import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelPipeline;
import io.netty.handler.codec.http2.Http2ConnectionHandler;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2FrameListenerDecorator;
import io.netty.handler.codec.http2.Http2LocalFlowController;
import io.netty.handler.codec.http2.Http2Settings;
import io.netty.handler.codec.http2.Http2Stream;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Widens the HTTP/2 window of a stream on a long, fast line. While much data arrives, this node
 * sends an empty SETTINGS frame. The bytes that arrive before its acknowledgement are what the line
 * holds, and the window becomes three times as large: Netty renews it only when half is used.
 *
 * <p>gRPC's own tuning is not used, because it pings after every message of an idle link, and lets
 * every peer enlarge its window. Here all connections share one limit.
 */
public final class ReceiveWindows {

  /** Enough for the credit and the chunks that the core allows one peer. */
  static final int MAX_BYTES = 4 << 20;

  /** What all streams together may add to their first windows: three at the maximum. A guess. */
  static final long MAX_ADDED_BYTES = 9 << 20;

  /** Data between two measurements, so that a quiet link has none. */
  static final int MEASURED_BYTES = 128 << 10;

  /** The first window is enough for 40 Mbit/s with this round trip. */
  private static final long MIN_ROUND_TRIP_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

  /** A stream that has not needed its window for this time gives the added bytes back. */
  static final long IDLE_SECONDS = 30;

  private final ByteBudget added = new ByteBudget(MAX_ADDED_BYTES);
  private final LongSupplier nanos;

  public ReceiveWindows(LongSupplier nanos) {
    this.nanos = nanos;
  }

  /** Watches a new connection, which may turn out not to use HTTP/2. */
  public void install(ChannelPipeline pipeline) {
    pipeline.addFirst(new Starter());
  }

  /** Begins the measurements when a connection first carries much data. */
  private final class Starter extends ChannelInboundHandlerAdapter {

    private long bytes;

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
      bytes += message instanceof ByteBuf read ? read.readableBytes() : 0;
      context.fireChannelRead(message);
      if (bytes >= MEASURED_BYTES && !context.isRemoved()) {
        context.pipeline().remove(this);
        Http2ConnectionHandler http2 = context.pipeline().get(Http2ConnectionHandler.class);
        if (http2 != null) {
          http2.decoder().frameListener(new Tuner(http2));
        }
      }
    }
  }

  /** Only the thread of the connection uses it. */
  private final class Tuner extends Http2FrameListenerDecorator {

    private final Http2ConnectionHandler http2;
    private final ByteBudget.Lease lease = added.lease();

    /** The ID of the only stream that is measured and widened. */
    private int measured;

    /** Bytes of that stream since the last measurement began. */
    private long bytes;

    private boolean isMeasuring;
    private long measuredAt;
    private long neededAt;

    Tuner(Http2ConnectionHandler http2) {
      super(http2.decoder().frameListener());
      this.http2 = http2;
      this.measuredAt = nanos.getAsLong() - MIN_ROUND_TRIP_NANOS;
    }

    @Override
    public int onDataRead(
        ChannelHandlerContext context, int stream, ByteBuf data, int padding, boolean isLast)
        throws Http2Exception {
      if (!isMeasuring && lease.bytes() == 0) {
        measured = stream;
      }
      bytes += stream == measured ? data.readableBytes() : 0;
      if (!isMeasuring
          && bytes >= MEASURED_BYTES
          && nanos.getAsLong() - measuredAt >= MIN_ROUND_TRIP_NANOS) {
        isMeasuring = true;
        bytes = 0;
        measuredAt = nanos.getAsLong();
        // The handler flushes when it has read everything.
        var _ = http2.encoder().writeSettings(context, new Http2Settings(), context.newPromise());
      }
      return super.onDataRead(context, stream, data, padding, isLast);
    }

    @Override
    public void onSettingsAckRead(ChannelHandlerContext context) throws Http2Exception {
      if (isMeasuring && nanos.getAsLong() - measuredAt >= MIN_ROUND_TRIP_NANOS) {
        widen(context, (int) Math.min(MAX_BYTES, 3 * bytes));
      }
      isMeasuring = false;
      super.onSettingsAckRead(context);
    }

    private void widen(ChannelHandlerContext context, int wanted) throws Http2Exception {
      Http2LocalFlowController flow = http2.decoder().flowController();
      if (wanted <= flow.initialWindowSize()) {
        return;
      }
      neededAt = nanos.getAsLong();
      boolean isFirst = lease.bytes() == 0;
      long more = wanted - flow.initialWindowSize() - lease.bytes();
      more = Math.min(more, added.limit() - added.held());
      if (more > 0 && lease.tryAcquire(more)) {
        if (isFirst) {
          checkLater(context);
        }
        change((int) more);
      }
    }

    /** The timer also frees the bytes of a connection that has closed. */
    private void checkLater(ChannelHandlerContext context) {
      var _ = context.executor().schedule(() -> check(context), IDLE_SECONDS, TimeUnit.SECONDS);
    }

    private void check(ChannelHandlerContext context) {
      if (nanos.getAsLong() - neededAt < TimeUnit.SECONDS.toNanos(IDLE_SECONDS)) {
        checkLater(context);
        return;
      }
      int returned = (int) lease.bytes();
      lease.close();
      try {
        // The peer may use what it was granted, but the window is renewed only to its first size.
        change(-returned);
        var _ = context.flush();
      } catch (Http2Exception broken) {
        http2.onError(context, false, broken);
      }
    }

    private void change(int delta) throws Http2Exception {
      Http2LocalFlowController flow = http2.decoder().flowController();
      flow.incrementWindowSize(http2.connection().connectionStream(), delta);
      Http2Stream stream = http2.connection().stream(measured);
      if (stream != null) {
        flow.incrementWindowSize(stream, delta);
      }
    }
  }
}
