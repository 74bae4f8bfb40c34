package dev.sorcha.peer.net.peerport.limits;

import dev.sorcha.peer.base.memory.ByteBudget;
import dev.sorcha.peer.wire.sockets.TightFrames;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.util.ReferenceCountUtil;
import org.jspecify.annotations.Nullable;

/**
 * Bounds the memory for the requests of all HTTP/1.1 connections. A request that would exceed the
 * budget is answered with 503, and its connection closed. The requests also count against {@link
 * PeerMemory}.
 */
public final class RequestBytes extends ChannelInboundHandlerAdapter {

  private final ByteBudget.Lease lease;
  private final PeerMemory memory;
  private PeerMemory.@Nullable Holder holder;
  private boolean refused;

  /**
   * @param budget shared by all connections of a listener
   */
  public RequestBytes(ByteBudget budget, PeerMemory memory) {
    this.lease = budget.lease();
    this.memory = memory;
  }

  @Override
  public void handlerAdded(ChannelHandlerContext context) {
    holder =
        memory.holder(
            lease::bytes,
            () -> {
              var _ = context.close();
            });
  }

  @Override
  public void channelRead(ChannelHandlerContext context, Object message) {
    if (refused) {
      ReferenceCountUtil.release(message);
    } else if (message instanceof HttpContent part
        && !lease.tryAcquire(part.content().readableBytes() + TightFrames.PART_BYTES)) {
      refused = true;
      ReferenceCountUtil.release(message);
      refuse(context);
    } else if (message instanceof HttpContent part && part.content().isReadable()) {
      // Until the request is complete it would keep the larger buffers of the socket.
      context.fireChannelRead(part.replace(TightFrames.tight(part.content())));
      part.release();
    } else {
      context.fireChannelRead(message);
    }
    count();
  }

  private void count() {
    if (holder != null) {
      holder.update();
    }
  }

  private static void refuse(ChannelHandlerContext context) {
    DefaultFullHttpResponse busy =
        new DefaultFullHttpResponse(
            HttpVersion.HTTP_1_1, HttpResponseStatus.SERVICE_UNAVAILABLE, Unpooled.EMPTY_BUFFER);
    busy.headers().set(HttpHeaderNames.CONTENT_LENGTH, 0).set(HttpHeaderNames.RETRY_AFTER, 1);
    var _ = context.writeAndFlush(busy).addListener(ChannelFutureListener.CLOSE);
  }

  /** Returns the bytes of an answered request to the budget. */
  public void release() {
    lease.close();
    count();
  }

  @Override
  public void channelInactive(ChannelHandlerContext context) {
    release();
    context.fireChannelInactive();
  }
}
