package dev.sorcha.peer.net.peerport.wiring;

import dev.sorcha.peer.base.facts.Resource;
import dev.sorcha.peer.base.loop.CoreInbox;
import dev.sorcha.peer.base.memory.ByteBudget;
import dev.sorcha.peer.core.boundary.Dialect;
import dev.sorcha.peer.core.boundary.Effect;
import dev.sorcha.peer.core.boundary.Frame;
import dev.sorcha.peer.core.boundary.LinkId;
import dev.sorcha.peer.core.boundary.Request;
import dev.sorcha.peer.core.model.PeerAddress;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.model.Transaction;
import dev.sorcha.peer.core.model.Transport;
import dev.sorcha.peer.net.keys.PeerIds;
import dev.sorcha.peer.net.peerport.CallerInterceptor;
import dev.sorcha.peer.net.peerport.Channels;
import dev.sorcha.peer.net.peerport.FailedAnswers;
import dev.sorcha.peer.net.peerport.LeafCalls;
import dev.sorcha.peer.net.peerport.PeerAuthorizer;
import dev.sorcha.peer.net.peerport.Refusals;
import dev.sorcha.peer.net.peerport.Sockets;
import dev.sorcha.peer.net.peerport.Traffic;
import dev.sorcha.peer.net.peerport.TrafficMeters;
import dev.sorcha.peer.net.peerport.Wire;
import dev.sorcha.peer.net.peerport.carrier.Connector;
import dev.sorcha.peer.net.peerport.codec.GzipStream;
import dev.sorcha.peer.net.peerport.codec.LinkCodec;
import dev.sorcha.peer.net.peerport.codec.MessageMarshaller;
import dev.sorcha.peer.net.peerport.codec.OriginalMessages;
import dev.sorcha.peer.net.peerport.codec.SectionedGzip;
import dev.sorcha.peer.net.peerport.limits.ConnectionLimiter;
import dev.sorcha.peer.net.peerport.limits.InflateGuard;
import dev.sorcha.peer.net.peerport.limits.MessageMeter;
import dev.sorcha.peer.net.peerport.limits.OversizedLog;
import dev.sorcha.peer.net.peerport.limits.PeerMemory;
import dev.sorcha.peer.net.peerport.limits.PortLimits;
import dev.sorcha.peer.net.peerport.limits.ReadMeters;
import dev.sorcha.peer.net.peerport.limits.ReceiveWindows;
import dev.sorcha.peer.net.peerport.limits.SlowCalls;
import dev.sorcha.peer.net.peerport.link.ClockOffset;
import dev.sorcha.peer.net.peerport.link.CommunicationService;
import dev.sorcha.peer.net.peerport.link.Dialler;
import dev.sorcha.peer.net.peerport.link.LinkTable;
import dev.sorcha.peer.net.peerport.link.TlsRecords;
import dev.sorcha.peer.net.peerport.link.WireBytes;
import dev.sorcha.peer.net.peerport.membership.MembershipHandler;
import dev.sorcha.peer.net.peerport.membership.MembershipService;
import dev.sorcha.peer.net.peerport.rest.RestCalls;
import dev.sorcha.peer.net.peerport.rest.RestHandler;
import dev.sorcha.peer.net.peerport.rest.RestRoutes;
import dev.sorcha.peer.net.peerport.tunnel.TunnelPort;
import dev.sorcha.peer.net.peerport.unary.ChunkStreams;
import dev.sorcha.peer.net.peerport.unary.Chunks;
import dev.sorcha.peer.net.peerport.unary.DiscoveryService;
import dev.sorcha.peer.net.peerport.unary.TransactionService;
import dev.sorcha.peer.net.peerport.unary.UnaryCalls;
import dev.sorcha.peer.net.peerport.unary.UnaryInbox;
import dev.sorcha.peer.net.peerport.unary.WholeBodies;
import dev.sorcha.peer.net.tls.PeerTls;
import dev.sorcha.peer.net.tls.TrustRules;
import dev.sorcha.peer.wire.sockets.Buffers;
import dev.sorcha.peer.wire.sockets.InternalErrors;
import io.grpc.Server;
import io.grpc.netty.InternalNettyServerCredentials;
import io.grpc.netty.NettyServerBuilder;
import io.netty.channel.ChannelOption;
import io.netty.channel.ChannelPipeline;
import io.netty.channel.EventLoopGroup;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongSupplier;
import javax.net.ssl.SSLException;

