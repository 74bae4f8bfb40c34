package dev.sorcha.peer.net.peerport.tunnel;

import dev.sorcha.peer.base.loop.CoreInbox;
import dev.sorcha.peer.core.boundary.Effect;
import dev.sorcha.peer.core.boundary.Frame;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.net.keys.PeerIds;
import dev.sorcha.peer.net.peerport.CallerInterceptor;
import dev.sorcha.peer.net.peerport.FailedAnswers;
import dev.sorcha.peer.net.peerport.PeerAuthorizer;
import dev.sorcha.peer.net.tls.PeerTls;
import dev.sorcha.peer.wire.membership.PeerMembershipGrpc;
import dev.sorcha.peer.wire.sockets.Buffers;
import dev.sorcha.peer.wire.sockets.InternalErrors;
import dev.sorcha.peer.wire.tunnel.TunnelFrame;
import io.grpc.MethodDescriptor;
import io.grpc.Server;
import io.grpc.ServerServiceDefinition;
import io.grpc.netty.GrpcHttp2ConnectionHandler;
import io.grpc.netty.InternalNettyServerCredentials;
import io.grpc.netty.InternalProtocolNegotiator;
import io.grpc.netty.InternalProtocolNegotiators;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.StreamObserver;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.util.AsciiString;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledExecutorService;
import javax.net.ssl.SSLException;

/**
 * This node's side of tunnels: the calls that it makes in them, and a gRPC server for those of
 * other nodes. The server has only the calls for certificates and copies, so no link, and thus no
 * transaction, can pass through a tunnel.
 */
public final class TunnelPort {

  /** The largest request confirms {@code CopyStates.MAX_IDS} copies. */
  private static final int MAX_REQUEST_BYTES = 32 << 10;

  private static final int MAX_CALLS = 4;
  private static final int MAX_HEADER_BYTES = 2 << 10;

  private final PeerTls tls;
  private final PeerAuthorizer authorizer;
  private final EventLoopGroup sockets;
  private final TunnelListener listener = new TunnelListener();
  private final TunnelEnds ends;
  private final GuestRelay guests;
  private final CopyCalls calls;
  private final CopiesService copies;
  private volatile Optional<Server> server = Optional.empty();

  public TunnelPort(
      PeerTls tls,
      PeerAuthorizer authorizer,
      CoreInbox inbox,
      EventLoopGroup sockets,
      ScheduledExecutorService timer) {
    this.tls = tls;
    this.authorizer = authorizer;
    this.sockets = sockets;
    this.ends = new TunnelEnds(inbox, listener::accept);
    this.guests = new GuestRelay(ends);
    this.calls = new CopyCalls(tls, ends, authorizer, inbox, sockets, timer);
    this.copies = new CopiesService(inbox);
  }

  /** Starts to serve tunnels. */
  public void start(ServerServiceDefinition members) throws IOException {
    server =
        Optional.of(
            NettyServerBuilder.forAddress(
                    TunnelChannel.ADDRESS, InternalNettyServerCredentials.create(new CurrentTls()))
                .bossEventLoopGroup(sockets)
                .workerEventLoopGroup(sockets)
                .channelFactory(() -> listener)
                .withChildOption(ChannelOption.ALLOCATOR, Buffers.SHARED)
                .directExecutor()
                .intercept(new CallerInterceptor(PeerIds::of, authorizer))
                .intercept(new InternalErrors(FailedAnswers.STATUS))
                .addService(certificateCalls(members))
                .addService(copies)
                .maxInboundMessageSize(MAX_REQUEST_BYTES)
                .maxInboundMetadataSize(MAX_HEADER_BYTES)
                .flowControlWindow(2 * MAX_REQUEST_BYTES)
                .maxConcurrentCallsPerConnection(MAX_CALLS)
                .build()
                .start());
  }

  /** Renewal and the search for the authority refuse a key that the network never admitted. */
  private static ServerServiceDefinition certificateCalls(ServerServiceDefinition all) {
    ServerServiceDefinition.Builder some =
        ServerServiceDefinition.builder(PeerMembershipGrpc.SERVICE_NAME);
    for (MethodDescriptor<?, ?> method :
        List.of(
            PeerMembershipGrpc.getJoinMethod(),
            PeerMembershipGrpc.getRenewMethod(),
            PeerMembershipGrpc.getLocateMethod())) {
      some.addMethod(all.getMethod(method.getFullMethodName()));
    }
    return some.build();
  }

  public StreamObserver<TunnelFrame> serveGuest(
      Optional<PeerId> authority, StreamObserver<TunnelFrame> out) {
    return guests.serve(CallerInterceptor.current().host(), authority, out);
  }

  public void handle(Effect.OfRelay effect) {
    switch (effect) {
      case Effect.ToTunnel(var frame) -> ends.onFrame(frame);
      case Effect.AskCopies ask -> calls.ask(ask);
      case Effect.TellCopies response -> copies.respond(response);
    }
  }

  /** Returns an opener of tunnels to a member, which is linked to this node or to a relay. */
  public TunnelEnd.Opener to(PeerId member) {
    return ends.to(member, Frame.Tunnel.Purpose.MEMBER);
  }

  /** Asks whether a tunnel could reach a member. */
  public CompletableFuture<Boolean> probe(PeerId member) {
    return ends.probe(member);
  }

  public void close() {
    calls.close();
    ends.closeAll();
    server.ifPresent(Server::shutdown);
  }

  /** Gives each connection the certificate that this node has at that time. */
  private final class CurrentTls implements InternalProtocolNegotiator.ProtocolNegotiator {

    @Override
    public AsciiString scheme() {
      return AsciiString.of("https");
    }

    @Override
    public ChannelHandler newHandler(GrpcHttp2ConnectionHandler grpc) {
      try {
        return InternalProtocolNegotiators.serverTls(tls.server()).newHandler(grpc);
      } catch (SSLException unusable) {
        throw new UncheckedIOException(unusable);
      }
    }

    @Override
    public void close() {
      // It holds nothing between connections.
    }
  }
}
