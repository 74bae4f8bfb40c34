package dev.sorcha.peer.core.wiring.connections;

import dev.sorcha.peer.core.boundary.Effects;
import dev.sorcha.peer.core.boundary.Timer;
import dev.sorcha.peer.core.link.LinkConfig;
import dev.sorcha.peer.core.link.Links;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.peers.Candidates;
import dev.sorcha.peer.core.peers.PeerDirectory;
import dev.sorcha.peer.core.wiring.dialling.Dialling;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;

/**
 * Replaces half of the randomly chosen links by links to near peers, one at a time. Transactions
 * then mostly take short hops, and a few long ones (design/adr/0035). Networks with a full mesh, or
 * in one place, do not need this.
 *
 * <pre>
 *   a peer is much nearer than others ──dial──► there is a link ──next look──► one that it replaces is closed
 * </pre>
 */
public final class NearLinks {

  /** The node replaces at most one link in this time. */
  private static final Duration PAUSE = Duration.ofSeconds(30);

  /** Pause between searches once there are enough near links. A guess. */
  private static final Duration LONG_PAUSE = Duration.ofMinutes(5);

  private final LinkConfig config;
  private final Links links;
  private final Candidates candidates;
  private final Dialling dialling;
  private final PeerLifecycle lifecycle;

  /** Peers that this node dialled because they are near. */
  private final LinkedHashSet<PeerId> near = new LinkedHashSet<>();

  private Optional<PeerId> dialled = Optional.empty();

  public NearLinks(
      LinkConfig config,
      Links links,
      PeerDirectory directory,
      Dialling dialling,
      PeerLifecycle lifecycle) {
    this.config = config;
    this.links = links;
    this.candidates = directory.candidates();
    this.dialling = dialling;
    this.lifecycle = lifecycle;
  }

  public void onStarted(Effects out) {
    out.schedule(PAUSE, new Timer.NearDue());
  }

  public void onDue(Instant now, Effects out) {
    List<PeerId> own = links.streams().oldestDialled(Integer.MAX_VALUE);
    near.retainAll(own);
    Optional<PeerId> came = dialled.filter(own::contains);
    dialled = Optional.empty();
    if (came.isPresent()) {
      near.add(came.get());
      makeRoom(own, now, out);
    } else if (!dialling.isWhole(now) && own.size() >= config.outbound()) {
      // A near peer beats the median at first, and the farthest near link once there are enough.
      Optional<Duration> worst =
          isEnough() ? farthest().flatMap(candidates::distance) : Optional.empty();
      dialled = dialling.dialNear(worst, now, out);
    }
    boolean rests = isEnough() && dialled.isEmpty();
    out.schedule(rests ? LONG_PAUSE : PAUSE, new Timer.NearDue());
  }

  private boolean isEnough() {
    return near.size() >= config.outbound() / 2;
  }

  private Optional<PeerId> farthest() {
    return near.stream()
        .max(Comparator.comparing(peer -> candidates.distance(peer).orElse(Duration.ZERO)));
  }

  /**
   * Closes the farthest near link if there are too many near ones, and otherwise the youngest other
   * link: an attacker cannot buy age.
   */
  private void makeRoom(List<PeerId> own, Instant now, Effects out) {
    if (own.size() <= config.outbound()) {
      return;
    }
    List<PeerId> others = new ArrayList<>(own);
    others.removeAll(near);
    boolean tooMany = near.size() > config.outbound() / 2;
    Optional<PeerId> goes =
        tooMany || others.isEmpty() ? farthest() : Optional.of(others.getLast());
    goes.ifPresent(peer -> {
      near.remove(peer);
      lifecycle.leaveIfSpare(peer, "replaced by a nearer peer", now, out);
    });
  }
}
