package dev.sorcha.peer.store.log;

import dev.sorcha.peer.store.sql.Sql;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The state of the log in the database: the one row of the table {@code retention}.
 *
 * @param prunedThrough the last sequence up to which something may have been pruned
 * @param maxAssigned a sequence that was assigned, although the log may have no such record
 * @param queuedThrough later own transactions are in the outbox, although they have no row
 */
public record LogState(
    Horizon.Marks marks, long prunedThrough, long maxAssigned, long queuedThrough) {

  private static final Pattern RANGE = Pattern.compile("([0-9]+)-([0-9]+)");

  private static final String COLUMNS =
      "ids_through, own_through, peers_through, kept, pruned_through, given_through,"
          + " queued_through";

  /** The mark only rises, so the old sequence of a resubmission does not hold it back. */
  private static final String ADVANCE_RELEASED =
      """
      UPDATE retention SET released_through = min(
        coalesce((SELECT min(sequence) - 1 FROM transaction_queue
          WHERE sequence > released_through), ?),
        coalesce((SELECT min(sequence) - 1 FROM dead_letters WHERE sequence > released_through), ?),
        coalesce((SELECT max(min(first_sequence) - 1, released_through) FROM backlog
          WHERE last_sequence > released_through), ?))
      """;

  /**
   * Returns the sequence up to which all submissions are done. It survives in the copy of the
   * cursors, so that the loss of the outbox's rows does not make the node announce old ones again.
   */
  public static long releasedThrough(Connection on) throws SQLException {
    return Sql.number(on, "SELECT released_through FROM retention");
  }

  public static LogState read(Connection on) throws SQLException {
    return Sql.first(on, "SELECT " + COLUMNS + " FROM retention", LogState::of)
        .orElseThrow(() -> new SQLException("the table retention is empty"));
  }

  private static LogState of(ResultSet row) throws SQLException {
    List<Horizon.Range> kept = new ArrayList<>();
    for (Matcher range = RANGE.matcher(row.getString(4)); range.find(); ) {
      kept.add(new Horizon.Range(Long.parseLong(range.group(1)), Long.parseLong(range.group(2))));
    }
    Horizon.Marks marks = new Horizon.Marks(row.getLong(1), row.getLong(2), row.getLong(3), kept);
    return new LogState(marks, row.getLong(5), row.getLong(6), row.getLong(7));
  }

  /** Writes the row, and deletes the rows of pruned IDs, within the open transaction. */
  public void write(Connection on) throws SQLException {
    List<String> kept = marks.kept().stream().map(it -> it.after() + "-" + it.through()).toList();
    String update = "UPDATE retention SET (" + COLUMNS + ") = (?, ?, ?, ?, ?, ?, ?)";
    Sql.update(
        on,
        update,
        marks.ids(),
        marks.own(),
        marks.peers(),
        String.join(",", kept),
        prunedThrough,
        maxAssigned,
        queuedThrough);
    Sql.update(on, ADVANCE_RELEASED, maxAssigned, maxAssigned, maxAssigned);
    if (marks.ids() > 0) {
      Sql.update(on, "DELETE FROM verdicts WHERE sequence <= ?", marks.ids());
      Sql.update(on, "DELETE FROM discarded WHERE sequence <= ?", marks.ids());
    }
  }
}
