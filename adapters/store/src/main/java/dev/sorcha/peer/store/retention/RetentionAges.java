package dev.sorcha.peer.store.retention;

import dev.sorcha.peer.store.delivery.CheckedRows;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * The ages of own and received transactions, which add up across restarts. Uptime that a power cut
 * or damage takes only makes the node keep transactions for longer. The store thread uses it.
 */
public final class RetentionAges {
  private static final String TABLE = "retention_ages";

  /** The most uptime that passes without a commit while something is ageing. */
  private static final Duration MAX_UNSAVED = Duration.ofMinutes(15);

  /** A commit for another reason includes the ages if they are this old. */
  private static final Duration MIN_UNSAVED = Duration.ofMinutes(1);

  /** The last sequences that have reached their age. */
  record Expired(long peers, long own) {}

  private final AgeTracker peers = new AgeTracker();
  private final AgeTracker own = new AgeTracker();
  private final Map<String, AgeTracker> trackers = Map.of("peers", peers, "own", own);
  private final LongSupplier nanos;
  private final long startNanos;
  private long savedAtNanos;
  private boolean isDirty;
  private volatile boolean mustRestart;

  RetentionAges(LongSupplier nanos) {
    this.nanos = nanos;
    this.startNanos = nanos.getAsLong();
  }

  static Map<String, byte[]> read(Connection on) throws SQLException {
    return CheckedRows.readAll(on, TABLE);
  }

  void load(Map<String, byte[]> rows, long last) {
    trackers.forEach((name, tracker) -> tracker.load(rows.getOrDefault(name, new byte[0]), last));
  }

  /** Lets everything that is stored count as new. Any thread. */
  public void restart() {
    mustRestart = true;
  }

  /**
   * Notes the end of the log, and returns what has expired.
   *
   * @param countsEarlierRuns whether uptime from before this start may let something expire yet
   */
  Expired advance(Duration peersAge, Duration ownAge, long last, boolean countsEarlierRuns) {
    if (mustRestart) {
      mustRestart = false;
      trackers.values().forEach(AgeTracker::clear);
      isDirty |= last > 0;
    }
    return new Expired(
        advance(peers, peersAge, last, countsEarlierRuns),
        advance(own, ownAge, last, countsEarlierRuns));
  }

  private long advance(AgeTracker tracker, Duration age, long last, boolean countsEarlierRuns) {
    long now = uptimeNanos();
    long expired = tracker.expiredThrough(age, last, now);
    long ageNanos = TimeUnit.NANOSECONDS.convert(age);
    long interval = Math.min(ageNanos / AgeTracker.MARKS, MAX_UNSAVED.toNanos());
    isDirty |= now - savedAtNanos >= interval && tracker.hasUnexpired(age, savedAtNanos);
    return countsEarlierRuns || now >= ageNanos ? expired : 0;
  }

  /** Whether a flushed commit is due for the ages alone. */
  public boolean isDirty() {
    return isDirty;
  }

  /**
   * Writes the ages if that is worth a page, and returns what to run after the commit.
   *
   * @param isFinal whether the node may stop after this commit
   */
  public Runnable write(Connection on, boolean isFinal) throws SQLException {
    long now = uptimeNanos();
    if (!isFinal && !isDirty && now - savedAtNanos < MIN_UNSAVED.toNanos()) {
      return () -> {};
    }
    Map<String, byte[]> rows = new HashMap<>();
    trackers.forEach((name, tracker) -> rows.put(name, tracker.toBytes(now)));
    CheckedRows.write(on, TABLE, rows);
    return () -> {
      savedAtNanos = now;
      isDirty = false;
    };
  }

  private long uptimeNanos() {
    return nanos.getAsLong() - startNanos;
  }
}
