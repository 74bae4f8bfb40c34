package dev.sorcha.peer.net.peerport.limits;

import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Closes a connection whose request is not complete in time, however steadily its bytes arrive
 * (threat U2). The time begins with the first byte; before it the connection is idle.
 */
public final class RequestClock extends ChannelInboundHandlerAdapter {

  private final int seconds;
  private @Nullable Future<?> deadline;

  public RequestClock(int seconds) {
    this.seconds = seconds;
  }

  @Override
  public void channelRead(ChannelHandlerContext context, Object bytes) {
    if (deadline == null) {
      deadline = context.executor().schedule(() -> end(context), seconds, TimeUnit.SECONDS);
    }
    context.fireChannelRead(bytes);
  }

  private static void end(ChannelHandlerContext context) {
    // No answer has begun, so none needs to finish.
    var _ = context.close();
  }

  /** Stops the clock, because the request is complete. */
  public void stop() {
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
