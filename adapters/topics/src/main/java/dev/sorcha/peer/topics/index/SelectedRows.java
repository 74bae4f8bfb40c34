package dev.sorcha.peer.topics.index;

import dev.sorcha.peer.topics.index.Scopes.Table;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Searches the rows of a selection between two positions, through the {@link Postings}. Other rows
 * cost nothing, and neither does the number of topics.
 */
final class SelectedRows {

  /** The positions that a search with a further condition examines at once. */
  private static final int MAX_CANDIDATES = 1_024;

  /** Reads those rows at some positions that meet a condition, in the order of the positions. */
  interface Loader<T> {
    List<T> load(List<Long> positions) throws SQLException;
  }

  private final IndexConnection on;
  private final MessageSelection selection;
  private final Map<Table, Scopes> scopes = new EnumMap<>(Table.class);

  SelectedRows(IndexConnection on, MessageSelection selection) {
    this.on = on;
    this.selection = selection;
  }

  private Scopes scopesOf(Table table) {
    return scopes.computeIfAbsent(table, it -> Scopes.of(it, selection));
  }

  /** The position of the first row in a range; 0 if there is none. */
  long first(Table table, long after, long through) throws SQLException {
    return positions(table, after, through, 1).stream().findFirst().orElse(0L);
  }

  /** The position of the last row in a range; 0 if there is none. */
  long last(Table table, long after, long through) throws SQLException {
    return on.postings().last(scopesOf(table), after, through, 1).stream().findFirst().orElse(0L);
  }

  /** The positions of the first rows in a range. */
  List<Long> positions(Table table, long after, long through, int max) throws SQLException {
    return on.postings().first(scopesOf(table), after, through, max);
  }

  /** The first entries that end in a range. */
  List<IndexEntry> entries(long after, long through, int max) throws SQLException {
    return IndexRows.allAt(on, positions(Table.ENTRIES, after, through, max));
  }

  /** The last entries that end at a position or before it, newest first. */
  List<IndexEntry> entriesBack(long through, int max) throws SQLException {
    List<Long> positions = on.postings().last(scopesOf(Table.ENTRIES), 0, through, max);
    return IndexRows.allAt(on, positions).reversed();
  }

  /**
   * The first rows in a range that meet a further condition.
   *
   * @param except a part of the selection whose rows are not read
   */
  <T> List<T> find(
      Table table,
      long after,
      long through,
      int max,
      Optional<SelectedRows> except,
      Loader<T> loader)
      throws SQLException {
    List<T> found = new ArrayList<>();
    long from = after;
    for (int wanted = max; from < through && found.size() < max; ) {
      List<Long> positions = positions(table, from, through, wanted);
      long end = positions.size() < wanted ? through : positions.getLast();
      if (except.isPresent()) {
        positions.removeAll(new HashSet<>(except.get().positions(table, from, end, wanted)));
      }
      if (!positions.isEmpty()) {
        found.addAll(loader.load(positions));
      }
      from = end;
      wanted = Math.min(2 * wanted, MAX_CANDIDATES);
    }
    return found.subList(0, Math.min(max, found.size()));
  }

  /** Counts the messages of the entries that end in a range. */
  long messages(long after, long through) throws SQLException {
    return on.postings().messages(scopesOf(Table.ENTRIES), after, through);
  }

  /** See {@link Postings#sliceStart}. */
  long sliceStart(long after, long through, int maxPostings) throws SQLException {
    return on.postings().sliceStart(scopesOf(Table.ENTRIES), after, through, maxPostings);
  }
}
