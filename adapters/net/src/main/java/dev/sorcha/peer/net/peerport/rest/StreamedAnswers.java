package dev.sorcha.peer.net.peerport.rest;

import dev.sorcha.peer.net.peerport.codec.MalformedMessageException;
import io.netty.buffer.ByteBufUtil;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpObject;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.LastHttpContent;
import io.netty.util.ReferenceCountUtil;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/**
 * Gives the content of an answer to the {@link RestExchange.Reader} of its request while it
 * arrives, and stops reading while the core is behind. Other answers pass on to the handler that
 * collects them.
 */
final class StreamedAnswers extends ChannelInboundHandlerAdapter {

  /** The unhandled deliveries, of about one chunk each, at which reading pauses. */
  private static final int MAX_UNHANDLED = 4;

  private final RestConnection connection;
  private @Nullable RestExchange exchange;
  private boolean isKeptAlive;
  private int unhandled;

  StreamedAnswers(RestConnection connection) {
    this.connection = connection;
  }

  @Override
  public void channelRead(ChannelHandlerContext context, Object message) {
    if (message instanceof HttpResponse head) {
      exchange = connection.streamedExchange(head).orElse(null);
    }
    RestExchange current = exchange;
    if (current == null || !(message instanceof HttpObject part)) {
      context.fireChannelRead(message);
      return;
    }
    try {
      if (!current.isOver()) {
        read(context.channel(), current, part);
      }
    } catch (MalformedMessageException bad) {
      current.fail(bad);
      connection.close(bad);
    } finally {
      ReferenceCountUtil.release(message);
    }
  }

  private void read(Channel channel, RestExchange current, HttpObject part)
      throws MalformedMessageException {
    RestExchange.Reader reader = current.reader.orElseThrow();
    if (part.decoderResult().isFailure()) {
      throw new MalformedMessageException("malformed HTTP answer");
    }
    if (part instanceof HttpResponse head) {
      // The pool must not repeat a request whose answer has begun.
      current.sentBefore = true;
      isKeptAlive = HttpUtil.isKeepAlive(head);
      String type = head.headers().get(HttpHeaderNames.CONTENT_TYPE, "");
      if (!reader.onBegun(type, HttpUtil.getContentLength(head, -1L))) {
        current.end();
        connection.close(new IOException("the content is not wanted"));
      }
    } else if (part instanceof HttpContent content) {
      Runnable handled = () -> channel.eventLoop().execute(() -> count(channel, -1));
      if (reader.onContent(ByteBufUtil.getBytes(content.content()), handled)) {
        current.hasAdvanced = true;
        count(channel, 1);
      }
      if (content instanceof LastHttpContent) {
        reader.onEnded();
        current.end();
        exchange = null;
        connection.onAnswerEnded(isKeptAlive);
      }
    }
  }

  private void count(Channel channel, int change) {
    unhandled += change;
    channel.config().setAutoRead(unhandled < MAX_UNHANDLED);
  }
}
