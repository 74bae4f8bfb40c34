package dev.sorcha.peer.net.peerport.limits;

import dev.sorcha.peer.base.loop.CoreInbox;
import dev.sorcha.peer.core.boundary.Input;
import dev.sorcha.peer.core.model.PeerId;
import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPipeline;
import io.netty.handler.ssl.SslHandler;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import javax.net.ssl.SSLPeerUnverifiedException;

/**
 * Reports the bytes that arrive from each peer to the core, and stops reading when the core says
 * so. Counts what TCP delivers, on accepted and dialled connections of all protocols.
 *
 * <p>Only connections that have received {@value #REPORTED_IF_SLOW} bytes are known here. {@link
 * ConnectionLimiter} bounds their number.
 */
public final class ReadMeters {

  /** Bytes between two reports. A guess: 25 reports a second at the default limit. */
  static final int REPORTED = 64 << 10;

  /** A slow line is reported once a second, so that the core can tell it from a silent one. */
  private static final int REPORTED_IF_SLOW = 2 << 10;

  private static final long SLOW_NANOS = TimeUnit.SECONDS.toNanos(1);

  private final CoreInbox inbox;
  private final Function<X509Certificate, PeerId> identify;
  private final ConcurrentHashMap<PeerId, Set<Meter>> meters = new ConcurrentHashMap<>();

  /**
   * @param identify derives the peer ID from a certificate
   */
  public ReadMeters(CoreInbox inbox, Function<X509Certificate, PeerId> identify) {
    this.inbox = inbox;
    this.identify = identify;
  }

  /** Adds a meter below TLS. */
  public void install(ChannelPipeline pipeline) {
    pipeline.addFirst(new Meter());
  }

  /** Stops reading from all connections of a peer for this time. */
  public void stop(PeerId peer, Duration time) {
    long until = System.nanoTime() + time.toNanos();
    meters.getOrDefault(peer, Set.of()).forEach(meter -> meter.stopUntil(until));
  }

  private final class Meter extends ChannelDuplexHandler {

    private Optional<PeerId> peer = Optional.empty();
    private long unreported;
    private long reportedAt = System.nanoTime();
    private volatile Optional<ChannelHandlerContext> context = Optional.empty();

    // Only for the thread of the connection:

    private boolean stopped;
    private long until;

    /** Whether Netty reads by itself after the pause, and whether a handler has asked for data. */
    private boolean automatic;

    private boolean asked;

    @Override
    public void handlerAdded(ChannelHandlerContext added) {
      context = Optional.of(added);
    }

    @Override
    public void channelRead(ChannelHandlerContext from, Object message) {
      if (message instanceof ByteBuf bytes) {
        unreported += bytes.readableBytes();
        if (unreported >= REPORTED
            || (unreported >= REPORTED_IF_SLOW && System.nanoTime() - reportedAt >= SLOW_NANOS)) {
          report(from);
        }
      }
      from.fireChannelRead(message);
    }

    private void report(ChannelHandlerContext from) {
      if (peer.isEmpty()) {
        peer = peerOf(from.pipeline());
        peer.ifPresent(id ->
            meters.compute(
                id,
                (_, known) -> {
                  Set<Meter> all = known == null ? ConcurrentHashMap.newKeySet() : known;
                  all.add(this);
                  return all;
                }));
      }
      if (peer.isPresent()) {
        inbox.put(new Input.BytesRead(peer.get(), unreported));
        unreported = 0;
        reportedAt = System.nanoTime();
      }
    }

    /** The peer whose key secures the connection; empty before the end of the handshake. */
    private Optional<PeerId> peerOf(ChannelPipeline pipeline) {
      SslHandler tls = pipeline.get(SslHandler.class);
      try {
        return tls == null || !tls.handshakeFuture().isSuccess()
            ? Optional.empty()
            : Optional.of(
                identify.apply(
                    (X509Certificate) tls.engine().getSession().getPeerCertificates()[0]));
      } catch (SSLPeerUnverifiedException nobody) {
        return Optional.empty();
      }
    }

    @Override
    public void channelInactive(ChannelHandlerContext from) {
      if (unreported > 0) {
        report(from);
      }
      peer.ifPresent(id ->
          meters.computeIfPresent(
              id,
              (_, known) -> {
                known.remove(this);
                return known.isEmpty() ? null : known;
              }));
      from.fireChannelInactive();
    }

    void stopUntil(long nanos) {
      context.ifPresent(at -> at.executor().execute(() -> stop(at, nanos)));
    }

    private void stop(ChannelHandlerContext at, long nanos) {
      boolean isLater = !stopped || nanos - until > 0;
      until = isLater ? nanos : until;
      if (!stopped) {
        stopped = true;
        asked = false;
        automatic = at.channel().config().isAutoRead();
        at.channel().config().setAutoRead(false);
        resumeLater(at);
      }
    }

    private void resumeLater(ChannelHandlerContext at) {
      var _ =
          at.executor().schedule(() -> resume(at), until - System.nanoTime(), TimeUnit.NANOSECONDS);
    }

    private void resume(ChannelHandlerContext at) {
      if (until - System.nanoTime() > 0) {
        resumeLater(at);
        return;
      }
      stopped = false;
      if (automatic) {
        at.channel().config().setAutoRead(true);
      } else if (asked) {
        at.read();
      }
    }

    /** Called by handlers that want data, and by Netty when one turns automatic reading on. */
    @Override
    public void read(ChannelHandlerContext at) {
      if (!stopped) {
        at.read();
        return;
      }
      asked = true;
      if (at.channel().config().isAutoRead()) {
        automatic = true;
        at.channel().config().setAutoRead(false);
      }
    }
  }
}
