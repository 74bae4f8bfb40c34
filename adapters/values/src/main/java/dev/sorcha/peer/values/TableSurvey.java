package dev.sorcha.peer.values;

import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.store.StoreException;
import dev.sorcha.peer.topics.context.Neighbourhood;
import dev.sorcha.peer.topics.context.TopicContext;
import dev.sorcha.peer.topics.order.Origin;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Finds the copies that are oversized, incomplete or overdue. It reads them from the file, so a
 * restart hides none. Only the worker's thread uses it.
 */
final class TableSurvey {

  /** An owner repeats within a minute of getting a link, and its snapshot may take a while. */
  static final Duration GRACE = Duration.ofMinutes(5);

  private static final Duration INTERVAL = Duration.ofMinutes(1);

  /** A survey reads all tables, so changes cause at most one in this time. */
  private static final Duration MIN_INTERVAL = Duration.ofSeconds(1);

  private static final int TABLES_PER_PAGE = 256;

  private final TopicContext context;
  private final ValueFile file;
  private final ValueStatus status;

  /** Since when each origin with an overdue table could have been heard. */
  private Map<PeerId, Long> silentSince = Map.of();

  private long surveyedAt;

  TableSurvey(TopicContext context, ValueFile file, ValueStatus status) {
    this.context = context;
    this.file = file;
    this.status = status;
    this.surveyedAt = context.nanos().getAsLong() - INTERVAL.toNanos();
  }

  /** Takes one turn, and returns the nanoseconds until the next one is due. */
  long work() throws StoreException {
    long now = context.nanos().getAsLong();
    long left = surveyedAt + (status.needsSurvey() ? MIN_INTERVAL : INTERVAL).toNanos() - now;
    if (left > 0) {
      return left;
    }
    status.onSurveyed(survey(now));
    surveyedAt = now;
    return INTERVAL.toNanos();
  }

  private Values.Survey survey(long now) throws StoreException {
    Values.Tally oversized = Values.Tally.NONE;
    Values.Tally incomplete = Values.Tally.NONE;
    Values.Tally unexplained = Values.Tally.NONE;
    int overdue = 0;
    Map<PeerId, Long> silent = new HashMap<>();
    Optional<Neighbourhood> neighbours = Optional.empty();
    PeerId own = context.ownId();
    long millis = context.wallClock().millis();
    for (List<Table> page = after("", ""); !page.isEmpty(); page = after(page.getLast().id())) {
      for (Table table : page) {
        PeerId origin = table.id().origin();
        if (origin.equals(own)) {
          continue;
        }
        if (!table.notes().excess().isEmpty()) {
          oversized = oversized.plus(table);
        } else if (!table.isComplete()) {
          incomplete = incomplete.plus(table);
        }
        if (ValueRule.isOverdue(table, millis)) {
          overdue++;
          neighbours = neighbours.or(() -> Optional.of(context.neighbours().now()));
          if (isInReach(origin, neighbours.orElseThrow())) {
            long since = silentSince.getOrDefault(origin, now);
            silent.put(origin, since);
            unexplained = now - since >= GRACE.toNanos() ? unexplained.plus(table) : unexplained;
          }
        }
      }
    }
    silentSince = silent;
    return new Values.Survey(oversized, incomplete, overdue, unexplained);
  }

  /** A leaf may be off for days, and only its own hub knows that it is not. */
  private boolean isInReach(PeerId id, Neighbourhood neighbours) {
    Origin origin = context.origins().apply(id);
    return origin.leaf().isEmpty()
        ? neighbours.hasLink()
        : neighbours.leaves().stream().map(context.origins()).anyMatch(it -> it.id().equals(id));
  }

  private List<Table> after(TableId id) throws StoreException {
    return after(id.topic(), id.origin().hex());
  }

  private List<Table> after(String topic, String origin) throws StoreException {
    return file.query(rows -> rows.tablesAfter(topic, origin, TABLES_PER_PAGE));
  }
}
