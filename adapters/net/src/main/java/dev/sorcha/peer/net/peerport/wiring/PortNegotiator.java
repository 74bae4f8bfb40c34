package dev.sorcha.peer.net.peerport.wiring;

import dev.sorcha.peer.base.facts.Admission;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.net.keys.PeerIds;
import dev.sorcha.peer.net.peerport.CallerInterceptor;
import dev.sorcha.peer.net.peerport.LinkUpgrade;
import dev.sorcha.peer.net.peerport.PeerAuthorizer;
import dev.sorcha.peer.net.peerport.UpgradeListener;
import dev.sorcha.peer.net.peerport.carrier.ConnectionAcceptor;
import dev.sorcha.peer.net.peerport.carrier.FrontEnds;
import dev.sorcha.peer.net.peerport.limits.ConnectionLimiter;
import dev.sorcha.peer.net.peerport.limits.FrameMeter;
import dev.sorcha.peer.net.peerport.limits.InflateGuard;
import dev.sorcha.peer.net.peerport.limits.PortLimits;
import dev.sorcha.peer.net.tls.PeerTls;
import dev.sorcha.peer.net.tls.TrustRules;
import dev.sorcha.peer.wire.sockets.TightFrames;
import io.grpc.netty.GrpcHttp2ConnectionHandler;
import io.grpc.netty.InternalProtocolNegotiator;
import io.grpc.netty.InternalProtocolNegotiators;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelPipeline;
import io.netty.handler.ssl.ApplicationProtocolNames;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.ssl.SslHandshakeCompletionEvent;
import io.netty.util.AsciiString;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Serves two protocols on one port: gRPC for connections that agree on {@code h2} in the TLS
 * handshake, REST for {@code http/1.1} or none. The first REST request may ask for a {@link
 * LinkUpgrade} to gRPC.
 *
 * <p>gRPC builds the pipeline. This class stands before its TLS, and admits or refuses the
 * connection. For REST it removes gRPC's handlers. It uses internal types of gRPC
 * (design/adr/0019), so tests pin the behaviour that it relies on.
 */
final class PortNegotiator implements InternalProtocolNegotiator.ProtocolNegotiator {

  private static final Logger LOG = LoggerFactory.getLogger(PortNegotiator.class);

  private final PeerTls contexts;
  private Secured secured;
  private final ConnectionLimiter limiter;
  private final ConnectionAcceptor acceptor;
  private final PortLimits limits;
  private final InflateGuard guard;
  private final Consumer<ChannelPipeline> meters;
  private final BiConsumer<ChannelPipeline, SslHandler> rest;
  private final boolean grantsUpgrades;

  /** gRPC's part for a TLS context, which changes when the node renews its certificates. */
  private record Secured(
      SslContext context, InternalProtocolNegotiator.ProtocolNegotiator negotiator) {

    Secured(SslContext context) {
      this(context, InternalProtocolNegotiators.serverTls(context));
    }
  }

  /**
   * @param limits of each connection
   * @param guard receives each gRPC connection
   * @param meters adds the handlers that measure an admitted connection
   * @param rest adds the handlers of HTTP/1.1 to the end of a pipeline
   */
  PortNegotiator(
      PeerTls contexts,
      ConnectionLimiter limiter,
      FrontEnds frontEnds,
      PortLimits limits,
      InflateGuard guard,
      Consumer<ChannelPipeline> meters,
      boolean grantsUpgrades,
      BiConsumer<ChannelPipeline, SslHandler> rest)
      throws SSLException {
    this.contexts = contexts;
    this.secured = new Secured(contexts.server());
    this.limiter = limiter;
    this.acceptor = new ConnectionAcceptor(frontEnds, limiter);
    this.limits = limits;
    this.guard = guard;
    this.meters = meters;
    this.rest = rest;
    this.grantsUpgrades = grantsUpgrades;
  }

  private synchronized InternalProtocolNegotiator.ProtocolNegotiator current() {
    try {
      SslContext now = contexts.server();
      if (!now.equals(secured.context())) {
        secured = new Secured(now);
      }
    } catch (SSLException unusable) {
      // The earlier certificates stay in use.
      LOG.warn("certificate-unusable reason=\"{}\"", unusable.getMessage());
    }
    return secured.negotiator();
  }

  @Override
  public AsciiString scheme() {
    return current().scheme();
  }

