package dev.sorcha.peer.net.peerport.limits;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPromise;
import io.netty.handler.codec.http2.Http2Error;
import io.netty.util.ReferenceCountUtil;
import io.netty.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Closes HTTP/2 connections that cost work without use (threats U3 to U6). It reads frame headers
 * between TLS and gRPC, and limits:
 *
 * <ul>
 *   <li>the rate of frames without content;
 *   <li>the parts of a header list;
 *   <li>the time until a frame or header list is complete.
 * </ul>
 *
 * <p>gRPC and Netty limit pings, resets and more themselves. They then send a GOAWAY with
 * ENHANCE_YOUR_CALM, after which this class closes the connection at once.
 *
 * <p>Each frame with content permits another one without: some peers measure the bandwidth with a
 * ping per burst of data.
 */
public final class FrameMeter extends ChannelDuplexHandler {

  private static final int END_HEADERS = 4;
  private static final int END_STREAM = 1;

  /** Most parts of one header list: 8 KiB of headers fit into one. */
  private static final int MAX_CONTINUATIONS = 16;

  private final PortLimits limits;
  private final LongSupplier nanos;
  private final Runnable abused;
  private final FrameScanner in = new FrameScanner(FrameScanner.CLIENT_PREFACE, this::came);
  private final FrameScanner out = new FrameScanner(0, FrameMeter::mayLeave);
  private int continuations;
  private boolean headersOpen;
  private double tokens;
  private long filledAt;
  private boolean over;
  private @Nullable Future<?> deadline;

  /**
   * @param abused called when a connection is closed for abuse
   */
  public FrameMeter(PortLimits limits, LongSupplier nanos, Runnable abused) {
    this.limits = limits;
    this.nanos = nanos;
    this.abused = abused;
    this.tokens = limits.controlBurst();
    this.filledAt = nanos.getAsLong();
  }

  @Override
  public void channelRead(ChannelHandlerContext context, Object message) {
    if (over) {
      ReferenceCountUtil.release(message);
      return;
    }
    if (message instanceof ByteBuf bytes && !in.look(bytes)) {
      ReferenceCountUtil.release(message);
      end(context);
      return;
    }
    clock(context);
    context.fireChannelRead(message);
  }

  @Override
  public void write(ChannelHandlerContext context, Object message, ChannelPromise promise) {
    boolean ends = !over && message instanceof ByteBuf bytes && !out.look(bytes);
    if (ends) {
      refuse(context);
    }
    var _ = context.write(message, promise);
    if (ends) {
      // gRPC flushes the GOAWAY in the same task, so the peer learns the reason before the close.
      context.executor().execute(() -> close(context));
    }
  }

  private void end(ChannelHandlerContext context) {
    refuse(context);
    close(context);
  }

  private static void close(ChannelHandlerContext context) {
    var _ = context.close();
  }

  /** Stops reading, so that further data is not even discarded. */
  private void refuse(ChannelHandlerContext context) {
    over = true;
    abused.run();
    stop();
    context.channel().config().setAutoRead(false);
  }

  private static boolean mayLeave(int type, int flags, int length, int reason) {
    return type != FrameScanner.GOAWAY || reason != Http2Error.ENHANCE_YOUR_CALM.code();
  }

  private boolean came(int type, int flags, int length, int reason) {
    if (!headersOpen) {
      // The previous frame is complete. On a slow line no read may ever end with a frame.
      stop();
    }
    return switch (type) {
      case FrameScanner.HEADERS -> {
        continuations = 0;
        headersOpen = (flags & END_HEADERS) == 0;
        give();
        yield true;
      }
      case FrameScanner.CONTINUATION -> {
        headersOpen = (flags & END_HEADERS) == 0;
        continuations++;
        yield continuations <= MAX_CONTINUATIONS;
      }
      case FrameScanner.DATA -> {
        if (length > 0 || (flags & END_STREAM) != 0) {
          give();
          yield true;
        }
        yield take();
      }
      // Unlimited: peers send one per data frame of this node, and incoming frames do not show how
      // many that is.
      case FrameScanner.WINDOW_UPDATE -> true;
      default -> take();
    };
  }

  private void give() {
    tokens = Math.min(limits.controlBurst(), tokens + 1);
  }

  private boolean take() {
    long now = nanos.getAsLong();
    tokens =
        Math.min(
            limits.controlBurst(), tokens + (now - filledAt) / 1e9 * limits.controlPerSecond());
    filledAt = now;
    tokens--;
    return tokens >= 0;
  }

  /**
   * Limits the time until a started frame or header list is complete, however steadily its bytes
   * arrive.
   */
  private void clock(ChannelHandlerContext context) {
    if (!in.isInside() && !headersOpen) {
      stop();
    } else if (deadline == null) {
      deadline =
          context
              .executor()
              .schedule(() -> end(context), limits.requestSeconds(), TimeUnit.SECONDS);
    }
  }

  private void stop() {
    if (deadline != null) {
      var _ = deadline.cancel(false);
      deadline = null;
    }
  }

  @Override
  public void channelInactive(ChannelHandlerContext context) {
    stop();
    context.fireChannelInactive();
  }
}
