package dev.sorcha.peer.core.peers;

import dev.sorcha.peer.core.model.PeerId;
import java.util.Collection;
import java.util.LinkedHashSet;

/** The reachable peers, and the lost peers that should become reachable again. */
final class Reachable {

  private final LinkedHashSet<PeerId> up = new LinkedHashSet<>();

  /** Lost peers, in the order of their loss. */
  private final LinkedHashSet<PeerId> lost = new LinkedHashSet<>();

  private boolean anybodyEver;

  void onUp(PeerId peer) {
    anybodyEver = true;
    up.add(peer);
    lost.remove(peer);
  }

  void onDown(PeerId peer) {
    up.remove(peer);
  }

  /** Marks a peer to be dialled again, regardless of other links. */
  void markLost(PeerId peer) {
    lost.add(peer);
  }

  /**
   * Removes a peer from the lost ones.
   *
   * @return whether the peer was lost
   */
  boolean forget(PeerId peer) {
    return lost.remove(peer);
  }

  boolean isUp(PeerId peer) {
    return up.contains(peer);
  }

  int count() {
    return up.size();
  }

  /** Whether the node has reached any peer since its start. */
  boolean anybodyEver() {
    return anybodyEver;
  }

  Collection<PeerId> up() {
    return up;
  }

  Collection<PeerId> lost() {
    return lost;
  }
}
