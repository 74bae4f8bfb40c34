package dev.sorcha.peer.net.peerport.rest;

import dev.sorcha.peer.base.facts.Admission.Refused;
import dev.sorcha.peer.base.facts.ExcludedException;
import dev.sorcha.peer.core.boundary.Exclusion;
import dev.sorcha.peer.core.model.PeerAddress;
import dev.sorcha.peer.net.peerport.NameHeader;
import dev.sorcha.peer.net.peerport.NetworkHeader;
import dev.sorcha.peer.net.peerport.Postponed;
import dev.sorcha.peer.net.peerport.RestRefusalException;
import dev.sorcha.peer.net.peerport.Traffic;
import dev.sorcha.peer.net.peerport.TrafficMeters;
import dev.sorcha.peer.net.peerport.Wire;
import dev.sorcha.peer.net.peerport.carrier.Connector;
import dev.sorcha.peer.net.peerport.carrier.ServerName;
import dev.sorcha.peer.net.peerport.codec.Gzip;
import dev.sorcha.peer.net.peerport.codec.MalformedMessageException;
import dev.sorcha.peer.net.peerport.limits.PortLimits;
import dev.sorcha.peer.net.tls.PeerTls;
import dev.sorcha.peer.wire.sockets.Buffers;
import io.netty.bootstrap.Bootstrap;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFactory;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoop;
import io.netty.handler.codec.http.DefaultFullHttpRequest;
import io.netty.handler.codec.http.FullHttpRequest;
import io.netty.handler.codec.http.FullHttpResponse;
import io.netty.handler.codec.http.HttpClientCodec;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpObjectAggregator;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.ssl.SslHandshakeCompletionEvent;
import io.netty.handler.timeout.IdleStateEvent;
import io.netty.handler.timeout.IdleStateHandler;
import io.netty.resolver.NoopAddressResolverGroup;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * One HTTP/1.1 connection that this node opened, possibly through a proxy. It carries one request
 * at a time. Everything runs on one event loop.
 */
final class RestConnection extends ChannelInboundHandlerAdapter {

  /** Shorter than the peer's limit, so that usually this end closes an idle connection. */
  private static final int IDLE_SECONDS = 30;

  /** Receives the events of a connection. */
  interface Owner {

    /** The connection can take a request. */
    void onIdle(RestConnection connection);

    /**
     * The connection has ended.
     *
     * @param secured whether the TLS handshake had succeeded
     * @param pending the unanswered request, if any
     */
    void onClosed(
        RestConnection connection, boolean secured, Optional<RestExchange> pending, Throwable why);
  }

  private final Connector.Dial carriers;
  private Owner owner;
  private final PeerTls.Dial tls;
  private final PortLimits limits;
  private @Nullable Channel channel;
  private @Nullable RestExchange pending;
  private final Traffic traffic;
  private final boolean compress;
  private final String network;

  /** Whether an answer said that the peer accepts gzip (RFC 9110, 12.5.3). */
  private boolean takesGzip;

  private boolean secured;
  private boolean answeredOnce;
  private boolean over;
  private Throwable why = new IOException("closed by the peer");

  private RestConnection(
      Connector.Dial carriers,
      Owner owner,
      PeerTls.Dial tls,
      PortLimits limits,
      Traffic traffic,
      boolean compress,
      String network) {
    this.network = network;
    this.carriers = carriers;
    this.traffic = traffic;
    this.compress = compress;
    this.owner = owner;
    this.tls = tls;
    this.limits = limits;
  }

