package dev.sorcha.peer.topics.index;

import dev.sorcha.peer.topics.order.Uptime;
import java.sql.SQLException;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * How far the index has got in the log.
 *
 * @param indexedThrough every envelope up to this sequence has its entry, or is waiting
 * @param gapsThrough the gaps of the log up to this sequence have their notices
 * @param knownSince when the log begins, in Unix milliseconds; earlier messages predate the node
 * @param endNoticedAt the sequence after which a gap got its notice while the log ended there
 * @param rebuiltThrough the end of the log when a rebuild began; 0 once that is complete
 * @param importedThrough the end of the log after an import; 0 if there has been a link since
 */
public record IndexProgress(
    long indexedThrough,
    long gapsThrough,
    long knownSince,
    OptionalLong endNoticedAt,
    long rebuiltThrough,
    long importedThrough,
    Uptime uptime,
    RescanState rescan) {

  /** The stored form of an empty {@link #endNoticedAt}. */
  private static final long NO_END_NOTICE = -1;

  /** The progress of an empty index, which has to read all that the log has not pruned. */
  public static IndexProgress ofEmptyIndex(long prunedThrough, long knownSince, long endOfLog) {
    return new IndexProgress(
        0,
        prunedThrough,
        knownSince,
        OptionalLong.empty(),
        endOfLog,
        0,
        Uptime.ZERO,
        RescanState.NONE);
  }

  /** Whether nothing has happened since an earlier progress except that the log was read on. */
  public boolean onlyAdvances(IndexProgress earlier) {
    return indexedThrough >= earlier.indexedThrough
        && earlier.equals(
            new IndexProgress(
                earlier.indexedThrough,
                earlier.gapsThrough,
                knownSince,
                endNoticedAt,
                rebuiltThrough,
                importedThrough,
                uptime,
                rescan));
  }

  void write(IndexConnection on) throws SQLException {
    on.update("DELETE FROM progress");
    on.update(
        "INSERT INTO progress VALUES (?, ?, ?, ?, ?, ?, ?, ?, ?)",
        Row.withChecksum(
            indexedThrough,
            gapsThrough,
            knownSince,
            endNoticedAt.orElse(NO_END_NOTICE),
            rebuiltThrough,
            importedThrough,
            uptime.runningMillis(),
            uptime.upToDateMillis()));
    rescan.write(on);
  }

  static Optional<IndexProgress> read(IndexConnection on) throws SQLException {
    RescanState rescan = RescanState.read(on);
    return on.first("SELECT * FROM progress")
        .map(Row::checked)
        .map(row ->
            new IndexProgress(
                row.number(0),
                row.number(1),
                row.number(2),
                row.number(3) == NO_END_NOTICE
                    ? OptionalLong.empty()
                    : OptionalLong.of(row.number(3)),
                row.number(4),
                row.number(5),
                new Uptime(row.number(6), row.number(7)),
                rescan));
  }
}