/** The node's communication with peers: the listener, the links and the calls. */
public final class PeerPort implements PeerTransport, AutoCloseable {

  private final Server server;
  private final LinkTable links;
  private final Connector connector;
  private final Dialler dialler;
  private final UnaryCalls calls;
  private final RestCalls rest;
  private final ConnectionLimiter limiter;
  private final ReadMeters readers;
  private final TunnelPort tunnels;
  private final MembershipService members;
  private final List<Resource> resources;
  private final Traffic traffic = new Traffic();
  private final ScheduledExecutorService timer;
  private final ExecutorService callOwner;
  private final PeerAuthorizer authorizer;
  private final LinkCodec codec;
  private final AtomicReference<MembershipHandler> handler =
      new AtomicReference<>(MembershipHandler.NONE);

  /**
   * Builds the port; {@link #start} opens it.
   *
   * @param self this node's peer ID
   * @param chunks reads the bodies that this node has
   * @param savingBytes supplies the size of the bodies that wait for the disk
   */
  public PeerPort(
      PeerId self,
      InetSocketAddress bind,
      PeerTls tls,
      PortOptions options,
      Chunks chunks,
      LongSupplier savingBytes,
      CoreInbox inbox)
      throws SSLException {
    this(
        self,
        bind,
        tls,
        options,
        PortLimits.forBodies(options.maxTransactionBytes())
            .withConnectTimeout(options.connectTimeout()),
        chunks,
        savingBytes,
        inbox);
  }

