package dev.sorcha.peer.core.gossip;

import dev.sorcha.peer.core.boundary.Pushed;

/**
 * The path of a body to this node.
 *
 * @param hops links that it has crossed; 0 at its origin, {@link Pushed#OLD} for that many or more
 * @param told number of peers that its origin pushed it to at once; 0 if unknown
 */
record BodyPath(int hops, int told) {

  /** Submitted at this node. */
  static final BodyPath ORIGIN = new BodyPath(0, 0);

  /** Requested by this node: its path is unknown. */
  static final BodyPath PULLED = new BodyPath(Pushed.OLD, 0);

  static BodyPath of(Pushed pushed) {
    return new BodyPath(pushed.hops(), pushed.told());
  }
}
