package dev.sorcha.peer.net.peerport.rest;

import com.google.protobuf.UnsafeByteOperations;
import dev.sorcha.peer.base.facts.Admission;
import dev.sorcha.peer.base.facts.Admission.Refused;
import dev.sorcha.peer.base.memory.ByteBudget;
import dev.sorcha.peer.core.boundary.Caller;
import dev.sorcha.peer.core.boundary.Exclusion;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.net.peerport.CallerInterceptor;
import dev.sorcha.peer.net.peerport.FailedAnswers;
import dev.sorcha.peer.net.peerport.NameHeader;
import dev.sorcha.peer.net.peerport.NetworkHeader;
import dev.sorcha.peer.net.peerport.PeerAuthorizer;
import dev.sorcha.peer.net.peerport.Traffic;
import dev.sorcha.peer.net.peerport.TrafficMeters;
import dev.sorcha.peer.net.peerport.codec.ErrorText;
import dev.sorcha.peer.net.peerport.codec.Gzip;
import dev.sorcha.peer.net.peerport.codec.MalformedMessageException;
import dev.sorcha.peer.net.peerport.codec.RestContent;
import dev.sorcha.peer.net.peerport.limits.PeerMemory;
import dev.sorcha.peer.net.peerport.limits.PortLimits;
import dev.sorcha.peer.net.peerport.limits.RequestBytes;
import dev.sorcha.peer.net.peerport.limits.RequestClock;
import io.netty.buffer.ByteBufUtil;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPipeline;
import io.netty.channel.ChannelPromise;
import io.netty.handler.codec.http.DefaultHttpResponse;
import io.netty.handler.codec.http.FullHttpRequest;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaderValues;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpObjectAggregator;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpServerCodec;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.TooLongHttpContentException;
import io.netty.handler.codec.http.TooLongHttpHeaderException;
import io.netty.handler.codec.http.TooLongHttpLineException;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.timeout.IdleStateEvent;
import io.netty.handler.timeout.IdleStateHandler;
import io.netty.util.ReferenceCountUtil;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Function;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;

/**
 * One HTTP/1.1 connection that a peer opened. It serves one request at a time; a second one before
 * the answer ends it.
 *
 * <p>gRPC regards this as a connection that never finishes its handshake. It orders the close by a
 * write that no codec understands, and which is ignored here. Only when the node stops does gRPC
 * call close first; the connection then ends after the current answer.
 */
public final class RestHandler extends ChannelDuplexHandler {

  private static final DateTimeFormatter HTTP_DATE =
      DateTimeFormatter.ofPattern("EEE, dd MMM yyyy HH:mm:ss 'GMT'", Locale.ENGLISH)
          .withZone(ZoneOffset.UTC);

  private final RestRoutes routes;
  private final Caller caller;
  private final SSLSession session;
  private final PeerAuthorizer authorizer;
  private final PortLimits limits;
  private final Traffic traffic;
  private final boolean compress;
  private final RequestClock clock;
  private final RequestBytes bytes;
  private final PeerMemory memory;
  private boolean busy;

  /** Whether the current request wants only headers. */
  private boolean head;

  /** Whether the caller belongs to the network, so that it may learn this node's name. */
  private boolean isAdmitted;

  private boolean ending;

  private RestHandler(
      RestRoutes routes,
      Caller caller,
      SSLSession session,
      PeerAuthorizer authorizer,
      PortLimits limits,
      Traffic traffic,
      boolean compress,
      RequestClock clock,
      RequestBytes bytes,
      PeerMemory memory) {
    this.memory = memory;
    this.routes = routes;
    this.caller = caller;
    this.session = session;
    this.authorizer = authorizer;
    this.limits = limits;
    this.traffic = traffic;
    this.compress = compress;
    this.clock = clock;
    this.bytes = bytes;
  }

  /** Adds the handlers of HTTP/1.1 behind TLS. */
  public static void install(
      ChannelPipeline pipeline,
      SslHandler ssl,
      Function<X509Certificate, PeerId> identify,
      PeerAuthorizer authorizer,
      RestRoutes routes,
      PortLimits limits,
      ByteBudget budget,
      PeerMemory memory,
      Traffic traffic,
      boolean compress) {
    try {
      SSLSession session = ssl.engine().getSession();
      X509Certificate certificate = (X509Certificate) session.getPeerCertificates()[0];
      Caller caller =
          new Caller(
              identify.apply(certificate),
              CallerInterceptor.host(session, pipeline.channel().remoteAddress()));
      pipeline.addLast(TrafficMeters.ofRest(traffic));
      install(
          pipeline, session, caller, authorizer, routes, limits, budget, memory, traffic, compress);
    } catch (SSLPeerUnverifiedException nobody) {
      // Never expected, because the listener requires a certificate.
      var _ = pipeline.channel().close();
    }
  }

