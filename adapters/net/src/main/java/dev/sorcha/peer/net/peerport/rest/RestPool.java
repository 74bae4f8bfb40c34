package dev.sorcha.peer.net.peerport.rest;

import dev.sorcha.peer.core.model.PeerAddress;
import dev.sorcha.peer.net.peerport.RestStatusException;
import dev.sorcha.peer.net.peerport.link.OutboundQueue;
import io.netty.channel.EventLoop;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import javax.net.ssl.SSLException;

/**
 * The connections to one peer over HTTP/1.1, and the requests that wait for one. A request is
 * repeated once if its connection was closed before the peer read it. Waiting requests are bounded
 * in bytes, as on a link. Everything runs on one event loop.
 */
final class RestPool implements RestConnection.Owner {

  /** Most connections to one peer. A guess. */
  private static final int MAX_CONNECTIONS = 4;

  /** Opens a connection. */
  interface Opener {
    RestConnection open(PeerAddress address, RestConnection.Owner owner) throws SSLException;
  }

  final RestFetch.Abilities abilities = new RestFetch.Abilities();

  private final PeerAddress address;
  private final Opener opener;
  private final EventLoop loop;
  private final ArrayDeque<RestExchange> waiting = new ArrayDeque<>();
  private final List<RestConnection> connections = new ArrayList<>();
  private boolean closing;

  RestPool(PeerAddress address, Opener opener, EventLoop loop) {
    this.address = address;
    this.opener = opener;
    this.loop = loop;
  }

  void make(RestExchange exchange) {
    long bytes = exchange.message.content().size();
    for (RestExchange each : waiting) {
      bytes += each.message.content().size();
    }
    if (bytes > OutboundQueue.MAX_BYTES && !waiting.isEmpty()) {
      exchange.fail(new RestStatusException(503, "too many bytes wait for this peer"));
      return;
    }
    setDeadline(exchange);
    waiting.add(exchange);
    pump();
  }

  private void setDeadline(RestExchange exchange) {
    exchange.hasAdvanced = false;
    exchange.deadline =
        loop.schedule(() -> late(exchange), exchange.deadlineMillis, TimeUnit.MILLISECONDS);
  }

  private void late(RestExchange exchange) {
    if (exchange.hasAdvanced) {
      setDeadline(exchange);
      return;
    }
    waiting.remove(exchange);
    exchange.fail(new TimeoutException("no answer in time"));
    // Its connection must close, or it would give the late answer to the next request.
    for (RestConnection connection : List.copyOf(connections)) {
      connection.closeIfHolds(exchange);
    }
  }

  private void pump() {
    waiting.removeIf(RestExchange::isOver);
    for (RestConnection connection : List.copyOf(connections)) {
      if (connection.isIdle() && !waiting.isEmpty()) {
        connection.send(waiting.remove());
      }
    }
    long connecting = connections.stream().filter(RestConnection::isConnecting).count();
    while (connecting < waiting.size() && connections.size() < MAX_CONNECTIONS) {
      try {
        connections.add(opener.open(address, this));
        connecting++;
      } catch (SSLException unusable) {
        failAll(unusable);
        return;
      }
    }
    if (closing && waiting.isEmpty()) {
      connections.stream()
          .filter(RestConnection::isIdle)
          .toList()
          .forEach(connection -> connection.close(new IOException("hung up")));
    }
  }

  @Override
  public void onIdle(RestConnection connection) {
    pump();
  }

  @Override
  public void onClosed(
      RestConnection connection, boolean secured, Optional<RestExchange> pending, Throwable why) {
    connections.remove(connection);
    pending.ifPresent(exchange -> {
      if (connection.answeredOnce() && !exchange.sentBefore && !exchange.isOver()) {
        exchange.sentBefore = true;
        waiting.addFirst(exchange);
      } else {
        exchange.fail(why);
      }
    });
    if (!secured) {
      failAll(why);
    } else {
      pump();
    }
  }

  private void failAll(Throwable why) {
    List<RestExchange> all = List.copyOf(waiting);
    waiting.clear();
    all.forEach(exchange -> exchange.fail(why));
  }

  /** Adds a connection on which a dial was answered. */
  void adopt(RestConnection connection) {
    connection.handOver(this);
    connections.add(connection);
  }

  /** Closes idle connections at once, and the others after their requests. */
  void hangUp() {
    closing = true;
    pump();
  }

  /** Fails all requests and closes all connections. */
  void close() {
    failAll(new IOException("the node stops"));
    List.copyOf(connections).forEach(each -> each.close(new IOException("the node stops")));
  }
}
