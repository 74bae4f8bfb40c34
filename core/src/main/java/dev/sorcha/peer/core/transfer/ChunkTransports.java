package dev.sorcha.peer.core.transfer;

import dev.sorcha.peer.core.model.PeerAddress;
import dev.sorcha.peer.core.model.PeerId;

/** How a peer can serve chunks at the moment. */
public interface ChunkTransports {

  /** The way to get chunks from a peer. */
  Choice to(PeerId peer);

  /** A way to get chunks. */
  sealed interface Choice {

    /** Frames on a link: any chunk, each checked against the manifest. */
    record Link() implements Choice {}

    /** All chunks in order, by one call of the original services. */
    record Stream(PeerAddress at) implements Choice {}

    /** One chunk per call, over REST. */
    record Ranges(PeerAddress at) implements Choice {}

    /** Chunks cannot be fetched from this peer at present. */
    record None() implements Choice {}
  }
}
