package dev.sorcha.peer.core.gossip;

import dev.sorcha.peer.core.model.TxId;
import java.time.Instant;
import java.util.Arrays;
import java.util.BitSet;
import java.util.LinkedHashMap;
import java.util.Optional;

/**
 * Each peer's delay after the first announcement, for the last {@value #KEPT} transactions.
 *
 * <p>One row per transaction and one column per peer: announcements of one transaction arrive
 * together, and a node with few transactions needs little memory.
 */
final class Lags {

  static final int KEPT = 64;

  /** The lag of a peer that never had the transaction, in microseconds; also the largest lag. */
  static final int NEVER = 250_000;

  /** Instead of a lag: the peer announced the transaction but should have pushed its body. */
  private static final int MISSED = NEVER + 1;

  /** Oldest first. */
  private final LinkedHashMap<TxId, Row> rows = new LinkedHashMap<>();

  /** Columns in use. */
  private final BitSet columns = new BitSet();

  /** The lags for one transaction. */
  static final class Row {

    /** When the first announcement arrived. */
    private Instant since;

    private int[] lags;

    private Row(Instant since, int columns) {
      this.since = since;
      this.lags = new int[columns];
      Arrays.fill(lags, NEVER);
    }

    Instant since() {
      return since;
    }

    /** Reuses the row for another transaction, to avoid an allocation. */
    private void reuse(Instant firstAnnounced) {
      since = firstAnnounced;
      Arrays.fill(lags, NEVER);
    }

    /** In microseconds, at most {@link #NEVER}. */
    private int lag(int column) {
      return column < lags.length ? Math.min(lags[column], NEVER) : NEVER;
    }

    private void set(int column, int lag) {
      if (column >= lags.length) {
        int before = lags.length;
        lags = Arrays.copyOf(lags, column + 1);
        Arrays.fill(lags, before, column, NEVER);
      }
      lags[column] = lag;
    }

    /** A peer has the transaction; its smallest lag counts. */
    void has(int column, long micros) {
      set(column, (int) Math.min(lag(column), micros));
    }

    /** A peer announced a body that it should have pushed. */
    void missPush(int column) {
      set(column, lag(column) == NEVER ? MISSED : lag(column));
    }

    /** A peer has a good reason not to push the body. */
    void excuse(int column) {
      set(column, lag(column));
    }
  }

  /** Assigns a column to a new peer. */
  int open() {
    int column = columns.nextClearBit(0);
    columns.set(column);
    return column;
  }

  /** Frees the column of a peer. */
  void close(int column) {
    columns.clear(column);
    for (Row row : rows.values()) {
      if (column < row.lags.length) {
        row.lags[column] = NEVER;
      }
    }
  }

  Optional<Row> find(TxId id) {
    return Optional.ofNullable(rows.get(id));
  }

  /**
   * Adds a row for a transaction at its first announcement; the oldest row is reused at the limit.
   */
  Row begin(TxId id, Instant now) {
    Row row;
    if (rows.size() == KEPT) {
      row = rows.pollFirstEntry().getValue();
      row.reuse(now);
    } else {
      row = new Row(now, columns.length());
    }
    rows.put(id, row);
    return row;
  }

  /** How many of the last transactions a peer announced without pushing the body. */
  int missed(int column, int last) {
    int missed = 0;
    int reviewedAt = 0;
    for (Row row : rows.sequencedValues().reversed()) {
      if (reviewedAt++ == last) {
        break;
      }
      missed += column < row.lags.length && row.lags[column] == MISSED ? 1 : 0;
    }
    return missed;
  }

  /** The total lag of a set of peers. For each transaction its fastest peer counts. */
  long sum(int[] set) {
    long sum = (long) (KEPT - rows.size()) * NEVER;
    for (Row row : rows.values()) {
      sum += minLag(row, set);
    }
    return sum;
  }

  /** Per column: the total lag of the set with that peer added. */
  long[] sumsWith(int[] set) {
    long[] sums = new long[columns.length()];
    Arrays.fill(sums, (long) (KEPT - rows.size()) * NEVER);
    for (Row row : rows.values()) {
      int min = minLag(row, set);
      for (int column = 0; column < sums.length; column++) {
        sums[column] += Math.min(min, row.lag(column));
      }
    }
    return sums;
  }

  private static int minLag(Row row, int[] set) {
    int min = NEVER;
    for (int column : set) {
      min = Math.min(min, row.lag(column));
    }
    return min;
  }
}