  @Override
  public ChannelHandler newHandler(GrpcHttp2ConnectionHandler grpc) {
    TightFrames.install(grpc);
    return new Entry(current().newHandler(grpc));
  }

  @Override
  public void close() {
    current().close();
  }

  /**
   * Stands before TLS: refuses excess connections, and waits until gRPC has added its TLS handler.
   */
  private final class Entry extends ChannelInboundHandlerAdapter {

    private final ChannelHandler grpcTls;

    Entry(ChannelHandler grpcTls) {
      this.grpcTls = grpcTls;
    }

    @Override
    public void handlerAdded(ChannelHandlerContext context) {
      if (!acceptor.accept(context.channel())) {
        var _ = context.close();
        return;
      }
      meters.accept(context.pipeline());
      context.pipeline().addAfter(context.name(), null, grpcTls);
      look(context);
    }

    @Override
    public void channelActive(ChannelHandlerContext context) {
      context.fireChannelActive();
      look(context);
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext context, Object event) {
      context.fireUserEventTriggered(event);
      look(context);
    }

    private void look(ChannelHandlerContext context) {
      SslHandler ssl = context.pipeline().get(SslHandler.class);
      if (ssl != null && !context.isRemoved()) {
        ssl.setHandshakeTimeoutMillis(limits.handshakeSeconds() * 1_000L);
        context
            .pipeline()
            .addAfter(context.pipeline().context(ssl).name(), null, new AlpnSwitch(ssl));
        context.pipeline().remove(this);
      }
    }
  }

  /**
   * The peer's ID, if an authority or the allow list admits it. Other keys cost nothing to make.
   */
  private Optional<PeerId> memberOf(SSLSession session) {
    try {
      List<X509Certificate> chain = PeerAuthorizer.chain(session);
      TrustRules rules = contexts.rules();
      return rules.judge(chain) instanceof Admission.Admitted(var member)
              && (member.isPresent() || rules.mode() != TrustRules.Mode.OPEN)
          ? Optional.of(PeerIds.of(chain.getFirst()))
          : Optional.empty();
    } catch (SSLPeerUnverifiedException nobody) {
      return Optional.empty();
    }
  }

  /** Stands behind TLS and chooses the protocol. */
  private final class AlpnSwitch extends ChannelInboundHandlerAdapter {

    private final SslHandler ssl;

    AlpnSwitch(SslHandler ssl) {
      this.ssl = ssl;
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext context, Object event) {
      if (event instanceof SslHandshakeCompletionEvent over && over.isSuccess()) {
        SSLSession session = ssl.engine().getSession();
        if (!limiter.admitsMember(context.channel(), () -> memberOf(session))) {
          var _ = context.close();
          return;
        }
        CallerInterceptor.setHost(session, ConnectionAcceptor.peerHost(context.channel()));
        choose(context, event);
        context.pipeline().remove(this);
        return;
      }
      context.fireUserEventTriggered(event);
    }

    private void choose(ChannelHandlerContext context, Object handshake) {
      String protocol = ssl.applicationProtocol();
      if (ApplicationProtocolNames.HTTP_2.equals(protocol)) {
        serveGrpc(context, handshake);
      } else if (grantsUpgrades && ApplicationProtocolNames.HTTP_1_1.equals(protocol)) {
        UpgradeListener listener =
            new UpgradeListener(
                upgraded -> {
                  LinkUpgrade.markUpgraded(ssl.engine().getSession());
                  serveGrpc(upgraded, handshake);
                },
                this::serveRest);
        context.pipeline().addAfter(context.name(), null, listener);
      } else {
        serveRest(context);
      }
    }

    /** gRPC's handlers begin when they hear of the handshake. */
    private void serveGrpc(ChannelHandlerContext context, Object handshake) {
      guard.onOpen(context.channel());
      FrameMeter meter =
          new FrameMeter(limits, System::nanoTime, () -> limiter.onAbuse(context.channel()));
      context.pipeline().addAfter(context.name(), null, meter);
      context.fireUserEventTriggered(handshake);
    }

    private void serveRest(ChannelHandlerContext context) {
      ChannelPipeline pipeline = context.pipeline();
      while (!pipeline.last().equals(context.handler())) {
        pipeline.removeLast();
      }
      rest.accept(pipeline, ssl);
    }
  }
}