  /** Connects; the owner receives the outcome. */
  static RestConnection open(
      Connector.Dial carriers,
      PeerTls.Dial tls,
      PortLimits limits,
      Traffic traffic,
      boolean compress,
      String network,
      Wire wire,
      EventLoop loop,
      Owner owner) {
    PeerAddress address = carriers.address();
    RestConnection connection =
        new RestConnection(carriers, owner, tls, limits, traffic, compress, network);
    Bootstrap bootstrap =
        new Bootstrap()
            .group(loop)
            .channelFactory((ChannelFactory<Channel>) carriers::newChannel)
            .option(ChannelOption.ALLOCATOR, Buffers.SHARED)
            .option(ChannelOption.CONNECT_TIMEOUT_MILLIS, limits.connectMillis())
            .handler(
                new ChannelInitializer<>() {
                  @Override
                  protected void initChannel(Channel channel) {
                    wire.dialled(channel.pipeline());
                    SslHandler ssl =
                        ServerName.sending(address.host(), tls.context())
                            .newHandler(channel.alloc());
                    ssl.setHandshakeTimeoutMillis(carriers.timeoutMillis());
                    channel
                        .pipeline()
                        .addLast(ssl)
                        .addLast(TrafficMeters.ofRest(traffic))
                        .addLast(new IdleStateHandler(0, 0, IDLE_SECONDS))
                        .addLast(
                            new HttpClientCodec(
                                PortLimits.REQUEST_LINE_BYTES, limits.headerBytes(), 16 << 10))
                        .addLast(new StreamedAnswers(connection))
                        .addLast(new HttpObjectAggregator(limits.contentBytes()))
                        .addLast(connection);
                  }
                });
    bootstrap.resolver(NoopAddressResolverGroup.INSTANCE);
    ChannelFuture connecting = bootstrap.connect(Connector.socketAddress(address));
    connection.channel = connecting.channel();
    var _ =
        connecting.addListener(done -> {
          if (!done.isSuccess()) {
            connection.end(done.cause());
          }
        });
    return connection;
  }

  boolean isIdle() {
    return secured && !over && pending == null;
  }

  boolean isConnecting() {
    return !secured && !over;
  }

  /** Closes the connection if it waits for this answer. */
  void closeIfHolds(RestExchange exchange) {
    if (pending == exchange) {
      end(new IOException("no answer in time"));
    }
  }

  /**
   * Whether the connection was reused: the peer may have closed it as idle before it read the next
   * request.
   */
  boolean answeredOnce() {
    return answeredOnce;
  }

  /** Changes the owner, which receives all later events. */
  void handOver(Owner next) {
    owner = next;
  }

  Connector.Dial carriers() {
    return carriers;
  }

  PeerTls.Dial tls() {
    return tls;
  }

  void send(RestExchange exchange) {
    pending = exchange;
    RestExchange.Message message = exchange.message;
    byte[] content = message.content().toByteArray();
    byte[] smaller =
        compress && takesGzip && Gzip.isWorthTrying(content.length)
            ? Gzip.compressed(content)
            : content;
    boolean compressed = Gzip.saves(content.length, smaller.length);
    if (compressed) {
      TrafficMeters.countCompression(traffic, content.length, smaller.length);
      content = smaller;
    }
    FullHttpRequest request =
        new DefaultFullHttpRequest(
            HttpVersion.HTTP_1_1,
            HttpMethod.valueOf(message.method()),
            message.uri(),
            Unpooled.wrappedBuffer(content));
    request.headers().set(HttpHeaderNames.HOST, carriers.address().authority());
    if (!network.isEmpty()) {
      request.headers().set(NetworkHeader.NAME, network);
    }
    request.headers().set(NameHeader.NAME, NameHeader.encode(tls.trust().ownName()));
    request.headers().set(HttpHeaderNames.ACCEPT, message.accept());
    request.headers().set(HttpHeaderNames.ACCEPT_ENCODING, "gzip");
    if (compressed) {
      request.headers().set(HttpHeaderNames.CONTENT_ENCODING, "gzip");
    }
    message.headers().forEach((name, value) -> request.headers().set(name, value));
    if (!message.contentType().isEmpty()) {
      request.headers().set(HttpHeaderNames.CONTENT_TYPE, message.contentType());
      HttpUtil.setContentLength(request, content.length);
    }
    var _ = requireChannel().writeAndFlush(request);
  }

  private Channel requireChannel() {
    return Objects.requireNonNull(channel, "not connecting");
  }

  void close(Throwable reason) {
    end(reason);
  }