  /** Adds the handlers for a caller that is known. */
  static void install(
      ChannelPipeline pipeline,
      SSLSession session,
      Caller caller,
      PeerAuthorizer authorizer,
      RestRoutes routes,
      PortLimits limits,
      ByteBudget budget,
      PeerMemory memory,
      Traffic traffic,
      boolean compress) {
    RequestClock clock = new RequestClock(limits.requestSeconds());
    pipeline.addLast(clock);
    pipeline.addLast(new IdleStateHandler(0, 0, limits.idleSeconds()));
    pipeline.addLast(
        new HttpServerCodec(PortLimits.REQUEST_LINE_BYTES, limits.headerBytes(), 16 << 10));
    RequestBytes bytes = new RequestBytes(budget, memory);
    pipeline.addLast(bytes);
    pipeline.addLast(new HttpObjectAggregator(limits.contentBytes(), true));
    pipeline.addLast(
        new RestHandler(
            routes, caller, session, authorizer, limits, traffic, compress, clock, bytes, memory));
  }

  private static void end(ChannelHandlerContext context) {
    var _ = context.close();
  }

  @Override
  public void channelRead(ChannelHandlerContext context, Object message) {
    if (!(message instanceof FullHttpRequest request)) {
      context.fireChannelRead(message);
      return;
    }
    try {
      FailedAnswers.run(
          () -> onRequest(context, request),
          () -> {
            ending = true;
            answer(context, RestAnswer.internalError(), false);
          });
    } finally {
      request.release();
    }
  }

  private void onRequest(ChannelHandlerContext context, FullHttpRequest request) {
    if (busy) {
      ending = true;
      return;
    }
    busy = true;
    head = request.method().equals(HttpMethod.HEAD);
    clock.stop();
    context.channel().config().setAutoRead(false);
    ending |= !HttpUtil.isKeepAlive(request);
    if (request.decoderResult().isFailure()) {
      ending = true;
      answer(context, unreadable(request.decoderResult().cause()), false);
      return;
    }

    if (refusal(request) instanceof Refused refused) {
      ending = true;
      RestAnswer forbidden =
          RestAnswer.problem(403, "Forbidden", refused.detail())
              .with(NetworkHeader.REFUSAL, refused.why().word());
      Optional<String> removal = authorizer.rules().removalOf(caller.id());
      answer(
          context,
          removal.map(signed -> forbidden.with(NetworkHeader.REMOVAL, signed)).orElse(forbidden),
          false);
      return;
    }
    isAdmitted = true;
    String name = NameHeader.decode(request.headers().get(NameHeader.NAME, ""));
    authorizer.rules().claimedNames().onClaim(caller.id(), name);
    String encoding = request.headers().get(HttpHeaderNames.CONTENT_ENCODING, "");
    if (!Gzip.isKnown(encoding)) {
      String detail = "content-encoding: '" + encoding + "' (expected: gzip, or none)";
      answer(context, RestAnswer.problem(415, "Unsupported Media Type", detail), false);
      return;
    }
    RestRequest read;
    try {
      read = read(request, encoding);
    } catch (MalformedMessageException bad) {
      ending = true;
      answer(context, RestAnswer.problem(400, "Bad Request", bad.detail()), false);
      return;
    }
    boolean gzip =
        compress
            && Gzip.isAccepted(
                String.join(",", request.headers().getAll(HttpHeaderNames.ACCEPT_ENCODING)));
    var _ =
        routes
            .serve(caller, read)
            .thenAcceptAsync(
                answer ->
                    FailedAnswers.run(() -> answer(context, answer, gzip), () -> end(context)),
                context.executor());
  }

  private RestRequest read(FullHttpRequest request, String encoding)
      throws MalformedMessageException {
    byte[] content =
        Gzip.decoded(ByteBufUtil.getBytes(request.content()), encoding, limits.contentBytes());
    return RestRequest.of(
        request.method().name(),
        request.uri(),
        request.headers().get(HttpHeaderNames.ACCEPT, ""),
        request.headers().get(HttpHeaderNames.RANGE, ""),
        UnsafeByteOperations.unsafeWrap(content));
  }