  /** Builds the port with these limits. */
  PeerPort(
      PeerId self,
      InetSocketAddress bind,
      PeerTls tls,
      PortOptions options,
      PortLimits limits,
      Chunks chunks,
      LongSupplier savingBytes,
      CoreInbox inbox)
      throws SSLException {
    OriginalMessages messages = new OriginalMessages(self, InstantSource.system());
    this.links = new LinkTable(options.wantsPacing());
    TrustRules rules = tls.rules();
    this.authorizer =
        new PeerAuthorizer(rules, new LeafCalls(tls.isLeaf()), inbox, PeerIds::of, rules.clock());
    this.codec = new LinkCodec(messages, rules, authorizer::onRenewed);
    UnaryInbox unary = new UnaryInbox(inbox);
    this.timer =
        Executors.newSingleThreadScheduledExecutor(
            Thread.ofPlatform().daemon().name("dial-timer").factory());
    this.callOwner =
        Executors.newSingleThreadExecutor(
            Thread.ofPlatform().daemon().name("unary-calls").factory());
    OversizedLog.silence();
    PeerMemory memory = new PeerMemory(limits.heldBytes(), savingBytes, System::nanoTime);
    this.readers = new ReadMeters(inbox, PeerIds::of);
    ReceiveWindows windows = new ReceiveWindows(System::nanoTime);
    Consumer<ChannelPipeline> meters =
        pipeline -> {
          TlsRecords.install(pipeline);
          readers.install(pipeline);
          windows.install(pipeline);
        };
    Wire wire =
        pipeline -> {
          options.wire().dialled(pipeline);
          meters.accept(pipeline);
        };
    EventLoopGroup sockets = Sockets.threads(options.sharesThreads());
    this.connector = Connector.of(Sockets::dialling, options.proxy());
    Channels channels =
        new Channels(tls, limits, traffic, options.compress(), wire, connector, sockets);
    this.calls =
        new UnaryCalls(
            channels, inbox, messages, callOwner, options.callTimeouts(), UnaryCalls.MAX_CHANNELS);
    this.rest =
        new RestCalls(
            tls,
            limits,
            options.callTimeouts(),
            traffic,
            connector,
            options.compress(),
            wire,
            inbox,
            messages,
            authorizer);
    this.limiter = new ConnectionLimiter(limits);
    WholeBodies large = new WholeBodies(inbox, chunks, memory);
    RestRoutes routes = new RestRoutes(inbox, messages, large, authorizer.rules());
    ByteBudget budget = new ByteBudget(limits.requestBytes());
    ChunkStreams streams = new ChunkStreams(inbox, chunks);
    this.tunnels = new TunnelPort(tls, authorizer, inbox, sockets, timer);
    this.members = new MembershipService(handler::get, authorizer, unary, tunnels);
    this.resources =
        List.of(
            new Resource("peer_port_connections", limiter::open, limits.connections()),
            new Resource("peer_port_request_bytes", budget::held, limits.requestBytes()),
            new Resource("peer_port_message_bytes", memory::held, limits.heldBytes()),
            new Resource("whole_body_bytes", large::held, PortLimits.WHOLE_BODIES_BYTES),
            new Resource("body_streams", streams::open, PortLimits.STREAMS_SERVED),
            new Resource("certificate_requests", members::served, MembershipService.MAX_AT_ONCE));
    InflateGuard guard = new InflateGuard(limiter::onAbuse);
    PortNegotiator negotiator =
        new PortNegotiator(
            tls,
            limiter,
            options.frontEnds(),
            limits,
            guard,
            meters,
            options.served().containsAll(List.of(Transport.GRPC_STREAM, Transport.REST)),
            (pipeline, ssl) -> {
              if (options.served().contains(Transport.REST)) {
                RestHandler.install(
                    pipeline,
                    ssl,
                    PeerIds::of,
                    authorizer,
                    routes,
                    limits,
                    budget,
                    memory,
                    traffic,
                    options.compress());
              } else {
                var _ = pipeline.channel().close();
              }
            });
    SlowCalls slow = new SlowCalls(System::nanoTime, limits.requestSeconds());
    var _ = timer.scheduleWithFixedDelay(slow::look, 1, 1, TimeUnit.SECONDS);
    Refusals refusals = new Refusals(channels, authorizer);
    this.dialler =
        new Dialler(channels, inbox, links, codec, calls, messages, timer, refusals, memory);
    NettyServerBuilder builder =
        NettyServerBuilder.forAddress(bind, InternalNettyServerCredentials.create(negotiator))
            .bossEventLoopGroup(sockets)
            .workerEventLoopGroup(sockets)
            .channelFactory(Sockets::listening)
            .withChildOption(ChannelOption.ALLOCATOR, Buffers.SHARED)
            .directExecutor()
            .intercept(new ServedTransports(options.served()))
            .intercept(new CallerInterceptor(PeerIds::of, authorizer))
            .intercept(slow)
            .intercept(new InternalErrors(FailedAnswers.STATUS))
            .addStreamTracerFactory(TrafficMeters.forServer(traffic))
            .addStreamTracerFactory(WireBytes.forServer())
            .addStreamTracerFactory(guard)
            .addStreamTracerFactory(new MessageMeter(memory, guard::disconnect))
            .addService(new DiscoveryService(unary, messages, authorizer.rules().claimedNames()))
            .addService(members)
            .addService(new TransactionService(unary, streams, large, options.compress()))
            .addService(
                MessageMarshaller.served(
                    new CommunicationService(
                        inbox,
                        links,
                        codec,
                        messages,
                        memory,
                        guard::disconnect,
                        options.compress())))
            .compressorRegistry(SectionedGzip.FOR_MESSAGES)
            .decompressorRegistry(GzipStream.FOR_MESSAGES)
            .maxInboundMessageSize(limits.messageBytes())
            .maxInboundMetadataSize(limits.headerBytes())
            .flowControlWindow(limits.flowControlWindow())
            .maxConcurrentCallsPerConnection(limits.callsPerConnection())
            .maxRstFramesPerWindow(limits.resetsPerWindow(), limits.resetWindowSeconds())
            .handshakeTimeout(limits.handshakeSeconds(), TimeUnit.SECONDS)
            .permitKeepAliveTime(limits.pingSeconds(), TimeUnit.SECONDS)
            .permitKeepAliveWithoutCalls(true)
            .keepAliveTime(Sockets.SILENT_SECONDS, TimeUnit.SECONDS)
            .keepAliveTimeout(10, TimeUnit.SECONDS)
            .maxConnectionIdle(limits.idleSeconds(), TimeUnit.SECONDS);
    Sockets.OPTIONS.forEach(builder::withChildOption);
    this.server = builder.build();
  }

