package dev.sorcha.peer.core.boundary;

import dev.sorcha.peer.core.model.PeerId;
import java.time.Instant;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.LongStream;

/**
 * The unfinished reads for which the store keeps the IDs that leave its log.
 *
 * @param searches oldest first
 * @param backlogs by the log that they come from
 * @param releasedThrough no log can still list an ID that left this node's log up to this position
 */
public record IdHolds(List<Search> searches, Map<PeerId, Backlog> backlogs, long releasedThrough) {

  public static final IdHolds NONE = new IdHolds(List.of(), Collections.emptyMap(), 0);

  public IdHolds {
    searches = List.copyOf(searches);
    backlogs = Collections.unmodifiableMap(new LinkedHashMap<>(backlogs));
  }

  /**
   * The search for transactions that one log could not supply.
   *
   * @param noticedAt when this node last noticed that it lacks some
   * @param after the position of this node's log after which it keeps every ID
   * @param since how far back this node recognised transactions when the search began; none for no
   *     limit
   * @param surelySince the same with a margin, for a log in which it has no cursor
   * @param stored the number of transactions that it has stored since
   * @param losses the IDs of the recorded losses; empty while other neighbours are being asked
   * @param incomplete the logs that have left something out meanwhile
   */
  public record Search(
      Instant noticedAt,
      long after,
      OptionalInstant since,
      OptionalInstant surelySince,
      long stored,
      List<Long> losses,
      List<PeerId> incomplete) {

    public Search {
      losses = List.copyOf(losses);
      incomplete = List.copyOf(incomplete);
    }
  }

  /**
   * A log with old transactions, which this node has not read to its end.
   *
   * @param after the position of this node's log after which it keeps the IDs
   * @param since the rest of that log lists nothing older
   * @param keptSince the same with a margin, because other logs date the same transactions
   *     differently
   * @param overtakers the number of new transactions that this node has stored meanwhile
   */
  public record Backlog(
      long after, OptionalInstant since, OptionalInstant keptSince, long overtakers) {}

  /** The store keeps the IDs of own transactions and of those after this time; empty for none. */
  public Optional<Instant> keepsSince() {
    return searches.isEmpty()
        ? backlogs.values().stream()
            .map(Backlog::keptSince)
            .min(Comparator.naturalOrder())
            .map(OptionalInstant::orEpoch)
        : Optional.of(Instant.MIN);
  }

  /** The position of this node's log after which some IDs are needed; the maximum if none are. */
  public long neededAfter() {
    return LongStream.concat(
            searches.stream().mapToLong(Search::after),
            backlogs.values().stream().mapToLong(Backlog::after))
        .min()
        .orElse(Long.MAX_VALUE);
  }
}
