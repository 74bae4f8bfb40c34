package dev.sorcha.peer.core.health;

import dev.sorcha.peer.core.boundary.NodeStatus.Connection;
import dev.sorcha.peer.core.boundary.NodeStatus.PeerView;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.model.Transport;
import java.util.List;
import java.util.Map;

/**
 * How a connected peer is reached, and what would improve that.
 *
 * @param path the transport, as in {@link PeerView#path}
 * @param carrier direct, proxy, websocket or websocket+proxy; empty if the peer has dialled
 * @param hasTriedStream whether this node has asked the peer for a stream
 */
public record PeerRoute(
    PeerId peer, String path, String carrier, Connection connection, boolean hasTriedStream) {

  /**
   * Returns the routes of the reachable peers.
   *
   * @param carriers the carrier of this node's link to each peer, or of its last dial
   */
  public static List<PeerRoute> of(List<PeerView> peers, Map<PeerId, String> carriers) {
    return peers.stream()
        .filter(PeerView::reachable)
        .map(peer -> {
          PeerId id = peer.info().id();
          boolean isInbound = peer.path().equals("stream in") || peer.path().equals("polled");
          return new PeerRoute(
              id,
              peer.path(),
              isInbound ? "" : carriers.getOrDefault(id, ""),
              peer.connection(),
              peer.transports().stream()
                  .anyMatch(tried -> tried.transport() == Transport.GRPC_STREAM));
        })
        .toList();
  }

  /** Whether the peer has a link, on whichever transport. */
  public boolean isLinked() {
    return connection.isLinked();
  }

  boolean isDirect() {
    return carrier.isEmpty() || carrier.equals("direct");
  }

  /** Describes the route, such as "a stream through the proxy". */
  public String words() {
    String transport =
        switch (path) {
          case "stream in" -> "a stream that the peer opened";
          case "unary" -> "unary calls";
          case "rest" -> isLinked() ? "a stream over REST" : "REST";
          case "polled" -> "a stream over REST that the peer opened";
          default -> "a stream";
        };
    return transport
        + switch (carrier) {
          case "" -> "";
          case "direct" -> " on a direct connection";
          case "proxy" -> " through the proxy";
          case "websocket" -> " in a WebSocket";
          case "websocket+proxy" -> " in a WebSocket through the proxy";
          default -> " through a " + carrier;
        };
  }

  /**
   * Returns what would improve the route. It is empty for a link, which has every feature.
   *
   * @param streamsPreferred whether this node's settings let it begin with a stream
   */
  public String fix(boolean streamsPreferred) {
    if (isLinked()) {
      return "";
    }
    if (connection.refusesStreams()) {
      return "that peer offers no streams, so only other software there can give it one";
    }
    if (streamsPreferred && !hasTriedStream) {
      return "run 'sorcha-peer netcheck' on that peer, which opens no stream";
    }
    return streamsPreferred
        ? "let HTTP/2 connections through the firewall or proxy, or give that peer a wss://"
            + " address"
        : "remove Communication.PreferredProtocol, so that this node opens streams";
  }
}
