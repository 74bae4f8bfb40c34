package dev.sorcha.peer.core.health;

import dev.sorcha.peer.core.boundary.Inventory;
import dev.sorcha.peer.core.boundary.NodeStatus;
import dev.sorcha.peer.core.boundary.NodeSummary;
import dev.sorcha.peer.core.boundary.OptionalInstant;
import dev.sorcha.peer.core.boundary.SharedSummary;
import dev.sorcha.peer.core.model.PeerId;
import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.function.Predicate;

/**
 * An archive's record of when it last had the same transactions as each of the others. Under
 * traffic no two inventories are equal at one moment, so it also compares its earlier ones.
 */
public final class ArchiveMatches {
  /** Three rounds of reconciliation, after which connected archives have exchanged everything. */
  private static final Duration IDLE_AFTER = Duration.ofSeconds(30);

  /** An archive that has been silent for longer is not compared. */
  private static final Duration MAX_SILENCE = Duration.ofSeconds(15);

  /** It has a row only for archives of which the node holds a summary. */
  private Map<PeerId, Long> matches = new LinkedHashMap<>();

  private Inventory last = Inventory.EMPTY;
  private OptionalInstant activeAt = OptionalInstant.NONE;

  /**
   * Compares the summaries of the others, and returns what this archive says in its own.
   *
   * @param hasHad whether it has recently had exactly the transactions of an inventory
   */
  public NodeSummary.ArchiveContents compare(
      NodeStatus status,
      Inventory own,
      Predicate<Inventory> hasHad,
      List<SharedSummary.Aged> summaries,
      Instant now) {
    if (!activeAt.isPresent() || !own.equals(last) || OwnSummary.behind(status) > 0) {
      activeAt = OptionalInstant.of(now);
    }
    last = own;
    Map<PeerId, Long> next = new LinkedHashMap<>();
    LongSummaryStatistics online = new LongSummaryStatistics();
    for (SharedSummary.Aged aged : summaries) {
      SharedSummary other = aged.shared();
      if (other.id().equals(status.self()) || !other.summary().archive()) {
        continue;
      }
      long match =
          other
              .summary()
              .contents()
              .map(NodeSummary.ArchiveContents::inventory)
              .filter(hasHad)
              .map(Inventory::transactions)
              .orElse(matches.getOrDefault(other.id(), 0L));
      next.put(other.id(), match);
      if (!other.leaving() && aged.silence().compareTo(MAX_SILENCE) < 0) {
        online.accept(match);
      }
    }
    matches = next;
    return new NodeSummary.ArchiveContents(
        own,
        !activeAt.isAfter(now.minus(IDLE_AFTER)),
        online.getCount() == 0 ? 0 : online.getMin());
  }
}
