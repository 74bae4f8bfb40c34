package dev.sorcha.peer.core.boundary;

import dev.sorcha.peer.core.model.PeerAddress;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.model.Transport;

/**
 * Chooses the current transport to each peer. The link machine implements it; other machines only
 * name the peer.
 */
public interface Router {

  /** The transport to a peer. */
  Route route(PeerId peer);

  /** The transport for unary calls to this peer: gRPC, unless only REST has worked. */
  default Transport transport(PeerId peer) {
    return Transport.GRPC;
  }

  /** Whether a frame may be sent on a link. The link of a leaf carries only some kinds. */
  default boolean maySend(LinkId link, Frame frame) {
    return true;
  }

  /** A transport to a peer. */
  sealed interface Route {

    /** A stream. */
    record Stream(LinkId link, Dialect dialect) implements Route {}

    /** Unary calls to this address, by gRPC or REST. */
    record Unary(PeerAddress at, Transport transport) implements Route {}

    /** No transport; the loss of the peer is or will be reported to the state machines. */
    record None() implements Route {}
  }
}
