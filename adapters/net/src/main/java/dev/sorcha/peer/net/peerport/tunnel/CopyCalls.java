package dev.sorcha.peer.net.peerport.tunnel;

import dev.sorcha.peer.base.lifecycle.Errors;
import dev.sorcha.peer.base.loop.CoreInbox;
import dev.sorcha.peer.core.boundary.Effect;
import dev.sorcha.peer.core.boundary.Frame;
import dev.sorcha.peer.core.boundary.Input;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.net.peerport.NetworkHeader;
import dev.sorcha.peer.net.peerport.PeerAuthorizer;
import dev.sorcha.peer.net.peerport.Statuses;
import dev.sorcha.peer.net.peerport.codec.TunnelCodec;
import dev.sorcha.peer.net.tls.PeerTls;
import dev.sorcha.peer.wire.tunnel.ConfirmResponse;
import dev.sorcha.peer.wire.tunnel.PeerCopiesGrpc;
import io.grpc.ClientInterceptors;
import io.grpc.ManagedChannel;
import io.grpc.stub.StreamObserver;
import io.netty.channel.EventLoopGroup;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLException;

/**
 * Asks members through tunnels to confirm copies. Calls to one member share a tunnel, which is
 * closed after a failure or when it has been unused for a while. One thread owns all state.
 */
final class CopyCalls {

  /** A handshake costs about 5 KB, so a tunnel that is in regular use stays open. A guess. */
  private static final long IDLE_SECONDS = 120;

  private static final int MAX_RESPONSE_BYTES = 4 << 10;

  private static final class Connection {
    final ManagedChannel channel;
    final PeerTls.Dial tls;
    final NetworkHeader.OfChannel network;
    long usedAtNanos;
    boolean hasAnswered;

    Connection(ManagedChannel channel, PeerTls.Dial tls, NetworkHeader.OfChannel network) {
      this.channel = channel;
      this.tls = tls;
      this.network = network;
    }
  }

  private final PeerTls tls;
  private final TunnelEnds ends;
  private final PeerAuthorizer authorizer;
  private final CoreInbox inbox;
  private final EventLoopGroup sockets;
  private final ScheduledExecutorService owner;

  /** Only the core's calls add to it, and it calls a few members at a time. */
  private final Map<PeerId, Connection> open = new ConcurrentHashMap<>();

  CopyCalls(
      PeerTls tls,
      TunnelEnds ends,
      PeerAuthorizer authorizer,
      CoreInbox inbox,
      EventLoopGroup sockets,
      ScheduledExecutorService owner) {
    this.tls = tls;
    this.ends = ends;
    this.authorizer = authorizer;
    this.inbox = inbox;
    this.sockets = sockets;
    this.owner = owner;
  }

  void ask(Effect.AskCopies ask) {
    later(() -> call(ask), 0);
  }

  private void call(Effect.AskCopies ask) {
    Connection connection;
    try {
      connection = connectionTo(ask.member());
    } catch (SSLException unusable) {
      inbox.put(new Input.CopiesNotTold(ask.call(), ask.member(), Errors.messageOf(unusable)));
      return;
    }
    connection.usedAtNanos = System.nanoTime();
    PeerCopiesGrpc.newStub(ClientInterceptors.intercept(connection.channel, connection.network))
        .withDeadlineAfter(TunnelDials.DEADLINE_SECONDS, TimeUnit.SECONDS)
        .confirm(
            TunnelCodec.request(ask.ids()),
            new StreamObserver<>() {
              private ConfirmResponse response = ConfirmResponse.getDefaultInstance();

              @Override
              public void onNext(ConfirmResponse received) {
                response = received;
              }

              @Override
              public void onCompleted() {
                later(() -> onAnswered(ask, connection, response), 0);
              }

              @Override
              public void onError(Throwable error) {
                later(() -> onFailed(ask, connection, error), 0);
              }
            });
  }

  private Connection connectionTo(PeerId member) throws SSLException {
    Connection known = open.get(member);
    if (known != null) {
      return known;
    }
    PeerTls.Dial dial = tls.dial(Optional.of(member));
    TunnelEnd.Opener opener = ends.to(member, Frame.Tunnel.Purpose.MEMBER);
    Connection made =
        new Connection(
            TunnelDials.open(opener, dial, MAX_RESPONSE_BYTES, sockets),
            dial,
            new NetworkHeader.OfChannel(tls.rules(), dial));
    open.put(member, made);
    later(() -> closeIfIdle(member, made), IDLE_SECONDS);
    return made;
  }

  private void onAnswered(Effect.AskCopies ask, Connection connection, ConfirmResponse response) {
    if (!connection.hasAnswered) {
      connection.hasAnswered = true;
      authorizer.onAnsweredInTunnel(ask.member(), connection.tls);
    }
    inbox.put(new Input.CopiesTold(ask.call(), ask.member(), TunnelCodec.states(response)));
  }

  /** A tunnel that has worked may be broken or show an old certificate, so a new one is tried. */
  private void onFailed(Effect.AskCopies ask, Connection connection, Throwable error) {
    close(ask.member(), connection);
    if (connection.hasAnswered) {
      call(ask);
    } else {
      String detail = Statuses.failure(error).detail();
      inbox.put(new Input.CopiesNotTold(ask.call(), ask.member(), detail));
    }
  }

  private void closeIfIdle(PeerId member, Connection connection) {
    long left =
        IDLE_SECONDS - TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - connection.usedAtNanos);
    if (left <= 0) {
      close(member, connection);
    } else if (!connection.channel.isShutdown()) {
      later(() -> closeIfIdle(member, connection), left);
    }
  }

  private void close(PeerId member, Connection connection) {
    open.remove(member, connection);
    connection.channel.shutdownNow();
  }

  private void later(Runnable task, long seconds) {
    try {
      var _ = owner.schedule(task, seconds, TimeUnit.SECONDS);
    } catch (RejectedExecutionException stopping) {
      // The core has stopped, so nothing waits for the outcome.
    }
  }

  /** Closes all tunnels. Any thread may call it. */
  void close() {
    open.forEach(this::close);
  }
}
