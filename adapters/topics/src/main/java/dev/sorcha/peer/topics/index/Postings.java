package dev.sorcha.peer.topics.index;

import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.topics.order.KeyStatus;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * The positions of the rows in each of their {@link Scopes}, so that a search reads neither other
 * topics nor other origins. A posting is a bitmap for a block of 64 positions, with the number of
 * its messages. Changes gather in memory until a search or a commit needs them, so that
 * neighbouring envelopes share their statements.
 */
final class Postings {
  private static final int BLOCK_SIZE = Long.SIZE;

  /** About half a megabyte. */
  private static final int MAX_UNWRITTEN = 4_096;

  /** About 200 kB for topics of two words, and 2 MB for the longest. */
  private static final int MAX_RECENT_SOURCES = 256;

  private static final String IN_SCOPES = "scope IN (SELECT unhex(value) FROM json_each(?1))";
  private static final String IN_BLOCKS =
      " FROM postings WHERE " + IN_SCOPES + " AND block >= ?2 AND block <= ?3";
  private static final String AT_KEY = " WHERE scope = unhex(?1) AND block = ?2";

  /** The place of a posting. */
  record Key(String scope, long block) {}

  /** What a row adds to its postings. A pruned row has no messages. */
  record Member(Scopes scopes, long position, int messages) {
    List<Key> keys() {
      return scopes.keys().stream().map(scope -> new Key(scope, blockOf(position))).toList();
    }

    long bit() {
      return 1L << position % BLOCK_SIZE;
    }
  }

  private static final class Change {
    long set;
    long cleared;
    long messages;
  }

  /** What decides the scopes of an entry. */
  private record Source(String listing, PeerId origin, boolean isKeyValid) {}

  /** A topic of two words has six scopes, and each takes a hash. The oldest source comes first. */
  private final LinkedHashMap<Source, Scopes> recentScopes = new LinkedHashMap<>();

  private final IndexConnection on;
  private final Map<Key, Change> unwritten = new LinkedHashMap<>();

  Postings(IndexConnection on) {
    this.on = on;
  }

  private static long blockOf(long position) {
    return position / BLOCK_SIZE;
  }

  Member memberOf(IndexEntry entry) {
    Scopes scopes =
        recentScopes.computeIfAbsent(
            new Source(entry.listing(), entry.origin(), entry.keyStatus() == KeyStatus.VALID),
            it ->
                Scopes.ofRow(
                    Scopes.Table.ENTRIES, it.listing(), it.origin().hex(), it.isKeyValid()));
    if (recentScopes.size() > MAX_RECENT_SOURCES) {
      recentScopes.pollFirstEntry();
    }
    return new Member(scopes, entry.last(), entry.count());
  }

  void add(Member row) throws SQLException {
    for (Change change : changesOf(row)) {
      change.set |= row.bit();
      change.messages += row.messages();
    }
  }

  void remove(Member row) throws SQLException {
    for (Change change : changesOf(row)) {
      change.set &= ~row.bit();
      change.cleared |= row.bit();
      change.messages -= row.messages();
    }
  }

  private List<Change> changesOf(Member row) throws SQLException {
    if (unwritten.size() >= MAX_UNWRITTEN) {
      write();
    }
    List<Change> changes = new ArrayList<>(row.scopes().keys().size());
    for (String scope : row.scopes().keys()) {
      changes.add(
          unwritten.computeIfAbsent(new Key(scope, blockOf(row.position())), _ -> new Change()));
    }
    return changes;
  }

  /** Writes the changes into the open transaction. */
  void write() throws SQLException {
    for (Map.Entry<Key, Change> each : unwritten.entrySet()) {
      write(each.getKey(), each.getValue());
    }
    unwritten.clear();
  }

