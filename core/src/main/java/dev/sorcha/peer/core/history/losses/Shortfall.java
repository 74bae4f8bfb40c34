package dev.sorcha.peer.core.history.losses;

import dev.sorcha.peer.core.boundary.HistoryPage;
import dev.sorcha.peer.core.boundary.LogPosition;
import dev.sorcha.peer.core.boundary.Loss;
import dev.sorcha.peer.core.boundary.OptionalInstant;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.model.TxId;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;

/**
 * What a neighbour's log has shown that this node may have missed. Other neighbours may still
 * supply it, so it becomes a loss only after their logs were read. Until then the cursor stays
 * before it.
 */
public final class Shortfall {

  /** Limit for the remembered IDs. If they all arrive, any further ones are a possible loss. */
  private static final int MAX_IDS = HistoryPage.MAX;

  /** Limit for the ranges that keep their source. Further copies count as the neighbour's own. */
  private static final int MAX_SOURCES = 64;

  /** Ranges that are judged alike, and so can be merged. */
  private record Key(PeerId log, Optional<PeerId> source) {}

  private final PeerId peer;
  private final Instant since;
  private final LinkedHashSet<TxId> ids = new LinkedHashSet<>();
  private long count;

  /** The last position concerned in the neighbour's log. */
  private LogPosition through = LogPosition.NONE;

  private final LinkedHashMap<Key, SkippedRange> ranges = new LinkedHashMap<>();
  private final LinkedHashMap<Long, Loss> passedOn = new LinkedHashMap<>();
  private OptionalInstant restoredAt = OptionalInstant.NONE;

  public Shortfall(PeerId peer, Instant now) {
    this.peer = peer;
    this.since = now;
  }

  public Instant since() {
    return since;
  }

  /** Adds transactions of a page whose bodies the neighbour no longer has. */
  public void addMissing(Set<TxId> missing, LogPosition pageEnd, Instant storedBy) {
    if (missing.size() > MAX_IDS - ids.size()) {
      add(new SkippedRange(peer, pageEnd, storedBy));
    }
    count += missing.stream().filter(id -> !ids.contains(id)).count();
    missing.stream().limit(MAX_IDS - ids.size()).forEach(ids::add);
    through = pageEnd;
  }

  /** Adds a range of the neighbour's log, or one that the neighbour has passed over in another. */
  public void add(SkippedRange range) {
    Optional<SkippedRange.Copy> copy = range.copy().filter(_ -> ranges.size() < MAX_SOURCES);
    ranges.merge(
        new Key(range.log(), copy.map(SkippedRange.Copy::source)),
        new SkippedRange(range.log(), range.through(), range.storedBy(), copy),
        SkippedRange::extendedBy);
    if (range.log().equals(peer) && range.through().position() >= through.position()) {
      through = range.through();
    }
  }

  /** Adds a loss of the neighbour. Beyond the limit, its later ones are reported anyway. */
  public void addLoss(Loss loss) {
    passedOn.put(loss.id(), loss);
    if (passedOn.size() > Loss.MAX) {
      passedOn.pollFirstEntry();
    }
  }

  /** Adds the unknown records that a restore has removed from the neighbour's log. */
  public void addRestore(LogPosition pageEnd, Instant at) {
    restoredAt = OptionalInstant.of(at);
    through = pageEnd;
  }

  /** The part of the neighbour's log that is concerned. */
  public SkippedRange range() {
    return new SkippedRange(peer, through, since);
  }

  /** The transactions to look up before {@link #judge}. */
  public List<TxId> ids() {
    return List.copyOf(ids);
  }

  /**
   * A loss after all.
   *
   * @param ids all its transactions, or none if some of them are unknown
   */
  public record Lost(Loss loss, List<TxId> ids) {}

  /**
   * Returns what is lost after all.
   *
   * @param lacking those of the {@link #ids} that the store still lacks
   * @param isCovered whether this node has dealt with a loss of the neighbour by now
   * @param isNoGap judges a range by the cursors that this node has by now
   * @param completeUntil when this node last had everything of another log
   */
  public List<Lost> judge(
      List<TxId> lacking,
      Predicate<Loss> isCovered,
      Predicate<SkippedRange> isNoGap,
      OptionalInstant completeUntil,
      RandomGenerator random) {
    List<Lost> losses = new ArrayList<>();
    passedOn.values().stream()
        .filter(isCovered.negate())
        .forEach(loss -> losses.add(new Lost(loss, List.of())));
    boolean isPossible = restoredAt.isAfter(completeUntil);
    for (SkippedRange range : ranges.values().stream().filter(isNoGap.negate()).toList()) {
      if (range.log().equals(peer)) {
        isPossible = true;
      } else {
        losses.add(
            new Lost(new Loss(random.nextLong(), range.log(), range.through(), 0, 0), List.of()));
      }
    }
    if (!lacking.isEmpty() || isPossible) {
      long certain = lacking.size() == ids.size() && !lacking.isEmpty() ? count : lacking.size();
      boolean areAllKnown = !isPossible && count == ids.size();
      losses.add(
          new Lost(
              new Loss(random.nextLong(), peer, through, certain, 0),
              areAllKnown ? lacking : List.of()));
    }
    return losses;
  }
}
