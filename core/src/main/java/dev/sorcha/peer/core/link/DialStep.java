package dev.sorcha.peer.core.link;

import dev.sorcha.peer.core.model.Protocol;

/** The steps of a dial, in the order in which they are tried. */
enum DialStep {
  STREAM(Protocol.GRPC_STREAM, "stream"),
  UNARY(Protocol.GRPC, "unary"),
  /** Asks the peer to turn a REST connection into an ordinary link. */
  UPGRADE(Protocol.REST, "link over REST"),
  REST(Protocol.REST, "REST");

  final Protocol transport;

  /** The name for people. */
  final String word;

  DialStep(Protocol transport, String word) {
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
