package dev.sorcha.peer.topics.index;

import java.sql.SQLException;
import java.util.Optional;

/**
 * What a start must know about reading the log a second time. Its table exists only once it has
 * been needed.
 *
 * @param passed the damage that the scan has passed, if any
 * @param followsRepair whether a second scan is under way that needs only repaired records
 */
public record RescanState(Optional<PassedDamage> passed, boolean followsRepair) {

  public static final RescanState NONE = new RescanState(Optional.empty(), false);

  /**
   * Damaged records that a repair may yet turn into envelopes.
   *
   * @param from the first damaged sequence
   * @param digest stands for all damage of the log before any repair that has yet to be read
   */
  public record PassedDamage(long from, long digest) {}

  void write(IndexConnection on) throws SQLException {
    if (hasTable(on)) {
      on.update("DELETE FROM rescan");
    }
    if (!equals(NONE)) {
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

  static RescanState read(IndexConnection on) throws SQLException {
    if (!hasTable(on)) {
      return NONE;
    }
    return on.first("SELECT * FROM rescan")
        .map(Row::checked)
        .map(row ->
            new RescanState(
                Optional.of(new PassedDamage(row.number(0), row.number(1)))
                    .filter(it -> it.from() > 0),
                row.number(2) != 0))
        .orElse(NONE);
  }

  private static boolean hasTable(IndexConnection on) throws SQLException {
    return on.number("SELECT count(*) FROM sqlite_schema WHERE name = 'rescan'") > 0;
  }
}
