package dev.sorcha.peer.net.peerport;

import dev.sorcha.peer.core.model.PeerAddress;
import dev.sorcha.peer.net.peerport.codec.ErrorText;
import io.grpc.ChannelLogger;
import io.grpc.Status;
import io.grpc.netty.GrpcHttp2ConnectionHandler;
import io.grpc.netty.InternalProtocolNegotiator;
import io.grpc.netty.InternalProtocolNegotiators;
import io.grpc.netty.ProtocolNegotiationEvent;
import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.ByteToMessageDecoder;
import io.netty.handler.ssl.SslContext;
import io.netty.util.AsciiString;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Opens a gRPC connection by a {@link LinkUpgrade}: TLS for HTTP/1.1, the request, and HTTP/2 after
 * status 101. Any other response fails the connection as {@code UNIMPLEMENTED}.
 *
 * <p>Like {@code PortNegotiator}, it uses internal types of gRPC (design/adr/0019), so tests pin
 * the behaviour that it relies on.
 */
final class UpgradeDial implements InternalProtocolNegotiator.ProtocolNegotiator {

  private final SslContext tls;
  private final PeerAddress address;
  private final String network;

  /**
   * @param tls a context that offers only {@code http/1.1}
   */
  UpgradeDial(SslContext tls, PeerAddress address, String network) {
    this.tls = tls;
    this.address = address;
    this.network = network;
  }

  @Override
  public AsciiString scheme() {
    return AsciiString.of("https");
  }

  @Override
  public ChannelHandler newHandler(GrpcHttp2ConnectionHandler grpc) {
    ChannelLogger logger = grpc.getNegotiationLogger();
    ChannelHandler exchange =
        new Exchange(InternalProtocolNegotiators.grpcNegotiationHandler(grpc));
    return InternalProtocolNegotiators.waitUntilActiveHandler(
        InternalProtocolNegotiators.clientTlsHandler(exchange, tls, grpc.getAuthority(), logger),
        logger);
  }

  @Override
  public void close() {
    // The TLS context is shared, and there is nothing else to release.
  }

  /** Holds back gRPC's event for a secured connection until the peer has agreed. */
  private final class Exchange extends ByteToMessageDecoder {

    private final ChannelHandler http2;
    private @Nullable ProtocolNegotiationEvent secured;

    Exchange(ChannelHandler http2) {
      this.http2 = http2;
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext context, Object event) throws Exception {
      if (event instanceof ProtocolNegotiationEvent negotiation) {
        secured = negotiation;
        var _ = context.writeAndFlush(LinkUpgrade.request(address, network));
      } else {
        super.userEventTriggered(context, event);
      }
    }

    @Override
    protected void decode(ChannelHandlerContext context, ByteBuf in, List<Object> out) {
      Optional<HttpHead> head = HttpHead.peek(in);
      if (head.filter(LinkUpgrade::isResponse).isPresent()) {
        in.skipBytes(head.get().sizeBytes());
        context.pipeline().addAfter(context.name(), null, http2);
        context.fireUserEventTriggered(Objects.requireNonNull(secured, "no TLS yet"));
        context.pipeline().remove(this);
      } else if (head.isPresent() || in.readableBytes() >= HttpHead.MAX_BYTES) {
        in.skipBytes(in.readableBytes());
        String response = head.map(HttpHead::firstLine).orElse("too many headers");
        context.fireExceptionCaught(
            Status.UNIMPLEMENTED
                .withDescription("no upgrade: " + ErrorText.oneLine(response))
                .asRuntimeException());
      }
    }
  }
}
