package dev.sorcha.peer.core.peers;

import dev.sorcha.peer.core.boundary.Effects;
import dev.sorcha.peer.core.model.PeerAddress;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.model.PeerInfo;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;

/** Names peers of the table to dial: lost ones, randomly chosen ones, and near ones. */
public final class Candidates {

  private final PeerTable table;
  private final Reachable reachable;
  private final PeerChecks checks;
  private final RandomGenerator random;

  Candidates(PeerTable table, Reachable reachable, PeerChecks checks, RandomGenerator random) {
    this.table = table;
    this.reachable = reachable;
    this.checks = checks;
    this.random = random;
  }

  /**
   * Lost peers to dial, at most {@code max}, regardless of other links.
   *
   * <p>Rationale: in a long partition both sides fill their links with peers of their own. Nodes
   * that dial only for lack of links would never dial across again, and the partition would stay.
   */
  public List<PeerInfo> lost(int max, Instant now, Predicate<PeerId> engaged) {
    reachable.lost().removeIf(peer -> table.find(peer).isEmpty());
    return reachable.lost().stream()
        .flatMap(peer -> table.find(peer).stream())
        .filter(row -> isFree(row, engaged, now))
        .limit(Math.max(0, max))
        .map(row -> row.info)
        .toList();
  }

  /**
   * How many of these links count as links into the network. A small network with a full mesh may
   * turn out to be one attacker's; its links must not keep the node from dialling others.
   */
  public int countedLinks(Collection<PeerAddress> dialled) {
    return Selection.counted(table, dialled);
  }

  /**
   * Peers to dial, at most {@code max}. The anchors of the last run go first, then random peers
   * from both halves of the table, in net groups without a link.
   *
   * @param everybody whether the network is small enough for a full mesh
   * @param dialled addresses of the links that this node dialled
   */
  public List<PeerInfo> draw(
      int max,
      boolean everybody,
      Collection<PeerAddress> dialled,
      Predicate<PeerId> engaged,
      Instant now) {
    return max <= 0
        ? List.of()
        : new Selection(table, dialled, everybody, random)
            .draw(max, row -> isFree(row, engaged, now));
  }

  /**
   * The nearest of some random peers, if it is much nearer than the others. If too few of them have
   * been measured, the node measures some more for the next call.
   *
   * @param than latency to beat; empty: that of the median candidate
   * @param dialled addresses of the links that this node dialled
   */
  public Optional<PeerInfo> nearest(
      Optional<Duration> than,
      Collection<PeerAddress> dialled,
      Predicate<PeerId> engaged,
      Instant now,
      Effects out) {
    Selection selection = new Selection(table, dialled, false, random);
    Nearest nearest =
        new Nearest(
            table.draw(
                Nearest.PROBED, row -> row.failures == 0 && isFree(row, engaged, now), random));
    nearest.unmeasured().forEach(row -> checks.checkSoon(row.info.id(), now, out));
    return nearest.find(than, selection::hasSlot).map(row -> row.info);
  }

  /**
   * The latency of a peer. It includes handshakes, so only values of this method compare with each
   * other.
   */
  public Optional<Duration> distance(PeerId peer) {
    return table.find(peer).flatMap(row -> row.distance);
  }

  /** All peers with an address, regardless of their pauses. */
  public List<PeerInfo> all(Predicate<PeerId> excluded) {
    return table.rows().stream()
        .map(row -> row.info)
        .filter(it -> it.hasAddress() && !excluded.test(it.id()))
        .toList();
  }

  private static boolean isFree(PeerRecord row, Predicate<PeerId> engaged, Instant now) {
    return row.info.hasAddress() && !row.retryAt.isAfter(now) && !engaged.test(row.info.id());
  }
}
