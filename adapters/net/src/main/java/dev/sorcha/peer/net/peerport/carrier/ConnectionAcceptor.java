package dev.sorcha.peer.net.peerport.carrier;

import dev.sorcha.peer.base.config.FrontEndSettings.Header;
import dev.sorcha.peer.core.model.Hosts;
import dev.sorcha.peer.net.peerport.codec.SocketAddresses;
import dev.sorcha.peer.net.peerport.limits.ConnectionLimiter;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.codec.ProtocolDetectionState;
import io.netty.handler.codec.haproxy.HAProxyMessage;
import io.netty.handler.codec.haproxy.HAProxyMessageDecoder;
import io.netty.handler.codec.haproxy.HAProxyProtocolException;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.util.AttributeKey;
import io.netty.util.ReferenceCountUtil;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Takes an incoming connection up to the first byte of the peer's TLS. It finds the peer's address,
 * which a front end may report, and applies the limits of that address.
 */
public final class ConnectionAcceptor {

  private static final Logger LOG = LoggerFactory.getLogger(ConnectionAcceptor.class);
  private static final AttributeKey<String> PEER_HOST = AttributeKey.valueOf("sorcha.peer-host");

  /** Room for the extensions of a version 2 header, which are ignored. */
  private static final int MAX_TLV_BYTES = 2 << 10;

  private static final long WARNING_INTERVAL_NANOS = TimeUnit.HOURS.toNanos(1);

  private final FrontEnds frontEnds;
  private final ConnectionLimiter limiter;

  /** The time of the last warning for each of the few reasons; guarded by this. */
  private final Map<String, Long> warnedAt = new HashMap<>();

  public ConnectionAcceptor(FrontEnds frontEnds, ConnectionLimiter limiter) {
    this.frontEnds = frontEnds;
    this.limiter = limiter;
  }

  /** Returns the peer's IP address, or an empty string if an intermediary hides it. */
  public static String peerHost(Channel channel) {
    return Objects.requireNonNullElse(channel.attr(PEER_HOST).get(), "");
  }

  /** Adds handlers to the beginning of a new connection's pipeline, unless a limit refuses it. */
  public boolean accept(Channel channel) {
    Preamble preamble = new Preamble(channel);
    if (!limiter.admits(channel) || !preamble.admitsSocket()) {
      return false;
    }
    channel.pipeline().addFirst(new WebSocketAcceptor(preamble::admitsUpgrade), preamble);
    if (preamble.header == Header.PROXY_PROTOCOL) {
      // The header is mandatory. If it were optional, a front end that sends none would seem to
      // work, while its clients could send their own.
      channel.pipeline().addFirst(new ZeroPortRewriter(), new HAProxyMessageDecoder(MAX_TLV_BYTES));
    }
    return true;
  }

  private synchronized void warn(String source, String reason) {
    long now = System.nanoTime();
    Long last = warnedAt.get(reason);
    if (last == null || now - last >= WARNING_INTERVAL_NANOS) {
      warnedAt.put(reason, now);
      LOG.warn(
          "front-end-mismatch from={} reason=\"{}\" hint=\"if this is your front end, check"
              + " NetworkAddress.FrontEnds and NetworkAddress.FrontEndHeader\"",
          source,
          reason);
    }
  }

  /** Handles what precedes TLS on one connection. */
  private final class Preamble extends ChannelInboundHandlerAdapter {

    private final Channel channel;
    private final String source;
    private final Header header;

    Preamble(Channel channel) {
      this.channel = channel;
      this.source = SocketAddresses.host(channel.remoteAddress());
      this.header = frontEnds.headerFrom(source);
    }

    boolean admitsSocket() {
      return header != Header.NONE || admitsPeer(frontEnds.isIntermediary(source) ? "" : source);
    }

    boolean admitsUpgrade(HttpHeaders headers) {
      return switch (header) {
        case X_FORWARDED_FOR -> admitsClient(ForwardedHeaders.xForwardedFor(headers));
        case FORWARDED -> admitsClient(ForwardedHeaders.forwarded(headers));
        case PROXY_PROTOCOL -> true;
        case NONE -> {
          if (!Hosts.isLoopback(source)) {
            warn(source, "all clients of this web server share the limits of one address");
          }
          // A WebSocket always comes from a web server.
          channel.attr(PEER_HOST).set("");
          yield true;
        }
      };
    }

    private boolean admitsClient(List<String> hops) {
      if (hops.isEmpty()) {
        warn(source, "the request lacks the header with the client's address");
      }
      return admitsPeer(frontEnds.clientOf(source, hops));
    }

    /** Peers with an unknown address share the limits of their intermediary. */
    private boolean admitsPeer(String host) {
      // A second request in the same packet must not be counted again.
      return channel.attr(PEER_HOST).setIfAbsent(host) == null
          && limiter.admitsFrom(channel, host.isEmpty() ? source : host);
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
      if (message instanceof HAProxyMessage proxied) {
        String client = Objects.requireNonNullElse(proxied.sourceAddress(), "");
        proxied.release();
        if (!admitsClient(List.of(ForwardedHeaders.address(client)))) {
          var _ = context.close();
        }
      } else if (message instanceof ByteBuf bytes && channel.isOpen() && admitsTls(bytes)) {
        limiter.onHandshake(channel);
        context.fireChannelRead(bytes);
        if (!context.isRemoved()) {
          context.pipeline().remove(this);
        }
      } else {
        ReferenceCountUtil.release(message);
        var _ = context.close();
      }
    }

    private boolean admitsTls(ByteBuf first) {
      if (HAProxyMessageDecoder.detectProtocol(first).state() == ProtocolDetectionState.DETECTED) {
        warn(source, "the connection has an unexpected PROXY header");
        return false;
      }
      // A node on the machine of a web server may connect directly, without a header.
      return channel.hasAttr(PEER_HOST) || admitsPeer("");
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
      if (cause instanceof HAProxyProtocolException) {
        warn(source, "the connection lacks a valid PROXY header");
        var _ = context.close();
      } else {
        context.fireExceptionCaught(cause);
      }
    }
  }
}
