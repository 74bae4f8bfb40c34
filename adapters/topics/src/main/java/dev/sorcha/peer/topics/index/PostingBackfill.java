package dev.sorcha.peer.topics.index;

import dev.sorcha.peer.store.StoreException;
import dev.sorcha.peer.topics.order.KeyStatus;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;

/**
 * Gives the rows of versions 1 and 2 their postings and milestones. It runs once, after {@link
 * KeyBackfill} and before readers get the index, and continues after an interruption.
 */
public final class PostingBackfill {
  private static final int PAGES_PER_COMMIT = 128;

  private PostingBackfill() {}

  /** Commits its pages with the progress that the file already has. */
  public static void run(IndexFile file, IndexProgress progress) throws StoreException {
    while (file.query(PostingBackfill::isPending)) {
      file.write(on -> {
        for (int page = 0; page < PAGES_PER_COMMIT && isPending(on); page++) {
          fillPage(on);
        }
      });
      file.commit(progress);
    }
  }

  static boolean isPending(IndexConnection on) throws SQLException {
    return on.number("SELECT after < through FROM posting_backfill") != 0;
  }

  static void fillPage(IndexConnection on) throws SQLException {
    Row left = on.rows("SELECT after, through FROM posting_backfill").getFirst();
    long after = left.number(0);
    String pageEnd =
        """
        SELECT last FROM entries WHERE last > ?1 UNION ALL SELECT last FROM pruned WHERE last > ?1
        ORDER BY 1 LIMIT 1 OFFSET ?2
        """;
    long through =
        on.first(pageEnd, after, Milestones.INTERVAL - 1)
            .map(row -> row.number(0))
            .orElse(left.number(1));
    for (Scopes.Table table : Scopes.Table.values()) {
      for (Postings.Member member : membersOf(on, table, after, through)) {
        on.postings().add(member);
      }
    }
    Milestones.add(on, through);
    on.update("UPDATE posting_backfill SET after = ?", through);
  }

  /** Returns what the rows of a table in a range of positions add to the postings. */
  static List<Postings.Member> membersOf(
      IndexConnection on, Scopes.Table table, long after, long through) throws SQLException {
    String query =
        "SELECT last, listing, origin, key_status, %s FROM %s WHERE last > ? AND last <= ?"
            .formatted(table == Scopes.Table.ENTRIES ? "count" : "0", table);
    List<Postings.Member> members = new ArrayList<>();
    for (Row row : on.rows(query, after, through)) {
      String origin = HexFormat.of().formatHex(row.bytes(2));
      boolean isKeyValid = row.text(3).equals(KeyStatus.VALID.name());
      members.add(
          new Postings.Member(
              Scopes.ofRow(table, row.text(1), origin, isKeyValid),
              row.number(0),
              (int) row.number(4)));
    }
    return members;
  }
}
