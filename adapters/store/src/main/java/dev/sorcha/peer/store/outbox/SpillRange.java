package dev.sorcha.peer.store.outbox;

import dev.sorcha.peer.core.boundary.Holder;
import dev.sorcha.peer.core.boundary.SpillGroup;
import dev.sorcha.peer.core.model.NetGroup;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.store.log.LogRecord;
import dev.sorcha.peer.store.log.SegmentEntry;
import dev.sorcha.peer.store.sql.Sql;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * A range of the log in which every submission is in the outbox, and a row of the table {@code
 * spill}.
 *
 * @param first the sequence of its first submission
 * @param last the sequence of its last submission
 * @param count the number of submissions; the log may have transactions of peers between them
 * @param since when the first one was accepted
 * @param holders the peers that have acknowledged all of them
 */
public record SpillRange(
    long first, long last, int count, long bytes, Instant since, List<Holder> holders) {

  private static final Pattern HOLDER = Pattern.compile("([0-9a-f]{64}) (-?[0-9]{1,18}) (.+)");

  /** Whether a record is the first one of a transaction that was submitted to this node. */
  static boolean isSubmission(SegmentEntry entry) {
    return entry.is(LogRecord.OWN) && !entry.is(LogRecord.RETURNED);
  }

  /** Returns a test for the records in some ranges, which are keyed by their first sequences. */
  public static Predicate<SegmentEntry> within(NavigableMap<Long, SpillRange> ranges) {
    return entry -> {
      Map.Entry<Long, SpillRange> range =
          isSubmission(entry) ? ranges.floorEntry(entry.position()) : null;
      return range != null && entry.position() <= range.getValue().last;
    };
  }

  static Set<PeerId> peersOf(List<Holder> holders) {
    return holders.stream().map(Holder::peer).collect(Collectors.toSet());
  }

  boolean isHeldBy(List<Holder> others) {
    return holders.size() == others.size()
        && (holders.isEmpty() || peersOf(holders).equals(peersOf(others)));
  }

  /** Joins this range with the one that follows it. */
  SpillRange plus(SpillRange next) {
    return new SpillRange(first, next.last, count + next.count, bytes + next.bytes, since, holders);
  }

  SpillGroup asGroup() {
    return new SpillGroup(holders, count, bytes, first, since);
  }

  /**
   * Reads all ranges by their first sequences. A database may lack the table until it is migrated.
   */
  public static NavigableMap<Long, SpillRange> readAll(Connection on) throws SQLException {
    NavigableMap<Long, SpillRange> ranges = new TreeMap<>();
    if (Sql.number(on, "SELECT count(*) FROM pragma_table_info('backlog')") > 0) {
      Sql.each(
          on,
          "SELECT first_sequence, last_sequence, entries, bytes, queued_at, holders FROM backlog",
          row -> ranges.put(row.getLong(1), of(row)));
    }
    return ranges;
  }

  static List<Holder> parseHolders(String column) {
    List<Holder> holders = new ArrayList<>();
    for (Matcher line = HOLDER.matcher(column); line.find(); ) {
      Instant since = Instant.ofEpochMilli(Long.parseLong(line.group(2)));
      holders.add(new Holder(new PeerId(line.group(1)), new NetGroup(line.group(3)), since));
    }
    return holders;
  }

  private static SpillRange of(ResultSet row) throws SQLException {
    return new SpillRange(
        row.getLong(1),
        row.getLong(2),
        row.getInt(3),
        row.getLong(4),
        Instant.ofEpochMilli(row.getLong(5)),
        parseHolders(row.getString(6)));
  }

  /** Replaces all rows, within the open transaction. */
  static void writeAll(Connection on, Collection<SpillRange> ranges, SpillUsage usage)
      throws SQLException {
    Map<Long, String> lines = usage.linesFor(ranges);
    Sql.update(on, "DELETE FROM backlog");
    Sql.updateEach(
        on,
        "INSERT INTO backlog VALUES (?, ?, ?, ?, ?, ?, ?)",
        List.copyOf(ranges),
        it ->
            List.of(
                it.first,
                it.last,
                it.count,
                it.bytes,
                it.since,
                it.holdersAsText(),
                lines.getOrDefault(it.first, "")));
  }

  private String holdersAsText() {
    return holders.stream()
        .map(it -> it.peer().hex() + " " + it.since().toEpochMilli() + " " + it.group().name())
        .collect(Collectors.joining("\n"));
  }
}
