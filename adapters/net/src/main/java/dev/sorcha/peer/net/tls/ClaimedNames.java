package dev.sorcha.peer.net.tls;

import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.model.PeerName;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * The names that this node and its peers give themselves when they connect. Nobody has verified
 * them, so they are only for people to read. Thread-safe.
 */
public final class ClaimedNames {

  /** The peer that named itself longest ago comes first. */
  private final LinkedHashMap<PeerId, String> peers = new LinkedHashMap<>();

  private volatile String own = "";

  /** Returns the name that this node tells its peers, or an empty text. */
  public String own() {
    return own;
  }

  public void setOwn(String name) {
    own = PeerName.printable(name);
  }

  /** Remembers what a peer calls itself. A blank text or a peer ID is no name, and is ignored. */
  public void onClaim(PeerId peer, String claim) {
    String name = PeerName.printable(claim);
    if (name.isBlank() || PeerId.named(claim).isPresent()) {
      return;
    }
    synchronized (peers) {
      peers.putLast(peer, name);
      if (peers.size() > AdmittedPeers.MAX_PEERS) {
        peers.pollFirstEntry();
      }
    }
  }

  /** Returns the names of the peers. */
  public Map<PeerId, String> all() {
    synchronized (peers) {
      return new LinkedHashMap<>(peers);
    }
  }
}
