package dev.sorcha.peer.net.peerport;

import dev.sorcha.peer.core.model.PeerAddress;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.net.peerport.carrier.Connector;
import dev.sorcha.peer.net.peerport.carrier.ServerName;
import dev.sorcha.peer.net.peerport.codec.GzipStream;
import dev.sorcha.peer.net.peerport.codec.SectionedGzip;
import dev.sorcha.peer.net.peerport.limits.PortLimits;
import dev.sorcha.peer.net.tls.PeerTls;
import dev.sorcha.peer.net.tls.TrustRules;
import dev.sorcha.peer.wire.sockets.Buffers;
import io.grpc.ManagedChannel;
import io.grpc.netty.InternalNettyChannelBuilder;
import io.grpc.netty.NettyChannelBuilder;
import io.netty.channel.Channel;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.handler.ssl.SslContext;
import java.net.InetSocketAddress;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLException;

/** Opens the gRPC channels of this node's own dials and calls, all with the same limits. */
public final class Channels {

  /**
   * Pause between two HTTP/2 pings on a silent connection. By default, a gRPC server permits one
   * ping in 5 minutes, and ends the connection at the third early one. Links have their own pings,
   * and TCP keeps every connection alive ({@link Sockets#SILENT_SECONDS}).
   */
  static final long PING_SECONDS = 310;

  private static final String AUTHORITY = "sorcha-peer";

  private final PeerTls tls;
  private final PortLimits limits;
  private final GzipStreams gzip;
  private final Traffic traffic;
  private final Wire wire;
  private final Connector connector;
  private final EventLoopGroup sockets;

  public Channels(
      PeerTls tls,
      PortLimits limits,
      Traffic traffic,
      boolean compress,
      Wire wire,
      Connector connector,
      EventLoopGroup sockets) {
    this.tls = tls;
    this.gzip = new GzipStreams(compress);
    this.limits = limits;
    this.traffic = traffic;
    this.wire = wire;
    this.connector = connector;
    this.sockets = sockets;
  }

  /** A channel, the TLS context that reveals the peer's key, its network check and its carriers. */
  public record Opened(
      ManagedChannel channel,
      PeerTls.Dial tls,
      NetworkHeader.OfChannel network,
      Connector.Dial carriers) {}

  public GzipStreams gzip() {
    return gzip;
  }

  /** The rules of this node's network. */
  public TrustRules rules() {
    return tls.rules();
  }

  /** Opens a channel, which connects at its first call. */
  public Opened open(PeerAddress address, Optional<PeerId> expected) throws SSLException {
    return open(carriers(address, expected), expected);
  }

  /** Opens a channel by one of these carriers. */
  public Opened open(Connector.Dial carriers, Optional<PeerId> expected) throws SSLException {
    return open(carriers, tls.dial(expected));
  }

  /** Opens a channel by a {@link LinkUpgrade}, for a network that rejects HTTP/2. */
  public Opened openUpgraded(Connector.Dial carriers, Optional<PeerId> expected)
      throws SSLException {
    return open(carriers, tls.dialRest(expected));
  }

  /** Returns the carriers that may reach an address. */
  public Connector.Dial carriers(PeerAddress address, Optional<PeerId> expected) {
    return connector.to(address, expected);
  }

  /** Opens a channel to one key, whatever its certificate says. */
  Opened openPinned(Connector.Dial carriers, PeerId expected) throws SSLException {
    return open(carriers, tls.dialPinned(expected));
  }

  /** Opens a channel, by an upgrade if the TLS context does not offer HTTP/2. */
  public Opened open(Connector.Dial carriers, PeerTls.Dial dial) {
    PeerAddress address = carriers.address();
    NetworkHeader.OfChannel network = new NetworkHeader.OfChannel(tls.rules(), dial);
    ManagedChannel channel =
        secured(wired(builder(carriers), carriers), address, dial)
            // The name in the certificate is ignored: the key is the identity.
            .overrideAuthority(AUTHORITY)
            .withOption(ChannelOption.CONNECT_TIMEOUT_MILLIS, limits.connectMillis())
            .directExecutor()
            .disableRetry()
            // The connector has chosen the way.
            .proxyDetector(target -> null)
            .keepAliveTime(PING_SECONDS, TimeUnit.SECONDS)
            // gRPC also uses this value as the connection's TCP user time-out.
            .keepAliveTimeout(Sockets.TIMEOUT_SECONDS, TimeUnit.SECONDS)
            .idleTimeout(60, TimeUnit.SECONDS)
            .flowControlWindow(limits.flowControlWindow())
            .compressorRegistry(SectionedGzip.FOR_MESSAGES)
            .decompressorRegistry(GzipStream.FOR_MESSAGES)
            .maxInboundMessageSize(limits.messageBytes())
            .maxInboundMetadataSize(limits.headerBytes())
            .intercept(new CountingInterceptor(traffic), gzip.at(address), network)
            .build();
    return new Opened(channel, dial, network, carriers);
  }

  private NettyChannelBuilder secured(
      NettyChannelBuilder builder, PeerAddress address, PeerTls.Dial dial) {
    SslContext context = ServerName.sending(address.host(), dial.context());
    if (dial.offersHttp2()) {
      return builder.sslContext(context);
    }
    InternalNettyChannelBuilder.setProtocolNegotiatorFactory(
        builder, () -> new UpgradeDial(context, address, tls.rules().network()));
    return builder;
  }

  /** Lets the wire add handlers to a pipeline before gRPC does. */
  private NettyChannelBuilder wired(NettyChannelBuilder builder, Connector.Dial carriers) {
    return builder
        .eventLoopGroup(sockets)
        .withOption(ChannelOption.ALLOCATOR, Buffers.SHARED)
        .channelFactory(() -> {
          Channel channel = carriers.newChannel();
          wire.dialled(channel.pipeline());
          return channel;
        });
  }

  /** Gives gRPC no name to resolve, because the carriers do that. */
  private static NettyChannelBuilder builder(Connector.Dial carriers) {
    PeerAddress address = carriers.address();
    return NettyChannelBuilder.forAddress(
        carriers.isPlainSocket()
            ? Connector.socketAddress(address)
            : InetSocketAddress.createUnresolved(AUTHORITY, address.port()));
  }
}
