package dev.sorcha.peer.net.peerport.carrier;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelPipeline;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.FullHttpRequest;
import io.netty.handler.codec.http.FullHttpResponse;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaderValues;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpMessage;
import io.netty.handler.codec.http.HttpObjectAggregator;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpServerCodec;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.QueryStringDecoder;
import io.netty.handler.codec.http.websocketx.WebSocket13FrameDecoder;
import io.netty.handler.codec.http.websocketx.WebSocket13FrameEncoder;
import io.netty.handler.codec.http.websocketx.WebSocketDecoderConfig;
import io.netty.handler.codec.http.websocketx.WebSocketHandshakeException;
import io.netty.handler.codec.http.websocketx.WebSocketServerHandshaker13;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Accepts a WebSocket on the peer port, from a web server that has ended the outer TLS. It stands
 * below the port's own TLS, which then runs inside the WebSocket under the usual handshake timeout.
 * A connection that begins with TLS passes unchanged. A health check gets 200, and any other HTTP
 * request gets an error status, in most cases with an explanation.
 */
final class WebSocketAcceptor extends ChannelInboundHandlerAdapter {

  /** The first letters of GET, HEAD and OPTIONS. TLS begins with the byte 22. */
  private static final String METHOD_INITIALS = "GHO";

  private static final Set<String> HEALTH_PATHS = Set.of("/", "/healthz");

  private static final String EXPECTED =
      """
      This is the peer port of a Sorcha Peer node, and the request was plain HTTP.
      The port expects https:// with a client certificate, or a WebSocket upgrade from a web server.
      The dashboard and the API for applications have another port.
      """;

  private static final String VERSION = "13";

  private static final int MAX_LINE_BYTES = 1 << 10;
  private static final int MAX_HEADER_BYTES = 8 << 10;

  private static final WebSocketDecoderConfig FRAMES =
      WebSocketDecoderConfig.newBuilder()
          .maxFramePayloadLength(WebSocketBytes.MAX_FRAME_BYTES)
          .build();

  private final Predicate<HttpHeaders> admits;

  /**
   * @param admits decides on a valid upgrade with these headers
   */
  WebSocketAcceptor(Predicate<HttpHeaders> admits) {
    this.admits = admits;
  }

  @Override
  public void channelRead(ChannelHandlerContext context, Object message) {
    if (!(message instanceof ByteBuf bytes)) {
      context.fireChannelRead(message);
      return;
    }
    if (isHttp(bytes)) {
      context
          .pipeline()
          .addAfter(context.name(), null, new UpgradeRequest())
          .addAfter(context.name(), null, new WithoutContent())
          .addAfter(
              context.name(),
              null,
              new HttpServerCodec(MAX_LINE_BYTES, MAX_HEADER_BYTES, MAX_HEADER_BYTES));
    }
    context.fireChannelRead(message);
    if (!context.isRemoved()) {
      context.pipeline().remove(this);
    }
  }

  /** A PROXY header has the same first letter as POST. */
  private static boolean isHttp(ByteBuf bytes) {
    String start =
        bytes.toString(bytes.readerIndex(), Math.min(bytes.readableBytes(), 2), ISO_8859_1);
    return start.equals("PO")
        || (!start.isEmpty() && METHOD_INITIALS.indexOf(start.charAt(0)) >= 0);
  }

  /** Gives a request with content the same explanation as other plain HTTP, instead of 413. */
  private static final class WithoutContent extends HttpObjectAggregator {

    WithoutContent() {
      super(0);
    }

    @Override
    protected @Nullable Object newContinueResponse(
        HttpMessage start, int maxContentLength, ChannelPipeline pipeline) {
      return null;
    }

    @Override
    protected void handleOversizedMessage(ChannelHandlerContext context, HttpMessage oversized) {
      var _ = context.writeAndFlush(Handshake.lastResponse(HttpResponseStatus.BAD_REQUEST));
      var _ = context.close();
    }
  }

