package dev.sorcha.peer.values;

import java.sql.SQLException;
import java.util.Iterator;
import java.util.Optional;

/** Compares ordered entries with the rows of a table, without holding either in memory. */
final class Difference {

  /** Takes each entry that changes a row, in their order. */
  interface Handler {
    void handle(Entry change) throws SQLException;
  }

  private final Handler handler;
  private Table.Totals totals;
  private int added;
  private int changed;
  private int deleted;

  private Difference(Table.Totals before, Handler handler) {
    this.totals = before;
    this.handler = handler;
  }

  /**
   * Finds what the entries would change. The handler may apply that to the rows.
   *
   * @param replaces whether the keys that they lack are deleted
   */
  static Difference of(
      ValueRows file, Table table, Iterator<Entry> entries, boolean replaces, Handler handler)
      throws SQLException {
    Difference difference = new Difference(table.totals(), handler);
    ValueRows.Entries rows = file.entries(table.id());
    if (replaces) {
      difference.merge(rows, entries);
      rows.requireAllRead(table);
    } else {
      while (entries.hasNext()) {
        Entry entry = entries.next();
        difference.compare(rows.find(entry.key()), entry);
      }
    }
    return difference;
  }

  private void merge(ValueRows.Entries rows, Iterator<Entry> entries) throws SQLException {
    Optional<Entry> row = rows.next();
    while (entries.hasNext()) {
      Entry entry = entries.next();
      for (; row.isPresent() && Entry.ORDER.compare(row.get(), entry) < 0; row = rows.next()) {
        delete(row.get());
      }
      Optional<Entry> same = row.filter(it -> it.key().equals(entry.key()));
      compare(same, entry);
      row = same.isPresent() ? rows.next() : row;
    }
    for (; row.isPresent(); row = rows.next()) {
      delete(row.get());
    }
  }

  private void delete(Entry row) throws SQLException {
    compare(Optional.of(row), new Entry(row.key(), Optional.empty()));
  }

  private void compare(Optional<Entry> row, Entry entry) throws SQLException {
    if (row.flatMap(Entry::value).equals(entry.value())) {
      return;
    }
    totals = row.map(totals::minus).orElse(totals);
    if (entry.value().isEmpty()) {
      deleted++;
    } else {
      totals = totals.plus(entry);
      added += row.isEmpty() ? 1 : 0;
      changed += row.isEmpty() ? 0 : 1;
    }
    handler.handle(entry);
  }

  /** The totals of the table with these changes. */
  Table.Totals totals() {
    return totals;
  }

  Write.Counts counts() {
    return new Write.Counts(added, changed, deleted, totals.keys());
  }

  /** The number of rows that differ. */
  int size() {
    return added + changed + deleted;
  }
}