  private Admission refusal(FullHttpRequest request) {
    try {
      String named = request.headers().get(NetworkHeader.NAME, "");
      Optional<Admission> ofLeaf = authorizer.leaves().restRefusal(session);
      return ofLeaf.isPresent() ? ofLeaf.get() : authorizer.judge(session, caller.id(), named);
    } catch (SSLPeerUnverifiedException nobody) {
      return new Refused(Exclusion.NOT_A_MEMBER, "no certificate");
    }
  }

  private static RestAnswer unreadable(Throwable cause) {
    return switch (cause) {
      case TooLongHttpLineException line ->
          RestAnswer.problem(414, "URI Too Long", "at most " + PortLimits.REQUEST_LINE_BYTES);
      case TooLongHttpHeaderException header ->
          RestAnswer.problem(431, "Request Header Fields Too Large", "at most 8192 bytes");
      case TooLongHttpContentException content ->
          RestAnswer.problem(413, "Content Too Large", ErrorText.oneLine(content));
      default -> RestAnswer.problem(400, "Bad Request", ErrorText.oneLine(cause));
    };
  }

  private void answer(ChannelHandlerContext context, RestAnswer answer, boolean gzip) {
    RestContent content = answer.content();
    boolean compressed = false;
    if (gzip && Gzip.isWorthTrying(content.size()) && content.size() <= limits.contentBytes()) {
      byte[] smaller = Gzip.compressed(content.joined().toByteArray());
      compressed = Gzip.saves(content.size(), smaller.length);
      if (compressed) {
        TrafficMeters.countCompression(traffic, content.size(), smaller.length);
        content = RestContent.of(UnsafeByteOperations.unsafeWrap(smaller));
      }
    }
    HttpResponse response =
        new DefaultHttpResponse(HttpVersion.HTTP_1_1, HttpResponseStatus.valueOf(answer.status()));
    response.headers().set(HttpHeaderNames.DATE, HTTP_DATE.format(Instant.now()));
    response.headers().set(HttpHeaderNames.CONTENT_TYPE, answer.contentType());
    response.headers().set(HttpHeaderNames.CONTENT_LENGTH, content.size());
    if (compressed) {
      response.headers().set(HttpHeaderNames.CONTENT_ENCODING, HttpHeaderValues.GZIP);
    }
    response.headers().set(HttpHeaderNames.ACCEPT_ENCODING, HttpHeaderValues.GZIP);
    answer.headers().forEach((name, value) -> response.headers().set(name, value));
    if (!authorizer.network().isEmpty()) {
      response.headers().set(NetworkHeader.NAME, authorizer.network());
    }
    if (isAdmitted) {
      String name = authorizer.rules().claimedNames().own();
      response.headers().set(NameHeader.NAME, NameHeader.encode(name));
    }
    long size = head ? 0 : content.heldBytes();
    PeerMemory.Holder unread = memory.holder(() -> busy ? size : 0, () -> end(context));
    unread.update();
    boolean last = ending;
    // A client of HTTP/1.0 must be told that the connection stays open.
    response
        .headers()
        .set(
            HttpHeaderNames.CONNECTION,
            last ? HttpHeaderValues.CLOSE : HttpHeaderValues.KEEP_ALIVE);

    var _ =
        RestWriter.write(context, response, head ? RestContent.EMPTY : content)
            .addListener(written -> {
              busy = false;
              head = false;
              unread.update();
              bytes.release();
              answer.handover().end(written.isSuccess());
              if (last || ending || !written.isSuccess()) {
                end(context);
              } else {
                context.channel().config().setAutoRead(true);
              }
            });
  }

  @Override
  public void userEventTriggered(ChannelHandlerContext context, Object event) {
    if (event instanceof IdleStateEvent && !busy) {
      end(context);
    } else {
      context.fireUserEventTriggered(event);
    }
  }

  /** Only gRPC writes from behind this handler: see the class comment. */
  @Override
  public void write(ChannelHandlerContext context, Object message, ChannelPromise promise) {
    ReferenceCountUtil.release(message);
    if (ending) {
      var _ = context.close(promise);
    } else {
      var _ = promise.setSuccess();
    }
  }

  @Override
  public void close(ChannelHandlerContext context, ChannelPromise promise) {
    ending = true;
    if (busy) {
      var _ =
          context
              .channel()
              .closeFuture()
              .addListener((ChannelFutureListener) f -> promise.setSuccess());
    } else {
      var _ = context.close(promise);
    }
  }

  @Override
  public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
    if (cause instanceof TooLongHttpContentException && !busy) {
      busy = true;
      ending = true;
      context.channel().config().setAutoRead(false);
      answer(context, unreadable(cause), false);
    } else {
      end(context);
    }
  }
}