  @Override
  public void userEventTriggered(ChannelHandlerContext context, Object event) {
    if (event instanceof SslHandshakeCompletionEvent handshake) {
      if (handshake.isSuccess()) {
        secured = true;
        owner.onIdle(this);
      } else {
        end(handshake.cause());
      }
    } else if (event instanceof IdleStateEvent && pending == null) {
      end(new IOException("idle"));
    }
  }

  @Override
  public void channelRead(ChannelHandlerContext context, Object message) {
    if (!(message instanceof FullHttpResponse response)) {
      context.fireChannelRead(message);
      return;
    }
    try {
      onResponse(response);
    } finally {
      response.release();
    }
  }

  private void onResponse(FullHttpResponse response) {
    RestExchange exchange = pending;
    if (exchange == null || response.decoderResult().isFailure()) {
      end(new IOException("unexpected or malformed HTTP answer"));
      return;
    }
    pending = null;
    Optional<Throwable> refusal = refusal(response, response.content());
    if (refusal.isPresent()) {
      exchange.fail(refusal.get());
      end(refusal.get());
      return;
    }
    if (!answeredOnce) {
      tls.trust().onClaimedName(NameHeader.decode(response.headers().get(NameHeader.NAME, "")));
    }
    answeredOnce = true;
    Optional<Duration> pause =
        Postponed.in(
            response.status().code(), response.headers().get(HttpHeaderNames.RETRY_AFTER, ""));
    takesGzip |= Gzip.isAccepted(response.headers().get(HttpHeaderNames.ACCEPT_ENCODING, ""));
    try {
      byte[] content =
          Gzip.decoded(
              ByteBufUtil.getBytes(response.content()),
              response.headers().get(HttpHeaderNames.CONTENT_ENCODING, ""),
              limits.contentBytes());
      if (pause.isPresent()) {
        exchange.fail(new Postponed(pause.get()));
      } else {
        exchange.answer(response.status().code(), content);
      }
    } catch (MalformedMessageException bad) {
      exchange.fail(bad);
      end(bad);
      return;
    }
    continueIf(HttpUtil.isKeepAlive(response));
  }

  /** Returns the waiting request, if it has a reader for the answer that begins with this head. */
  Optional<RestExchange> streamedExchange(HttpResponse head) {
    return Optional.ofNullable(pending)
        .filter(exchange -> exchange.reader.isPresent() && head.status().code() == 200)
        .filter(_ -> refusal(head, Unpooled.EMPTY_BUFFER).isEmpty());
  }

  /** A reader has taken the last byte of its answer. */
  void onAnswerEnded(boolean isKeptAlive) {
    pending = null;
    answeredOnce = true;
    continueIf(isKeptAlive);
  }

  private void continueIf(boolean isKeptAlive) {
    if (isKeptAlive) {
      owner.onIdle(this);
    } else {
      end(new IOException("closed by the peer"));
    }
  }

  /** Which end refuses the other's network or certificate, if one does. */
  private Optional<Throwable> refusal(HttpResponse response, ByteBuf content) {
    Optional<Exclusion> theirs =
        Exclusion.ofWord(response.headers().get(NetworkHeader.REFUSAL, ""));
    if (theirs.isPresent()) {
      String body = content.toString(StandardCharsets.UTF_8);
      return Optional.of(
          new RestRefusalException(
              theirs.get(),
              RestAnswer.detailOf(body),
              response.headers().get(NetworkHeader.REMOVAL, "")));
    }
    String named = response.headers().get(NetworkHeader.NAME, "");
    return !answeredOnce && tls.trust().admission(named) instanceof Refused refused
        ? Optional.of(new ExcludedException(refused))
        : Optional.empty();
  }

  @Override
  public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
    end(cause);
  }

  @Override
  public void channelInactive(ChannelHandlerContext context) {
    end(why);
  }

  private void end(Throwable reason) {
    if (over) {
      return;
    }
    over = true;
    why = reason;
    RestExchange open = pending;
    pending = null;
    var _ = requireChannel().close();
    owner.onClosed(this, secured, Optional.ofNullable(open), reason);
  }
}
