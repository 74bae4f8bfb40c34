package dev.sorcha.peer.net.peerport.rest;

import com.google.protobuf.ByteString;
import dev.sorcha.peer.net.peerport.FailedAnswers;
import dev.sorcha.peer.net.peerport.codec.RestContent;
import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPromise;
import io.netty.handler.codec.http.DefaultHttpContent;
import io.netty.handler.codec.http.DefaultLastHttpContent;
import io.netty.handler.codec.http.HttpResponse;
import java.util.Iterator;

/** Writes an HTTP/1.1 response at the pace of its reader. */
final class RestWriter {

  private RestWriter() {}

  /** The future completes when the socket has taken the last byte. */
  static ChannelFuture write(
      ChannelHandlerContext context, HttpResponse response, RestContent content) {
    ChannelPromise done = context.newPromise();
    var _ = context.write(response);
    writeParts(context, content.parts().get().iterator(), done);
    return done;
  }

  /** Writes each part once the socket has taken the one before it. */
  private static void writeParts(
      ChannelHandlerContext context, Iterator<ByteString> parts, ChannelPromise done) {
    ByteString part = parts.hasNext() ? parts.next() : ByteString.EMPTY;
    ByteBuf bytes = context.alloc().buffer(part.size());
    part.asReadOnlyByteBufferList().forEach(bytes::writeBytes);
    if (!parts.hasNext()) {
      var _ = context.writeAndFlush(new DefaultLastHttpContent(bytes), done);
      return;
    }
    var _ =
        context
            .writeAndFlush(new DefaultHttpContent(bytes))
            .addListener(written -> {
              if (written.isSuccess()) {
                FailedAnswers.run(() -> writeParts(context, parts, done), () -> done.cancel(false));
              } else {
                var _ = done.setFailure(written.cause());
              }
            });
  }
}
