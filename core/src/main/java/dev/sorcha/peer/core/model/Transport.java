package dev.sorcha.peer.core.model;

import java.util.Optional;

/** The transports to a peer, best first, with their names on the wire of the original services. */
public enum Transport {
  GRPC_STREAM("GrpcStream"),
  GRPC("Grpc"),
  REST("Rest");

  private final String wireName;

  Transport(String wireName) {
    this.wireName = wireName;
  }

  /** The name in {@code supported_protocols}. */
  public String wireName() {
    return wireName;
  }

  /**
   * The protocol with this wire name, in any case; empty for an unknown name, which may be newer
   * than this node.
   */
  public static Optional<Transport> ofWireName(String name) {
    for (Transport transport : values()) {
      if (transport.wireName.equalsIgnoreCase(name)) {
        return Optional.of(transport);
      }
    }
    return Optional.empty();
  }
}
