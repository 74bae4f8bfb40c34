package dev.sorcha.peer.net.peerport.carrier;

import dev.sorcha.peer.core.model.PeerAddress;
import dev.sorcha.peer.net.peerport.proxy.WebProxy;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.EventLoop;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.handler.codec.http.DefaultHttpHeaders;
import io.netty.handler.codec.http.FullHttpResponse;
import io.netty.handler.codec.http.HttpClientCodec;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpObjectAggregator;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.websocketx.WebSocketClientHandshaker;
import io.netty.handler.codec.http.websocketx.WebSocketClientHandshakerFactory;
import io.netty.handler.codec.http.websocketx.WebSocketVersion;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.util.InsecureTrustManagerFactory;
import io.netty.util.concurrent.Future;
import io.netty.util.concurrent.Promise;
import java.lang.annotation.Target;
import java.net.ConnectException;
import java.net.URI;
import java.util.List;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;

/**
 * A WebSocket to a {@code wss://} address, over a connection of another carrier.
 *
 * <p>The certificate of the outer TLS is not verified. It belongs to a web server or to a proxy
 * that inspects TLS, and neither is trusted: the mutual TLS inside proves the peer's key, and the
 * request holds no secret.
 */
final class WebSocketCarrier implements Carrier {

  /** The limit for the error page of a web server. */
  private static final int MAX_RESPONSE_BYTES = 64 << 10;

  private final Carrier below;

  /** Made at the first use; guarded by this. */
  private @Nullable SslContext outerTls;

  WebSocketCarrier(Carrier below) {
    this.below = below;
  }

  @Override
  public String name() {
    return below instanceof DirectCarrier ? "websocket" : "websocket+" + below.name();
  }

  @Override
  public boolean reaches(Target target) {
    return target.address().isWebSocket() && below.reaches(webServer(target));
  }

  private static Target webServer(Target target) {
    PeerAddress url = target.address();
    return new Target(new PeerAddress(url.host(), url.port()), target.peer());
  }

  @Override
  public int roundTrips() {
    // Two for TLS 1.2, and one for the upgrade.
    return below.roundTrips() + 3;
  }

  @Override
  public Future<List<Route>> routes(Target target, EventLoop loop) {
    return Promises.mapEach(
        below.routes(webServer(target), loop),
        loop,
        route -> new Route(this, target.address(), route.hops()));
  }

  @Override
  public void open(Route route, EventLoop loop, Promise<Channel> opened) {
    Promise<Channel> connected = loop.newPromise();
    var _ = opened.addListener(_ -> connected.cancel(false));
    Promises.then(connected, opened, channel -> upgrade(channel, route.address(), opened));
    below.open(route, loop, connected);
  }

  private void upgrade(Channel channel, PeerAddress url, Promise<Channel> opened) {
    Promises.closeUnlessDelivered(channel, opened);
    WebSocketClientHandshaker handshaker =
        WebSocketClientHandshakerFactory.newHandshaker(
            URI.create(url.toString()),
            WebSocketVersion.V13,
            /* subprotocol= */ null,
            /* allowExtensions= */ false,
            new DefaultHttpHeaders()
                .set(HttpHeaderNames.HOST, url.authority())
                .set(HttpHeaderNames.USER_AGENT, WebProxy.USER_AGENT),
            WebSocketBytes.MAX_FRAME_BYTES,
            /* performMasking= */ true,
            /* allowMaskMismatch= */ false,
            /* forceCloseTimeoutMillis= */ -1,
            /* absoluteUpgradeUrl= */ false,
            /* generateOriginHeader= */ false);
    try {
      channel
          .pipeline()
          .addLast(ServerName.sending(url.host(), outerTls()).newHandler(channel.alloc()))
          .addLast(new HttpClientCodec())
          .addLast(new HttpObjectAggregator(MAX_RESPONSE_BYTES))
          .addLast(new UpgradeResponse(handshaker, opened))
          .addLast(new SetupErrors(opened));
      Promises.then(handshaker.handshake(channel), opened, _ -> {});
    } catch (SSLException unusable) {
      opened.tryFailure(unusable);
    }
  }

  private synchronized SslContext outerTls() throws SSLException {
    if (outerTls == null) {
      outerTls =
          SslContextBuilder.forClient()
              .trustManager(InsecureTrustManagerFactory.INSTANCE)
              .endpointIdentificationAlgorithm(null)
              .build();
    }
    return outerTls;
  }

  private static final class UpgradeResponse extends SimpleChannelInboundHandler<FullHttpResponse> {

    private final WebSocketClientHandshaker handshaker;
    private final Promise<Channel> opened;

    UpgradeResponse(WebSocketClientHandshaker handshaker, Promise<Channel> opened) {
      this.handshaker = handshaker;
      this.opened = opened;
    }

    @Override
    protected void channelRead0(ChannelHandlerContext context, FullHttpResponse response) {
      if (!response.status().equals(HttpResponseStatus.SWITCHING_PROTOCOLS)) {
        opened.tryFailure(
            new ConnectException(
                "the web server responded with HTTP "
                    + response.status().code()
                    + " (expected: 101): it must pass WebSocket upgrades at this path on to the"
                    + " peer port of a running node"));
        return;
      }
      handshaker.finishHandshake(context.channel(), response);
      context.pipeline().replace(this, null, new WebSocketBytes());
      // Netty removes the HTTP codec in a task that it has just queued.
      context.executor().execute(() -> opened.trySuccess(context.channel()));
    }
  }
}