  /**
   * Starts to listen.
   *
   * @throws IOException if the port cannot be bound
   */
  public void start() throws IOException {
    server.start();
    tunnels.start(members.bindService());
  }

  /** The bound port. */
  public int port() {
    return server.getPort();
  }

  /** Serves the certificates of a private network: this node has the authority's key. */
  public void serveMemberships(MembershipHandler served) {
    handler.set(served);
  }

  /**
   * Lets bodies with the same publisher share a compressor. Until then, each is compressed alone.
   *
   * @param publishers names who has published a body, if that is certain; only the loop's thread
   *     calls it
   */
  public void findPublishersWith(Function<Transaction, Optional<String>> publishers) {
    codec.findPublishersWith(publishers);
  }

  /** Whether a peer has shown a certificate of a trusted authority since the start. */
  public boolean hasVouched(PeerId peer) {
    return authorizer.hasVouched(peer);
  }

  /** Shows renewed certificates on all open links. */
  public void showCertificates(List<X509Certificate> chain) {
    links.showCertificate(LinkCodec.certificate(chain));
  }

  /** Offers new revocation lists on all open links. */
  public void offerRevocationLists() {
    links.offerLists();
  }

  /** Makes every connection that this node opens. */
  public Connector connector() {
    return connector;
  }

  /** This node's side of relayed connections. */
  public TunnelPort tunnels() {
    return tunnels;
  }

  /** Bytes sent and received. */
  public Traffic traffic() {
    return traffic;
  }

  /** The difference between this machine's clock and those of linked peers. */
  public ClockOffset clockOffset() {
    return links.clockOffset();
  }

  /** Connections that were refused because of a limit, since the start. */
  public long refusedConnections() {
    return limiter.refused();
  }

  /** Connections that were closed for what they sent, since the start. */
  public long abusiveConnections() {
    return limiter.abused();
  }

  /** The bounded resources of this port. */
  public List<Resource> resources() {
    return resources;
  }

  @Override
  public void dial(Effect.Dial dial) {
    if (dial.transport() == Transport.REST && !dial.opensLink()) {
      rest.dial(dial.address(), dial.expected());
    } else {
      dialler.dial(dial.address(), dial.expected(), dial.transport());
    }
  }

  @Override
  public void send(LinkId link, Dialect dialect, Frame frame) {
    links.send(link, dialect, frame);
  }

  @Override
  public void sendWithPriority(LinkId link, Frame frame) {
    links.sendWithPriority(link, frame);
  }

  @Override
  public void flush() {
    links.flush();
  }

  @Override
  public void close(LinkId link) {
    links.finish(link);
  }

  @Override
  public void stopReading(PeerId peer, Duration time) {
    readers.stop(peer, time);
  }

  @Override
  public void call(PeerId to, PeerAddress at, Transport transport, Request request) {
    switch (transport) {
      case GRPC_STREAM, GRPC -> calls.call(to, at, request);
      case REST -> rest.call(to, at, request);
    }
  }

  @Override
  public void hangUp(PeerId to, PeerAddress at) {
    calls.hangUp(to, at);
    rest.hangUp(to, at);
  }

  @Override
  public void relay(Effect.OfRelay work) {
    tunnels.handle(work);
  }

  /** Stops accepting calls, waits up to two seconds for those in progress, then ends everything. */
  @Override
  public void close() {
    calls.close();
    rest.close();
    tunnels.close();
    server.shutdown();
    try {
      if (!server.awaitTermination(2, TimeUnit.SECONDS)) {
        server.shutdownNow();
      }
    } catch (InterruptedException interruption) {
      Thread.currentThread().interrupt();
      server.shutdownNow();
    }
    links.abortAll("the node stops");
    timer.shutdownNow();
    callOwner.shutdown();
  }
}
