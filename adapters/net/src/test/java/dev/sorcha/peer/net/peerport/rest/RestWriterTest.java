package dev.sorcha.peer.net.peerport.rest;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.sorcha.peer.net.peerport.codec.RestContent;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPromise;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.http.DefaultHttpResponse;
import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpVersion;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Queue;
import org.junit.jupiter.api.Test;

final class RestWriterTest {

  private static final int SIZE = 10 << 20;

  private final SlowSocket socket = new SlowSocket();
  private final ChannelFuture done =
      RestWriter.write(
          new EmbeddedChannel(socket, new ChannelInboundHandlerAdapter()).pipeline().lastContext(),
          new DefaultHttpResponse(HttpVersion.HTTP_1_1, HttpResponseStatus.OK),
          RestContent.of(ByteString.copyFrom(new byte[SIZE])));

  @Test
  void aSlowReaderHasOnePartWaitingAndGetsEveryByte() {
    assertThat(socket.bytes).isBetween(1, 64 << 10);
    while (!done.isDone()) {
      assertThat(socket.waiting).hasSize(1);
      var _ = socket.waiting.remove().setSuccess();
    }
    assertThat(done.isSuccess()).isTrue();
    assertThat(socket.bytes).isEqualTo(SIZE);
  }

  @Test
  void aBrokenConnectionFailsTheResponse() {
    IOException broken = new IOException("broken pipe");
    var _ = socket.waiting.remove().setFailure(broken);
    assertThat(done.cause()).isSameAs(broken);
    assertThat(socket.waiting).isEmpty();
  }

  /** Leaves it to the test to complete each write. */
  private static final class SlowSocket extends ChannelOutboundHandlerAdapter {
    private final Queue<ChannelPromise> waiting = new ArrayDeque<>();
    private int bytes;

    @Override
    public void write(ChannelHandlerContext context, Object message, ChannelPromise promise) {
      if (message instanceof HttpContent part) {
        bytes += part.content().readableBytes();
        part.release();
        waiting.add(promise);
      }
    }
  }
}
