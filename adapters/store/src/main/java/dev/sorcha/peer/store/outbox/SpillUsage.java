package dev.sorcha.peer.store.outbox;

import dev.sorcha.peer.core.boundary.Holder;
import dev.sorcha.peer.core.boundary.OutboxAccount;
import dev.sorcha.peer.core.boundary.OutboxUsage;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.store.sql.Sql;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * What each account has in each group of the spill. The sums are saved with the ranges, so that a
 * start need not read a record for each entry.
 *
 * <p>The row of a group's first range has the sums of the whole group.
 */
final class SpillUsage {

  private static final Pattern LINE =
      Pattern.compile("^([0-9a-f]{1,16}) ([0-9]{1,15}) ([0-9]{1,15})$", Pattern.MULTILINE);

  private final Map<Set<PeerId>, Map<OutboxAccount, OutboxUsage>> byHolders = new HashMap<>();

  SpillUsage(Connection on) throws SQLException {
    Sql.each(
        on,
        "SELECT holders, accounts FROM backlog",
        row -> parse(SpillRange.parseHolders(row.getString(1)), row.getString(2)));
  }

  private void parse(List<Holder> holders, String column) {
    for (Matcher line = LINE.matcher(column); line.find(); ) {
      add(
          holders,
          new OutboxAccount(Long.parseUnsignedLong(line.group(1), 16)),
          new OutboxUsage(Long.parseLong(line.group(2)), Long.parseLong(line.group(3))));
    }
  }

  void add(List<Holder> holders, OutboxAccount account, OutboxUsage change) {
    change.addTo(
        byHolders.computeIfAbsent(SpillRange.peersOf(holders), _ -> new TreeMap<>()), account);
  }

  Map<OutboxAccount, OutboxUsage> of(Set<PeerId> holders) {
    return byHolders.getOrDefault(holders, Map.of());
  }

  /**
   * Forgets the groups that have no range left, and with them any records that the log has lost.
   */
  void retainGroupsOf(Collection<SpillRange> ranges) {
    byHolders.keySet().retainAll(firstSequences(ranges).keySet());
  }

  /** Returns the lines to save, by the first sequence of the range that carries them. */
  Map<Long, String> linesFor(Collection<SpillRange> ranges) {
    Map<Long, String> lines = new HashMap<>();
    firstSequences(ranges).forEach((holders, first) -> lines.put(first, format(of(holders))));
    return lines;
  }

  private static String format(Map<OutboxAccount, OutboxUsage> usage) {
    StringBuilder text = new StringBuilder();
    usage.forEach((account, used) ->
        text.append(Long.toHexString(account.number()))
            .append(' ')
            .append(used.entries())
            .append(' ')
            .append(used.bytes())
            .append('\n'));
    return text.toString();
  }

  private static Map<Set<PeerId>, Long> firstSequences(Collection<SpillRange> ranges) {
    Map<Set<PeerId>, Long> first = new HashMap<>();
    ranges.forEach(it -> first.putIfAbsent(SpillRange.peersOf(it.holders()), it.first()));
    return first;
  }
}
