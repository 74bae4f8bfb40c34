package dev.sorcha.peer.net.peerport.fragments;

import dev.sorcha.peer.core.model.PeerId;
import java.util.LinkedHashMap;

/**
 * Keeps the incomplete frames of peers that have lost their link, until they return. Thread-safe.
 */
public final class InterruptedFrames {

  /** Four of the longest frames, or a chunk each of 64 peers. The oldest go first. A guess. */
  static final long MAX_BYTES = 4L << 20;

  private final LinkedHashMap<PeerId, Reassembly> kept = new LinkedHashMap<>();
  private long bytes;

  /** The last link to a peer has ended. */
  public synchronized void keep(PeerId peer, Reassembly ofLink) {
    if (ofLink.bytes() == 0) {
      return;
    }
    Reassembly copy = new Reassembly();
    restore(peer, copy);
    copy.inherit(ofLink);
    kept.put(peer, copy);
    bytes += copy.bytes();
    while (bytes > MAX_BYTES) {
      bytes -= kept.pollFirstEntry().getValue().bytes();
    }
  }

  /** Hands the frames of a peer to its new link. */
  public synchronized void restore(PeerId peer, Reassembly ofLink) {
    Reassembly earlier = kept.remove(peer);
    if (earlier != null) {
      bytes -= earlier.bytes();
      ofLink.inherit(earlier);
    }
  }
}
