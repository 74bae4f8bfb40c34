package dev.sorcha.peer.topics.index;

import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.store.StoreException;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * What the index holds of each origin that is no stranger. Only the indexer's thread uses it.
 *
 * <p>Entries from before the start are counted in steps, so the sums can be too low at first.
 * Invariant: the sums cover exactly the entries after {@link #uncountedThrough}.
 */
public final class OriginTotals {
  /** The limit for members. In an open network, further origins are not counted. */
  private static final int MAX_ORIGINS = 10_000;

  /** The sums of one origin. */
  public record Total(long envelopes, long bytes) {}

  private final IndexFile file;
  private final Map<PeerId, Total> totals = new LinkedHashMap<>();
  private long uncountedThrough;

  OriginTotals(IndexFile file, long lastPosition) {
    this.file = file;
    this.uncountedThrough = lastPosition;
  }

  /** Counts some more of the entries from before the start, the newest first. */
  public void countEarlier(int max) throws StoreException {
    if (uncountedThrough > 0) {
      List<IndexEntry> entries =
          file.query(on ->
              IndexRows.select(
                  on, "WHERE last <= ? ORDER BY last DESC LIMIT ?", uncountedThrough, max));
      uncountedThrough = entries.size() < max ? 0 : entries.getLast().last() - 1;
      entries.forEach(this::onAdded);
    }
  }

  void onAdded(IndexEntry entry) {
    count(entry, 1);
  }

  void onDeleted(IndexEntry entry) {
    count(entry, -1);
  }

  private void count(IndexEntry entry, long sign) {
    if (entry.last() <= uncountedThrough || MessageSelection.isOfStrangers(entry.listing())) {
      return;
    }
    Total before = totals.getOrDefault(entry.origin(), new Total(0, 0));
    Total after = new Total(before.envelopes() + sign, before.bytes() + sign * entry.sizeBytes());
    if (after.envelopes() <= 0) {
      totals.remove(entry.origin());
    } else if (before.envelopes() > 0 || totals.size() < MAX_ORIGINS) {
      totals.put(entry.origin(), after);
    }
  }

  /**
   * The origins with the most bytes and with the most envelopes, both of which retention limits.
   */
  public static List<Map.Entry<PeerId, Total>> leadersOf(Map<PeerId, Total> all) {
    return Stream.of(
            Comparator.comparingLong(Total::bytes), Comparator.comparingLong(Total::envelopes))
        .flatMap(order -> all.entrySet().stream().max(Map.Entry.comparingByValue(order)).stream())
        .toList();
  }

  public Map<PeerId, Total> byOrigin() {
    return Collections.unmodifiableMap(totals);
  }
}
