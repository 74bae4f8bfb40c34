package dev.sorcha.peer.net.peerport;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.ByteToMessageDecoder;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Looks at the first request of an HTTP/1.1 connection, and grants a {@link LinkUpgrade} if it asks
 * for one. It then removes itself, and the handlers behind it get every byte that it has not used.
 */
public final class UpgradeListener extends ByteToMessageDecoder {

  /** The request follows the TLS handshake at once, so this suffices on the slowest line. */
  private static final long TIMEOUT_SECONDS = 5;

  private final Consumer<ChannelHandlerContext> serveGrpc;
  private final Consumer<ChannelHandlerContext> serveRest;
  private @Nullable Future<?> timeout;

  /** One of the two is called, once, and puts its handlers behind the given place. */
  public UpgradeListener(
      Consumer<ChannelHandlerContext> serveGrpc, Consumer<ChannelHandlerContext> serveRest) {
    this.serveGrpc = serveGrpc;
    this.serveRest = serveRest;
  }

  @Override
  public void handlerAdded(ChannelHandlerContext context) {
    timeout =
        context
            .executor()
            .schedule(() -> handOver(context, serveRest), TIMEOUT_SECONDS, TimeUnit.SECONDS);
  }

  @Override
  protected void decode(ChannelHandlerContext context, ByteBuf in, List<Object> out) {
    Optional<HttpHead> head = HttpHead.peek(in);
    if (head.filter(LinkUpgrade::isRequest).isPresent()) {
      in.skipBytes(head.get().sizeBytes());
      var _ = context.writeAndFlush(LinkUpgrade.response());
      handOver(context, serveGrpc);
    } else if (head.isPresent() || !mayBecomeRequest(in)) {
      handOver(context, serveRest);
    }
  }

  private static boolean mayBecomeRequest(ByteBuf in) {
    String start = LinkUpgrade.REQUEST_LINE + "\r\n";
    int compared = Math.min(in.readableBytes(), start.length());
    return in.readableBytes() < HttpHead.MAX_BYTES
        && start.startsWith(in.toString(in.readerIndex(), compared, ISO_8859_1));
  }

  private void handOver(ChannelHandlerContext context, Consumer<ChannelHandlerContext> serve) {
    cancelTimeout();
    serve.accept(context);
    context.pipeline().remove(this);
  }

  @Override
  protected void handlerRemoved0(ChannelHandlerContext context) {
    cancelTimeout();
  }

  private void cancelTimeout() {
    if (timeout != null) {
      var _ = timeout.cancel(false);
    }
  }
}
