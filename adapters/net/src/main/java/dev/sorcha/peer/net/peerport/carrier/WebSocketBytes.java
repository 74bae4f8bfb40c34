package dev.sorcha.peer.net.peerport.carrier;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPromise;
import io.netty.handler.codec.http.websocketx.BinaryWebSocketFrame;
import io.netty.handler.codec.http.websocketx.ContinuationWebSocketFrame;
import io.netty.handler.codec.http.websocketx.PingWebSocketFrame;
import io.netty.handler.codec.http.websocketx.PongWebSocketFrame;
import io.netty.handler.codec.http.websocketx.WebSocketFrame;
import io.netty.util.ReferenceCountUtil;

/**
 * Turns an open WebSocket into a stream of bytes, at either end. The boundaries of its binary
 * frames mean nothing. A text or close frame ends the connection.
 */
final class WebSocketBytes extends ChannelDuplexHandler {

  /** The largest frame that is accepted. A proxy may join several of those that were sent. */
  static final int MAX_FRAME_BYTES = 128 << 10;

  /** One TLS record. A frame is delivered only as a whole, so a thin line needs small ones. */
  private static final int SENT_FRAME_BYTES = (16 << 10) + 256;

  @Override
  public void channelRead(ChannelHandlerContext context, Object message) {
    switch (message) {
      case BinaryWebSocketFrame _, ContinuationWebSocketFrame _ ->
          context.fireChannelRead(((WebSocketFrame) message).content());
      case PingWebSocketFrame ping when context.channel().isWritable() -> {
        var _ = context.writeAndFlush(new PongWebSocketFrame(ping.content()));
      }
      // An end that does not read gets no further pongs, which would pile up here.
      case PingWebSocketFrame _, PongWebSocketFrame _ -> ReferenceCountUtil.release(message);
      default -> {
        ReferenceCountUtil.release(message);
        var _ = context.close();
      }
    }
  }

  @Override
  public void write(ChannelHandlerContext context, Object message, ChannelPromise promise) {
    if (!(message instanceof ByteBuf bytes) || !bytes.isReadable()) {
      var _ = context.write(message, promise);
      return;
    }
    while (bytes.readableBytes() > SENT_FRAME_BYTES) {
      // If this write fails, so does the last one, which has the promise.
      var _ = context.write(new BinaryWebSocketFrame(bytes.readRetainedSlice(SENT_FRAME_BYTES)));
    }
    var _ = context.write(new BinaryWebSocketFrame(bytes), promise);
  }
}
