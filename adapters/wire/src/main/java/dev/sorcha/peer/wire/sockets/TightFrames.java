package dev.sorcha.peer.wire.sockets;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.http2.Http2ConnectionHandler;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2FrameListener;
import io.netty.handler.codec.http2.Http2FrameListenerDecorator;

/**
 * Copies the content of each frame into an array of its size. An incomplete message keeps the
 * buffers of all its parts, and those that the socket filled are up to twice as large as the parts.
 *
 * <p>The complete message is in the heap, too. Parts outside of it would need the room of each
 * limit a second time.
 */
public final class TightFrames extends Http2FrameListenerDecorator {

  /** Memory that each part of an incomplete message takes in addition to its bytes. */
  public static final int PART_BYTES = 256;

  private TightFrames(Http2FrameListener listener) {
    super(listener);
  }

  /** Changes how a connection receives its frames. */
  public static void install(Http2ConnectionHandler connection) {
    connection.decoder().frameListener(new TightFrames(connection.decoder().frameListener()));
  }

  @Override
  public int onDataRead(
      ChannelHandlerContext context, int stream, ByteBuf data, int padding, boolean isLast)
      throws Http2Exception {
    ByteBuf tight = tight(data);
    try {
      return super.onDataRead(context, stream, tight, padding, isLast);
    } finally {
      tight.release();
    }
  }

  /** Returns a copy in the heap, whose size is that of the content. */
  public static ByteBuf tight(ByteBuf data) {
    return Unpooled.wrappedBuffer(ByteBufUtil.getBytes(data));
  }
}