  private final class UpgradeRequest extends SimpleChannelInboundHandler<FullHttpRequest> {

    @Override
    protected void channelRead0(ChannelHandlerContext context, FullHttpRequest request) {
      FullHttpResponse response = new Handshake().responseTo(request, admits);
      if (!response.status().equals(HttpResponseStatus.SWITCHING_PROTOCOLS)) {
        var _ = context.writeAndFlush(response);
        var _ = context.close();
        return;
      }
      var _ = context.writeAndFlush(response);
      ChannelPipeline pipeline = context.pipeline();
      pipeline
          .addAfter(context.name(), null, new WebSocketBytes())
          .addAfter(context.name(), null, new WebSocket13FrameDecoder(FRAMES))
          .addAfter(context.name(), null, new WebSocket13FrameEncoder(/* maskPayload= */ false));
      pipeline.remove(this);
      pipeline.remove(HttpObjectAggregator.class);
      pipeline.remove(HttpServerCodec.class);
    }
  }

  /** Netty's handshake would write its response through the TLS above, so this only builds it. */
  private static final class Handshake extends WebSocketServerHandshaker13 {

    Handshake() {
      super(/* webSocketURL= */ null, /* subprotocols= */ null, FRAMES);
    }

    FullHttpResponse responseTo(FullHttpRequest request, Predicate<HttpHeaders> admits) {
      if (request.decoderResult().isFailure()) {
        return lastResponse(HttpResponseStatus.BAD_REQUEST);
      }
      // Browsers send an origin. A web page must not reach the nodes of its reader's network.
      if (request.headers().contains(HttpHeaderNames.ORIGIN)) {
        return lastResponse(HttpResponseStatus.FORBIDDEN);
      }
      String version = request.headers().get(HttpHeaderNames.SEC_WEBSOCKET_VERSION);
      if (version == null) {
        return lastResponse(
            isHealthCheck(request) ? HttpResponseStatus.OK : HttpResponseStatus.BAD_REQUEST);
      }
      if (!version.equals(VERSION)) {
        FullHttpResponse response = lastResponse(HttpResponseStatus.UPGRADE_REQUIRED);
        response
            .headers()
            .set(HttpHeaderNames.UPGRADE, HttpHeaderValues.WEBSOCKET)
            .add(HttpHeaderNames.CONNECTION, HttpHeaderValues.UPGRADE)
            .set(HttpHeaderNames.SEC_WEBSOCKET_VERSION, VERSION);
        return response;
      }
      try {
        FullHttpResponse upgrade = newHandshakeResponse(request, /* headers= */ null);
        if (admits.test(request.headers())) {
          return upgrade;
        }
        upgrade.release();
        return lastResponse(HttpResponseStatus.TOO_MANY_REQUESTS);
      } catch (WebSocketHandshakeException notAnUpgrade) {
        return lastResponse(HttpResponseStatus.BAD_REQUEST);
      }
    }

    private static boolean isHealthCheck(FullHttpRequest request) {
      return !request.headers().contains(HttpHeaderNames.SEC_WEBSOCKET_KEY)
          && HEALTH_PATHS.contains(new QueryStringDecoder(request.uri()).rawPath());
    }

    private static FullHttpResponse lastResponse(HttpResponseStatus status) {
      FullHttpResponse response = new DefaultFullHttpResponse(HttpVersion.HTTP_1_1, status);
      if (status.equals(HttpResponseStatus.BAD_REQUEST)) {
        response.content().writeCharSequence(EXPECTED, ISO_8859_1);
        response.headers().set(HttpHeaderNames.CONTENT_TYPE, HttpHeaderValues.TEXT_PLAIN);
      }
      response
          .headers()
          .set(HttpHeaderNames.CONNECTION, HttpHeaderValues.CLOSE)
          .setInt(HttpHeaderNames.CONTENT_LENGTH, response.content().readableBytes());
      return response;
    }
  }
}
