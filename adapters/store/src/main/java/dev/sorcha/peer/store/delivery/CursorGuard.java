package dev.sorcha.peer.store.delivery;

import dev.sorcha.peer.store.ReplayLimit;
import dev.sorcha.peer.store.sql.Sql;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps a second copy of the {@link CursorTables} in the file {@value #FILE}, and restores them if
 * the database is damaged, lost or rolled back.
 *
 * <p>The copy follows the database's fsync, so it is never newer than an intact database. It has
 * every subscriber before that is answered, and every mark before compaction acts on it. Its
 * cursors may lag by the {@link ReplayLimit}, which repeats deliveries but skips none.
 *
 * <p>Only the store thread uses this class, except for {@link #problem}.
 */
public final class CursorGuard {

  /** The name of the copy in the data folder. */
  public static final String FILE = "cursors.mark";

  /** The shortest time between two copies that differ only in progress. */
  private static final Duration COPY_INTERVAL = Duration.ofSeconds(5);

  private static final Logger log = LoggerFactory.getLogger(CursorGuard.class);

  /** The state of a database, compared with its checksum and the copy. */
  public enum State {
    INTACT("is intact"),
    DAMAGED("has damaged cursors or marks"),
    EMPTY("is new, although the node ran here before"),
    ROLLED_BACK("is older than at the node's last run"),
    REPLACED("was replaced by another database");

    /** What to say after the name of the database. */
    public final String description;

    State(String description) {
      this.description = description;
    }

    /** Examines a database without changing it. */
    public static State of(Connection on, Optional<CursorTables> copy) throws SQLException {
      if (CursorTables.isDamaged(on)) {
        return DAMAGED;
      }
      CursorTables found = CursorTables.read(on);
      if (copy.isEmpty()) {
        return INTACT;
      } else if (found.generation() == 0) {
        return EMPTY;
      } else if (found.lineage() != copy.get().lineage()) {
        return REPLACED;
      }
      return found.generation() < copy.get().generation() ? ROLLED_BACK : INTACT;
    }
  }

  private final Path file;
  private final LongSupplier nanos;
  private final boolean wasCopyDamaged;
  private Optional<CursorTables> copy;
  private long copiedNanos;
  private boolean isCopyFailing;

  /** The rows of the last commit, and those of the open transaction. */
  private @Nullable CursorTables committed;

  private @Nullable CursorTables sealed;
  private volatile String problem = "";

  public CursorGuard(Path dataDir, LongSupplier nanos) {
    this.file = dataDir.resolve(FILE);
    this.nanos = nanos;
    this.copy = CursorTables.readFrom(file);
    this.copiedNanos = nanos.getAsLong();
    this.wasCopyDamaged = copy.isEmpty() && Files.exists(file);
    if (wasCopyDamaged) {
      log.warn("{} is damaged; the node writes it again from the database: check the disk", file);
    }
  }

  /**
   * What a start found.
   *
   * @param isNew whether the database knew nothing of earlier runs
   * @param hasMarks whether the marks of retention are those of the last run
   * @param maxAssigned the last sequence that the database itself knew
   * @param expectsMark whether a node has run on this database, and so has left a {@code
   *     SequenceMark}. A migrated database may have none
   */
  public record Found(boolean isNew, boolean hasMarks, long maxAssigned, boolean expectsMark) {}

  /** Restores the rows of a database that was just opened, if they need it. */
  public Found recover(Connection database) throws SQLException {
    Found found = recover(database, State.of(database, copy));
    committed = CursorTables.read(database);
    return found;
  }

  private Found recover(Connection database, State state) throws SQLException {
    CursorTables before = CursorTables.read(database);
    boolean isNew = before.generation() == 0;
    boolean expectsMark = Sql.number(database, "SELECT version IS NOT NULL FROM seal") == 1;
    if (state == State.INTACT) {
      return new Found(isNew, !isNew, before.maxAssigned(), expectsMark);
    }
    if (copy.isEmpty()) {
      Sql.commit(
          database,
          true,
          on -> {
            SubscriberRows.rewind(on);
            Sql.update(on, "UPDATE retention SET released_through = 0");
          });
      report(
          state.description,
          "there is no copy, so all subscribers begin again with the oldest transaction");
      return new Found(false, true, 0, expectsMark);
    }
    CursorTables saved = copy.get();
    Sql.commit(
        database,
        true,
        on -> {
          if (state == State.REPLACED) {
            saved.addSubscribers(on);
          } else {
            saved.restore(on);
          }
          Sql.update(on, "UPDATE seal SET generation = ?", saved.generation());
        });
    List<String> names = saved.subscribers();
    report(
        state.description,
        names.isEmpty()
            ? "it had no subscribers"
            : "these subscribers were recovered and may get transactions again: "
                + String.join(", ", names));
    return new Found(
        isNew,
        true,
        state == State.DAMAGED ? saved.maxAssigned() : before.maxAssigned(),
        expectsMark);
  }

  /** Reports a database that was lost together with the copy. */
  public void reportForgotten() {
    report(
        "was lost or damaged",
        "there is no copy of its subscribers, so create missing ones with their last cursors");
  }

  /** Reports a database that was rebuilt from its readable rows, unless more has been reported. */
  public void reportSalvaged() {
    if (problem.isEmpty()) {
      report("was damaged and has been rebuilt", "its subscribers are intact");
    }
  }

  private void report(String state, String outcome) {
    problem = "the database " + state + "; " + outcome;
    log.error("CURSORS_RECOVERED: {}. Check the disk", problem);
  }

  /** Whether the start found the copy unusable. */
  public boolean wasCopyDamaged() {
    return wasCopyDamaged;
  }

  /** Describes what was wrong with the rows since the start; empty if nothing was. */
  public String problem() {
    return problem;
  }

  /** Begins a transaction: damage since the last commit must not get a valid checksum. */
  public void verify(Connection on) throws SQLException {
    if (committed != null && CursorTables.isDamaged(on)) {
      committed.restore(on);
      report(State.DAMAGED.description, "they were restored from memory");
    }
  }

  /** Ends a transaction; {@link #written} must follow its commit. */
  public void seal(Connection on) throws SQLException {
    sealed = CursorTables.seal(on);
  }

  /** Whether the copy is missing or must be replaced before the node serves readers. */
  public boolean needsCopy() {
    return copy.isEmpty() || !problem.isEmpty();
  }

  /** Whether the next commit should wait for its fsync, so that the copy can follow it. */
  public boolean isCopyDue() {
    CursorTables rows = committed;
    boolean isClose =
        rows != null && copy.filter(it -> rows.distanceFrom(it) < ReplayLimit.COUNT).isPresent();
    return nanos.getAsLong() - copiedNanos
        >= (isClose && !isCopyFailing ? ReplayLimit.TIME : COPY_INTERVAL).toNanos();
  }

  /**
   * Records the commit of {@link #seal}, and updates the copy if that is due.
   *
   * @param isFlushed whether the commit waited for its fsync
   * @param isUrgent whether progress is copied at once, too
   */
  public void written(boolean isFlushed, boolean isUrgent) {
    CursorTables rows = sealed;
    committed = rows;
    if (rows == null || !isFlushed) {
      return;
    }
    if (isUrgent || isCopyDue() || copy.filter(rows::differsOnlyInProgress).isEmpty()) {
      try {
        rows.writeTo(file);
        copy = Optional.of(rows);
        copiedNanos = nanos.getAsLong();
        isCopyFailing = false;
      } catch (IOException e) {
        if (!isCopyFailing) {
          log.warn("cannot write {}: {}; the node retries: check the disk", file, e.toString());
        }
        isCopyFailing = true;
      }
    }
  }
}
