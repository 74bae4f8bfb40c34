package dev.sorcha.peer.api.grpc;

import dev.sorcha.peer.base.facts.ShareOwner;
import dev.sorcha.peer.base.facts.SharedLimit;
import dev.sorcha.peer.wire.sockets.TightFrames;
import io.grpc.Attributes;
import io.grpc.Grpc;
import io.grpc.netty.GrpcHttp2ConnectionHandler;
import io.grpc.netty.InternalProtocolNegotiator;
import io.grpc.netty.InternalProtocolNegotiators;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.ssl.ApplicationProtocolConfig;
import io.netty.handler.ssl.ApplicationProtocolConfig.Protocol;
import io.netty.handler.ssl.ApplicationProtocolConfig.SelectedListenerFailureBehavior;
import io.netty.handler.ssl.ApplicationProtocolConfig.SelectorFailureBehavior;
import io.netty.handler.ssl.ApplicationProtocolNames;
import io.netty.handler.ssl.ClientAuth;
import io.netty.handler.ssl.JdkSslContext;
import io.netty.handler.ssl.SupportedCipherSuiteFilter;
import io.netty.util.AsciiString;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.concurrent.ConcurrentHashMap;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;

/**
 * Limits the connections of the gRPC API, with or without TLS: gRPC has no limit. It uses an
 * internal type of gRPC, as the peer port does (design/adr/0019).
 *
 * <p>A connection counts towards the share of the application that makes its first call. Until then
 * it may have to give way to a newer one.
 */
final class GrpcConnections implements InternalProtocolNegotiator.ProtocolNegotiator {

  /** The connections of one application, as for HTTP. The shares of others come on top. */
  static final int MAX_CONNECTIONS = 256;

  private static final SharedLimit LIMIT = new SharedLimit(MAX_CONNECTIONS, 8, 8);

  /** Leaves room for connections that have yet to make their first call. */
  static final int MAX_OPEN = (int) LIMIT.max() + 64;

  /** Leaves room for others when one machine opens as many as it can, with TLS only. A guess. */
  static final int MAX_PER_ADDRESS = 64;

  private final InternalProtocolNegotiator.ProtocolNegotiator inner;
  private final int maxPerAddress;

  /** Open connections by address; guarded by this. */
  private final Map<String, Integer> open = new HashMap<>();

  /** Connections without an application, oldest first; guarded by this. */
  private final SequencedMap<Ends, Channel> unclaimed = new LinkedHashMap<>();

  /** The application of each other connection; changed only under the lock of this. */
  private final Map<Ends, String> claimed = new ConcurrentHashMap<>();

  /** The number of connections of each application that has any; guarded by this. */
  private final Map<String, Long> used = new HashMap<>();

  /** Identifies a connection by what its calls know of it. */
  private record Ends(@Nullable SocketAddress local, @Nullable SocketAddress remote) {
    static Ends of(Attributes transport) {
      return new Ends(
          transport.get(Grpc.TRANSPORT_ATTR_LOCAL_ADDR),
          transport.get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR));
    }

    String host() {
      return remote instanceof InetSocketAddress address
          ? address.getAddress().getHostAddress()
          : "";
    }
  }

  /**
   * @param context keys for TLS; without them only programs of this machine can connect
   */
  GrpcConnections(Optional<SSLContext> context) {
    this.inner =
        context.map(GrpcConnections::tls).orElseGet(InternalProtocolNegotiators::serverPlaintext);
    this.maxPerAddress = context.isPresent() ? MAX_PER_ADDRESS : Integer.MAX_VALUE;
  }

  private static InternalProtocolNegotiator.ProtocolNegotiator tls(SSLContext context) {
    return InternalProtocolNegotiators.serverTls(
        new JdkSslContext(
            context,
            false,
            null,
            SupportedCipherSuiteFilter.INSTANCE,
            new ApplicationProtocolConfig(
                Protocol.ALPN,
                SelectorFailureBehavior.NO_ADVERTISE,
                SelectedListenerFailureBehavior.ACCEPT,
                ApplicationProtocolNames.HTTP_2),
            ClientAuth.NONE,
            null,
            false));
  }

  @Override
  public AsciiString scheme() {
    return inner.scheme();
  }

  @Override
  public ChannelHandler newHandler(GrpcHttp2ConnectionHandler grpc) {
    TightFrames.install(grpc);
    ChannelHandler next = inner.newHandler(grpc);
    return new ChannelInboundHandlerAdapter() {
      @Override
      public void handlerAdded(ChannelHandlerContext context) {
        if (admits(context.channel())) {
          context.pipeline().replace(this, null, next);
        } else {
          var _ = context.close();
        }
      }
    };
  }

  /** Whether to accept a connection. It stops counting when it closes. */
  private boolean admits(Channel channel) {
    Ends ends = new Ends(channel.localAddress(), channel.remoteAddress());
    Channel evicted = null;
    synchronized (this) {
      if (open.getOrDefault(ends.host(), 0) == maxPerAddress) {
        return false;
      }
      if (connections() == MAX_OPEN) {
        evicted = unclaimed.pollFirstEntry().getValue();
      }
      open.merge(ends.host(), 1, Integer::sum);
      unclaimed.put(ends, channel);
    }
    if (evicted != null) {
      var _ = evicted.close();
    }
    var _ = channel.closeFuture().addListener(closed -> leave(ends));
    return true;
  }

  /**
   * Counts the connection of a call towards an application's share, unless it has an owner.
   *
   * @return false if there is no room, so the caller must refuse the call and then {@link
   *     #disconnect}
   */
  boolean claim(Attributes transport, ShareOwner owner) {
    Ends ends = Ends.of(transport);
    if (claimed.containsKey(ends)) {
      return true;
    }
    synchronized (this) {
      if (LIMIT.admits(owner, used) && unclaimed.remove(ends) != null) {
        claimed.put(ends, owner.name());
        used.merge(owner.name(), 1L, Long::sum);
      }
      return claimed.containsKey(ends);
    }
  }

  /** Closes a connection without an owner, as soon as its calls have ended. */
  void disconnect(Attributes transport) {
    Channel channel;
    synchronized (this) {
      channel = unclaimed.get(Ends.of(transport));
    }
    if (channel != null) {
      var _ = channel.close();
    }
  }

  synchronized int connections() {
    return unclaimed.size() + claimed.size();
  }

  private synchronized void leave(Ends ends) {
    unclaimed.remove(ends);
    String application = claimed.remove(ends);
    if (application != null) {
      used.computeIfPresent(application, (_, count) -> count == 1 ? null : count - 1);
    }
    open.computeIfPresent(ends.host(), (_, count) -> count == 1 ? null : count - 1);
  }

  @Override
  public void close() {
    inner.close();
  }
}
