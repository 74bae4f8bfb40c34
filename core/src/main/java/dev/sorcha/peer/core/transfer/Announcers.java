package dev.sorcha.peer.core.transfer;

import dev.sorcha.peer.core.model.PeerId;
import java.util.LinkedHashMap;

/**
 * Peers that have announced large transactions: how many each has announced, at most {@link
 * TransferConfig#knownPerPeer}, and whether and how fast they serve them.
 */
final class Announcers {

  /** Failures without a success in between, after which a peer counts as doubtful. */
  private static final int DOUBTFUL = 2;

  private final TransferConfig config;
  private final LinkedHashMap<PeerId, Side> sides = new LinkedHashMap<>();

  private static final class Side {
    final ChunkWindow window;
    int announced;
    int unserved;

    Side(ChunkWindow window) {
      this.window = window;
    }
  }

  Announcers(TransferConfig config) {
    this.config = config;
  }

  /** Whether the peer may announce another one. */
  boolean hasRoom(PeerId peer) {
    Side side = sides.get(peer);
    return side == null || side.announced < config.knownPerPeer();
  }

  /** Adds a transaction to the peer's count. Returns the window that its transfers share. */
  ChunkWindow onSource(PeerId peer) {
    Side side = sides.computeIfAbsent(peer, any -> new Side(new ChunkWindow(config)));
    side.announced++;
    return side.window;
  }

  /** Decrements the peer's count; a peer without transactions is removed. */
  void onSourceGone(PeerId peer) {
    Side side = sides.get(peer);
    if (side != null) {
      side.announced--;
      if (side.announced == 0) {
        sides.remove(peer);
      }
    }
  }

  void onPeerDown(PeerId peer) {
    sides.remove(peer);
  }

  void onServed(PeerId peer) {
    Side side = sides.get(peer);
    if (side != null) {
      side.unserved = 0;
    }
  }

  void onNotServed(PeerId peer) {
    Side side = sides.get(peer);
    if (side != null) {
      side.unserved++;
    }
  }

  boolean isDoubtful(PeerId peer) {
    Side side = sides.get(peer);
    return side != null && side.unserved >= DOUBTFUL;
  }
}
