package dev.sorcha.peer.core.link;

import dev.sorcha.peer.core.model.Transport;

/** The steps of a dial, in the order in which they are tried. */
enum DialStep {
  STREAM(Transport.GRPC_STREAM, "stream"),
  UNARY(Transport.GRPC, "unary"),
  /** Asks the peer to turn a REST connection into an ordinary link. */
  UPGRADE(Transport.REST, "link over REST"),
  REST(Transport.REST, "REST");

  final Transport transport;

  /** The name for people. */
  final String word;

  DialStep(Transport transport, String word) {
    this.transport = transport;
    this.word = word;
  }

  boolean opensLink() {
    return this == STREAM || this == UPGRADE;
  }

  /** Whether this is tried first, and does not give up a link for single calls. */
  boolean isBetterThan(DialStep other) {
    return compareTo(other) < 0 && (opensLink() || !other.opensLink());
  }
}
