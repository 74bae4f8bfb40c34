package dev.sorcha.peer.core.link;

import dev.sorcha.peer.core.boundary.Effects;
import dev.sorcha.peer.core.boundary.Timer;
import dev.sorcha.peer.core.model.PeerId;
import java.time.Duration;
import java.time.Instant;

/**
 * Decides whether a node links to all known peers (full mesh), and which of two nodes dials the
 * other (design/adr/0035).
 *
 * <pre>
 *   a further peer is known ──rest──► smaller ids are left to dial us, we dial the others ──courtesy──► all are dialled
 * </pre>
 *
 * <p>A restarted node dials all peers of its table at once, because it may have another key, which
 * they cannot dial yet.
 */
public final class Mesh {

  /**
   * Time in which a peer with a smaller ID should dial this node. Otherwise both ends dial, and
   * every second handshake of a starting network is wasted. A guess.
   */
  private static final Duration COURTESY = Duration.ofSeconds(5);

  private final LinkConfig config;
  private final PeerId self;

  /** Number of known peers at the last update; -1 before the first. */
  private int knownBefore = -1;

  private Instant knownSince = Instant.EPOCH;

  public Mesh(LinkConfig config, PeerId self) {
    this.config = config;
    this.self = self;
  }

  /**
   * Updates the number of known peers. If it has grown, further choices of peers to dial are
   * scheduled.
   */
  public void onKnown(int known, Instant now, Effects out) {
    if (known > Math.max(0, knownBefore)) {
      if (knownBefore >= 0) {
        knownSince = now;
      }
      out.schedule(config.growthPause(), new Timer.DialDue());
      out.schedule(config.growthPause().plus(COURTESY), new Timer.DialDue());
    }
    knownBefore = known;
  }

  /**
   * Whether the network is small enough for a full mesh. The limit is higher once no new peer has
   * appeared for a while, because a growing network is soon too large.
   */
  public boolean isWhole(Instant now) {
    return knownBefore <= (rests(now) ? config.linkAllAtRestUpTo() : config.linkAllUpTo());
  }

  /** Whether the mesh is full, or becomes full unless the network keeps growing. */
  public boolean isWholeAtRest() {
    return fitsAtRest(knownBefore);
  }

  /** Whether nodes that know so many peers form a full mesh once no further one appears. */
  public boolean fitsAtRest(int known) {
    return known <= config.linkAllAtRestUpTo();
  }

  private boolean rests(Instant now) {
    return !knownSince.plus(config.growthPause()).isAfter(now);
  }

  /** Whether this node should leave a dial of the full mesh to the peer. */
  public boolean isLeftTo(PeerId peer, Instant now) {
    return peer.compareTo(self) < 0
        && knownSince.plus(config.growthPause()).plus(COURTESY).isAfter(now);
  }
}
