package dev.sorcha.peer.topics.leaves;

import dev.sorcha.peer.core.boundary.Comparison;
import dev.sorcha.peer.core.health.TopicFacts;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.store.StoreException;
import dev.sorcha.peer.topics.index.StrandTable;
import dev.sorcha.peer.topics.order.NumberRange;
import dev.sorcha.peer.topics.order.RecoveryRule;
import dev.sorcha.peer.topics.order.StrandKey;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * The strands that stayed incomplete after their leaf had supplied what it could. One is reported
 * until its messages arrive, or for a day. Finding the same loss again does not prolong that. Only
 * the indexer's thread changes them.
 */
public final class UnrecoveredStrands {
  private static final Duration LIFETIME = Duration.ofDays(1);

  /** With a limit for each leaf, one that invents losses cannot displace those of others. */
  private static final int MAX_PER_LEAF = 4;

  private static final int LEAVES_PER_REVIEW = 8;

  /**
   * @param lost see {@link RecoveryRule#lastMessagesOf}
   * @param storedThrough the end of the log then. What the leaf supplied may not be indexed before
   *     that is
   */
  record Shortfall(
      StrandKey strand,
      Comparison.Target target,
      List<NumberRange> lost,
      TopicFacts.Unrecovered facts,
      long storedThrough,
      long foundAtNanos) {
    boolean isRecent(long nanos) {
      return nanos - foundAtNanos < LIFETIME.toNanos();
    }
  }

  /** By origin, so for at most all members. The one that is reviewed next comes first. */
  private final LinkedHashMap<PeerId, List<Shortfall>> found = new LinkedHashMap<>();

  private final Map<PeerId, List<TopicFacts.Unrecovered>> confirmed = new LinkedHashMap<>();
  private volatile List<TopicFacts.Unrecovered> reported = List.of();

  UnrecoveredStrands() {}

  void add(Shortfall shortfall) {
    StrandKey strand = shortfall.strand();
    List<Shortfall> ofLeaf = found.computeIfAbsent(strand.origin(), _ -> new ArrayList<>());
    ofLeaf.removeIf(it -> it.strand().equals(strand) && !it.lost().containsAll(shortfall.lost()));
    if (ofLeaf.stream().noneMatch(it -> it.strand().equals(strand))) {
      ofLeaf.add(shortfall);
      if (ofLeaf.size() > MAX_PER_LEAF) {
        ofLeaf.removeFirst();
      }
    }
  }

  /** Looks at the strands of a few leaves. All that is ready must have been delivered. */
  public void review(StrandTable strands, long indexedThrough, long nanos) throws StoreException {
    for (PeerId origin : found.keySet().stream().limit(LEAVES_PER_REVIEW).toList()) {
      List<Shortfall> remaining = new ArrayList<>();
      for (Shortfall shortfall : found.getOrDefault(origin, List.of())) {
        if (strands.read(
            shortfall.strand(), it -> RecoveryRule.staysIncomplete(it, shortfall.target()))) {
          remaining.add(shortfall);
        }
      }
      if (remaining.isEmpty()) {
        found.remove(origin);
        confirmed.remove(origin);
      } else {
        found.putLast(origin, remaining);
        confirmed.put(
            origin,
            remaining.stream()
                .filter(it -> it.storedThrough() <= indexedThrough && it.isRecent(nanos))
                .map(Shortfall::facts)
                .toList());
      }
    }
    reported = confirmed.values().stream().flatMap(List::stream).toList();
  }

  /** Any thread may call this. */
  public List<TopicFacts.Unrecovered> reported() {
    return reported;
  }
}
