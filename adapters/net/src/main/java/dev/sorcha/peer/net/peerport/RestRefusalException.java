package dev.sorcha.peer.net.peerport;

import dev.sorcha.peer.core.boundary.Exclusion;

/** A peer refused this node's certificate or network over HTTP/1.1. Never leaves this package. */
public final class RestRefusalException extends Exception {

  private static final long serialVersionUID = 1L;

  private final Exclusion why;
  private final String removal;

  public RestRefusalException(Exclusion why, String detail, String removal) {
    super(detail, null, false, false);
    this.why = why;
    this.removal = removal;
  }

  Exclusion why() {
    return why;
  }

  /** The unverified removal that the peer sent, or empty. */
  String removal() {
    return removal;
  }
}
