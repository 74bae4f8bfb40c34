package dev.sorcha.peer.api.httpserver;

import java.io.IOException;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import org.eclipse.jetty.http.HttpFields;
import org.eclipse.jetty.io.Connection;
import org.eclipse.jetty.io.EndPoint;
import org.eclipse.jetty.io.IdleTimeout;
import org.eclipse.jetty.io.ssl.SslConnection;
import org.eclipse.jetty.server.Connector;
import org.eclipse.jetty.server.Request;
import org.eclipse.jetty.server.Response;
import org.jspecify.annotations.Nullable;

/**
 * Keeps room for new connections: above {@value #MAX_KEPT}, a new connection closes the longest
 * idle one. An application with a large pool thus cannot lock an operator out. Connections with a
 * pending request or stream stay open, and up to {@link #MAX_USED} those that were used within five
 * seconds: their next request may be on its way.
 *
 * <p>A full listener opens no connection. So above {@link #MAX_USED}, a timer makes room too, and a
 * further request is the last one of its connection.
 */
final class IdleConnectionEvictor implements Connection.Listener {

  /** Leaves a pool of 100 connections alone. A guess. */
  static final int MAX_KEPT = 128;

  /** Leaves some of {@link HttpListener#MAX_CONNECTIONS} for others. */
  static final int MAX_USED = HttpListener.MAX_CONNECTIONS - 16;

  private static final int UNUSED_MILLIS = 5_000;

  /** Even a crowded listener waits this long: a client needs a moment to send its request. */
  private static final int MIN_IDLE_MILLIS = 2_000;

  private static final Duration SWEEP_INTERVAL = Duration.ofMillis(100);

  private final Connector connector;
  private final AtomicBoolean isSweeping = new AtomicBoolean();

  /** Connections with a request that is not answered completely. */
  private final Set<Connection> busy = ConcurrentHashMap.newKeySet();

  IdleConnectionEvictor(Connector connector) {
    this.connector = connector;
  }

  /** Keeps the connection of a request open until the response is complete. */
  static void keepOpen(Request request, Response response) {
    Connector connector = request.getConnectionMetaData().getConnector();
    Objects.requireNonNull(connector.getBean(IdleConnectionEvictor.class))
        .onRequest(request, response);
  }

  private void onRequest(Request request, Response response) {
    Connection connection = request.getConnectionMetaData().getConnection();
    busy.add(connection);
    if (isCrowded()) {
      response.getHeaders().put(HttpFields.CONNECTION_CLOSE);
    }
    Request.addCompletionListener(request, _ -> busy.remove(connection));
  }

  @Override
  public void onOpened(Connection opened) {
    if (!(opened instanceof SslConnection) && connector.getConnectedEndPoints().size() > MAX_KEPT) {
      evict();
    }
  }

  private boolean isCrowded() {
    return connector.getConnectedEndPoints().size() > MAX_USED;
  }

  private void evict() {
    List<EndPoint> open =
        connector.getConnectedEndPoints().stream().filter(EndPoint::isOpen).toList();
    int excess = open.size() - MAX_USED;
    open.stream()
        .filter(it -> isIdle(http(it)))
        .map(it -> new Idle(it, idleMillis(it)))
        .filter(idle -> idle.millis() >= (excess > 0 ? MIN_IDLE_MILLIS : UNUSED_MILLIS))
        .sorted(Comparator.comparingLong(Idle::millis).reversed())
        .filter(idle -> !hasUnreadInput(idle.endPoint()))
        .limit(Math.max(1, excess))
        .forEach(idle -> idle.endPoint().close());
    if (isCrowded() && isSweeping.compareAndSet(false, true)) {
      connector.getScheduler().schedule(this::sweep, SWEEP_INTERVAL);
    }
  }

  private record Idle(EndPoint endPoint, long millis) {}

  private void sweep() {
    isSweeping.set(false);
    evict();
  }

  /** Returns the connection of HTTP, which is inside that of TLS. */
  private static @Nullable Connection http(EndPoint open) {
    return open.getConnection() instanceof SslConnection tls
        ? tls.getSslEndPoint().getConnection()
        : open.getConnection();
  }

  private boolean isIdle(@Nullable Connection connection) {
    return connection != null && !busy.contains(connection);
  }

  /** A busy node may take seconds to read a request that has arrived. */
  private static boolean hasUnreadInput(EndPoint open) {
    try {
      return open.getTransport() instanceof SocketChannel channel
          && channel.socket().getInputStream().available() > 0;
    } catch (IOException closed) {
      return false;
    }
  }

  private static long idleMillis(EndPoint open) {
    return open instanceof IdleTimeout watched ? watched.getIdleFor() : 0;
  }
}
