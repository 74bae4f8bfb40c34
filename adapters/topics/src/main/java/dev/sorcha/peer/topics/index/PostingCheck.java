package dev.sorcha.peer.topics.index;

import dev.sorcha.peer.topics.envelope.TopicFilter;
import java.sql.SQLException;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;

/** Compares the postings with the rows from which they are derived. */
final class PostingCheck {
  private static final MessageSelection ALL = new MessageSelection(TopicFilter.ALL, true);

  private record Content(long bits, long messages) {
    Content plus(Content other) {
      return new Content(bits | other.bits, messages + other.messages);
    }
  }

  private PostingCheck() {}

  /** Whether every search finds the rows of a table in a range of positions. */
  static boolean covers(IndexConnection on, Scopes.Table table, long after, long through)
      throws SQLException {
    for (var each : expected(on, table, after, through).entrySet()) {
      if ((each.getValue().bits() & ~on.postings().bitsAt(each.getKey())) != 0) {
        return false;
      }
    }
    return true;
  }

  /** Whether the next entries that the postings name are those that the table has. */
  static boolean lacksNoEntry(IndexConnection on, long after, int count) throws SQLException {
    List<Long> stored =
        on.rows("SELECT last FROM entries WHERE last > ? ORDER BY 1 LIMIT ?", after, count).stream()
            .map(row -> row.number(0))
            .toList();
    return new SelectedRows(on, ALL)
        .positions(Scopes.Table.ENTRIES, after, Long.MAX_VALUE, count)
        .equals(stored);
  }

  /** Whether the postings are exactly those of the rows. It reads whole tables. */
  static boolean isExact(IndexConnection on) throws SQLException {
    Map<Postings.Key, Content> expected = new HashMap<>();
    for (Scopes.Table table : Scopes.Table.values()) {
      expected.putAll(expected(on, table, 0, Long.MAX_VALUE));
    }
    on.postings().write();
    Map<Postings.Key, Content> stored = new HashMap<>();
    for (Row row : on.rows("SELECT * FROM postings")) {
      stored.put(
          new Postings.Key(HexFormat.of().formatHex(row.bytes(0)), row.number(1)),
          new Content(row.number(2), row.number(3)));
    }
    return stored.equals(expected);
  }

  private static Map<Postings.Key, Content> expected(
      IndexConnection on, Scopes.Table table, long after, long through) throws SQLException {
    Map<Postings.Key, Content> expected = new HashMap<>();
    for (Postings.Member member : PostingBackfill.membersOf(on, table, after, through)) {
      Content content = new Content(member.bit(), member.messages());
      member.keys().forEach(key -> expected.merge(key, content, Content::plus));
    }
    return expected;
  }
}
