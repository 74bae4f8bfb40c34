package dev.sorcha.peer.core.model;

import java.util.List;
import java.util.Optional;

/**
 * The description of a peer, by itself or by others: the original services' {@code PeerInfo}.
 *
 * @param id the peer
 * @param host IP literal or DNS name, or empty for "the address that you see"
 * @param port port of the peer, or 0 if it cannot be dialled
 * @param transports the original services' {@code supported_protocols}, at most 8
 * @param capabilities capabilities of the peer
 * @param path as in {@link PeerAddress}: empty unless the peer is reached by a WebSocket
 */
public record PeerInfo(
    PeerId id,
    String host,
    int port,
    List<Transport> transports,
    Capabilities capabilities,
    String path) {

  public PeerInfo {
    if (port < 0 || port > 65_535) {
      throw new IllegalArgumentException("port: " + port + " (expected: 0..65535)");
    }
    if (host.length() > 255) {
      throw new IllegalArgumentException(
          "host: " + host.length() + " characters (expected: <= 255)");
    }
    transports = List.copyOf(transports);
  }

  /** Describes a peer that is not reached by a WebSocket. */
  public PeerInfo(
      PeerId id, String host, int port, List<Transport> transports, Capabilities capabilities) {
    this(id, host, port, transports, capabilities, "");
  }

  /** Whether the description holds a complete address. */
  public boolean hasAddress() {
    return port != 0 && !host.isBlank();
  }

  /** The address of the peer, if the description holds a complete one. */
  public Optional<PeerAddress> address() {
    return !hasAddress() ? Optional.empty() : Optional.of(new PeerAddress(host, port, path));
  }

  /** A copy with another host, such as the observed one. */
  public PeerInfo withHost(String observed) {
    return new PeerInfo(id, observed, port, transports, capabilities);
  }

  /** A copy with another address. */
  public PeerInfo at(PeerAddress address) {
    return new PeerInfo(
        id, address.host(), address.port(), transports, capabilities, address.path());
  }

  /** A copy with other capabilities. */
  public PeerInfo with(Capabilities others) {
    return new PeerInfo(id, host, port, transports, others, path);
  }
}