  private void write(Key key, Change change) throws SQLException {
    String update = "SET bits = bits & ~?3 | ?4, messages = messages + ?5";
    Object[] values = {key.scope(), key.block(), change.cleared, change.set, change.messages};
    if (change.set != 0) {
      on.update(
          "INSERT INTO postings VALUES (unhex(?1), ?2, ?4, ?5) ON CONFLICT DO UPDATE " + update,
          values);
      return;
    }
    String deleteIfEmpty = "DELETE FROM postings" + AT_KEY + " AND bits & ~?3 = 0";
    if (on.update(deleteIfEmpty, key.scope(), key.block(), change.cleared) == 0) {
      on.update("UPDATE postings " + update + AT_KEY, values);
    }
  }

  /** The bitmap of one posting. */
  long bitsAt(Key key) throws SQLException {
    write();
    return on.number("SELECT bits FROM postings" + AT_KEY, key.scope(), key.block());
  }

  /** The first positions in a range, in ascending order. */
  List<Long> first(Scopes scopes, long after, long through, int max) throws SQLException {
    return search(scopes, after, through, max, false);
  }

  /** The last positions in a range, in descending order. */
  List<Long> last(Scopes scopes, long after, long through, int max) throws SQLException {
    return search(scopes, after, through, max, true);
  }

  private List<Long> search(Scopes scopes, long after, long through, int max, boolean isDescending)
      throws SQLException {
    List<Long> positions = new ArrayList<>();
    if (after >= through) {
      return positions;
    }
    write();
    // The first block may lie outside the range, and the limit may cut the last one.
    long limit = max + 2L * Math.min(BLOCK_SIZE, scopes.keys().size());
    String order = isDescending ? " ORDER BY block DESC LIMIT ?4" : " ORDER BY block LIMIT ?4";
    Map<Long, Long> blocks = new LinkedHashMap<>();
    for (Row row :
        on.rows(
            "SELECT block, bits" + IN_BLOCKS + order,
            scopes.json(),
            blockOf(after),
            blockOf(through),
            limit)) {
      blocks.merge(row.number(0), row.number(1), (one, other) -> one | other);
    }
    for (Map.Entry<Long, Long> block : blocks.entrySet()) {
      for (long bits = block.getValue(); bits != 0 && positions.size() < max; ) {
        long bit = isDescending ? Long.highestOneBit(bits) : Long.lowestOneBit(bits);
        long position = block.getKey() * BLOCK_SIZE + Long.numberOfTrailingZeros(bit);
        if (after < position && position <= through) {
          positions.add(position);
        }
        bits ^= bit;
      }
    }
    return positions;
  }

  /** Counts the messages of the entries that end in a range. It reads only those at the edges. */
  long messages(Scopes scopes, long after, long through) throws SQLException {
    long firstWhole = blockOf(after) + 1;
    long lastWhole = blockOf(through) - 1;
    if (firstWhole > lastWhole) {
      return messagesOfEntries(scopes, after, through);
    }
    write();
    return messagesOfEntries(scopes, after, firstWhole * BLOCK_SIZE - 1)
        + on.number("SELECT sum(messages)" + IN_BLOCKS, scopes.json(), firstWhole, lastWhole)
        + messagesOfEntries(scopes, (lastWhole + 1) * BLOCK_SIZE - 1, through);
  }

  private long messagesOfEntries(Scopes scopes, long after, long through) throws SQLException {
    List<Long> positions = first(scopes, after, through, 2 * BLOCK_SIZE);
    return positions.isEmpty()
        ? 0
        : on.number(
            "SELECT sum(count) FROM entries WHERE " + IndexRows.AT_POSITIONS, positions.toString());
  }

  /** Returns where to begin so that the rest of a range has about this many postings at most. */
  long sliceStart(Scopes scopes, long after, long through, int maxPostings) throws SQLException {
    write();
    String query =
        """
        SELECT max((SELECT block + 1 FROM postings
          WHERE scope = unhex(value) AND block >= ?2 AND block <= ?3
          ORDER BY block DESC LIMIT 1 OFFSET ?4))
        FROM json_each(?1)
        """;
    int each = Math.max(2, maxPostings / Math.max(1, scopes.keys().size()));
    long firstBlock = on.number(query, scopes.json(), blockOf(after), blockOf(through), each);
    return Math.max(after, firstBlock * BLOCK_SIZE - 1);
  }
}
