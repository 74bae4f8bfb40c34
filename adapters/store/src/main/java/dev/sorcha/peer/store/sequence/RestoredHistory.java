package dev.sorcha.peer.store.sequence;

import dev.sorcha.peer.store.StoreException;
import dev.sorcha.peer.store.delivery.CursorGuard;
import dev.sorcha.peer.store.delivery.CursorTables;
import dev.sorcha.peer.store.sql.Database;
import dev.sorcha.peer.store.sql.Sql;
import dev.sorcha.peer.store.upgrade.Upgrade;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.random.RandomGenerator;

/**
 * Chooses where sequences continue after a restore. A backup knows neither what its node assigned
 * later nor what other restores of it assigned, so the choice comes from outside: the microseconds
 * since 1970. They rise faster than any node assigns sequences, and stay below 2^53 until 2255.
 *
 * <p>With a clock that is obviously wrong, the node jumps by a random distance instead. Either way,
 * a cursor of another history lies before the new sequences and misses none of them, or beyond them
 * and is refused.
 */
public final class RestoredHistory {

  /** The shortest jump without a clock: three years at 10,000 transactions a second. */
  public static final long MIN_JUMP = 1_000_000_000_000L;

  /** The longest one. At least 700 such jumps fit between the clock's sequences and 2^53. */
  private static final long MAX_JUMP = 10 * MIN_JUMP;

  private static final Instant EARLIEST = Instant.parse("2025-01-01T00:00:00Z");
  private static final Instant LATEST = Instant.parse("2200-01-01T00:00:00Z");

  private RestoredHistory() {}

  /** Begins a new history in a folder whose files were just copied from a backup. */
  public static void begin(Path dataDir, Path queueFile, Instant now, RandomGenerator random)
      throws IOException, SQLException, StoreException {
    long start;
    try (Connection queue = Database.connect(queueFile, false)) {
      boolean isOld = Upgrade.isOld(queue);
      String query =
          isOld
              ? "SELECT max(seq) FROM sqlite_sequence WHERE name = 'transactions'"
              : "SELECT given_through FROM retention";
      start = after(Sql.number(queue, query), now, random);
      Sql.commit(queue, true, on -> skipThrough(on, isOld, start));
    }
    // A copy that was made a moment after the database would look like a rollback.
    Files.deleteIfExists(dataDir.resolve(CursorGuard.FILE));
    SequenceMark.writeRestored(dataDir, start);
  }

  /**
   * Returns a sequence beyond all that other histories may have assigned after {@code maxAssigned}.
   */
  public static long after(long maxAssigned, Instant now, RandomGenerator random) {
    long micros =
        now.isAfter(EARLIEST) && now.isBefore(LATEST)
            ? ChronoUnit.MICROS.between(Instant.EPOCH, now)
            : 0;
    return micros > maxAssigned ? micros : maxAssigned + random.nextLong(MIN_JUMP, MAX_JUMP);
  }

  private static void skipThrough(Connection queue, boolean isOld, long sequence)
      throws SQLException {
    if (isOld) {
      Sql.execute(queue, "DELETE FROM sqlite_sequence WHERE name = 'transactions'");
      Sql.update(
          queue, "INSERT INTO sqlite_sequence (name, seq) VALUES ('transactions', ?)", sequence);
    } else {
      boolean wasDamaged = CursorTables.hasSeal(queue) && CursorTables.isDamaged(queue);
      Sql.update(queue, "UPDATE retention SET given_through = ?", sequence);
      if (wasDamaged) {
        CursorTables.markDamaged(queue);
      }
    }
  }
}
