package dev.sorcha.peer.topics.index;

import java.sql.SQLException;
import java.util.List;
import java.util.Optional;

/**
 * What a start must know about reading the log a second time. Its tables exist only once they have
 * been needed.
 *
 * @param passed the damage that the scan has passed, if any
 * @param followsRepair whether a second scan is under way that needs only repaired records
 * @param losses what the log lacked after a restore or the loss of its database. A database that is
 *     put back has records there
 */
public record RescanState(Optional<PassedDamage> passed, boolean followsRepair, List<Loss> losses) {

  public static final RescanState NONE = new RescanState(Optional.empty(), false, List.of());

  /** A range of sequences. */
  public record Loss(long after, long through) {}

  /**
   * Damaged records that a repair may yet turn into envelopes.
   *
   * @param from the first damaged sequence
   * @param digest stands for all damage of the log before any repair that has yet to be read
   */
  public record PassedDamage(long from, long digest) {}

  void write(IndexConnection on) throws SQLException {
    writeLosses(on);
    if (hasTable(on, "rescan")) {
      on.update("DELETE FROM rescan");
    }
    if (passed.isPresent() || followsRepair) {
      on.execute(
          """
          CREATE TABLE IF NOT EXISTS rescan (
            damaged_from INTEGER NOT NULL,  -- 0 if the scan has passed no damage
            damage_digest INTEGER NOT NULL,
            follows_repair INTEGER NOT NULL,
            checksum INTEGER NOT NULL
          ) STRICT
          """);
      PassedDamage damage = passed.orElse(new PassedDamage(0, 0));
      on.update(
          "INSERT INTO rescan VALUES (?, ?, ?, ?)",
          Row.withChecksum(damage.from(), damage.digest(), followsRepair ? 1L : 0L));
    }
  }

  private void writeLosses(IndexConnection on) throws SQLException {
    if (hasTable(on, "losses")) {
      on.update("DELETE FROM losses");
    } else if (!losses.isEmpty()) {
      on.execute(
          """
          CREATE TABLE losses (
            loss_after INTEGER NOT NULL,
            loss_through INTEGER NOT NULL,
            checksum INTEGER NOT NULL
          ) STRICT
          """);
    }
    for (Loss loss : losses) {
      on.update(
          "INSERT INTO losses VALUES (?, ?, ?)", Row.withChecksum(loss.after(), loss.through()));
    }
  }

  private static List<Loss> readLosses(IndexConnection on) throws SQLException {
    return hasTable(on, "losses")
        ? on.rows("SELECT * FROM losses ORDER BY rowid").stream()
            .map(Row::checked)
            .map(row -> new Loss(row.number(0), row.number(1)))
            .toList()
        : List.of();
  }

  static RescanState read(IndexConnection on) throws SQLException {
    List<Loss> losses = readLosses(on);
    RescanState withoutRow = new RescanState(Optional.empty(), false, losses);
    if (!hasTable(on, "rescan")) {
      return withoutRow;
    }
    return on.first("SELECT * FROM rescan")
        .map(Row::checked)
        .map(row ->
            new RescanState(
                Optional.of(new PassedDamage(row.number(0), row.number(1)))
                    .filter(it -> it.from() > 0),
                row.number(2) != 0,
                losses))
        .orElse(withoutRow);
  }

  private static boolean hasTable(IndexConnection on, String name) throws SQLException {
    return on.number("SELECT count(*) FROM sqlite_schema WHERE name = ?", name) > 0;
  }
}
