package dev.sorcha.peer.core.boundary;

import dev.sorcha.peer.core.model.PeerId;

/** The requester of several bodies that are being read from disk together. */
public sealed interface BodiesFor {

  /** Gossip, which pushes entries of the outbox. */
  record Offers() implements BodiesFor {}

  /** The server of hints, which sends them to this peer. */
  record Hints(PeerId peer) implements BodiesFor {}
}
