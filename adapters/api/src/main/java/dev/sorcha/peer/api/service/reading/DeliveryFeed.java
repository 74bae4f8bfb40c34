package dev.sorcha.peer.api.service.reading;

import dev.sorcha.peer.api.service.ApiException;
import dev.sorcha.peer.api.service.Backend;
import dev.sorcha.peer.api.service.ErrorCode;
import dev.sorcha.peer.base.facts.Gap;
import dev.sorcha.peer.store.Delivery;
import dev.sorcha.peer.store.StoreException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;

/**
 * One reader's position in the deliveries: first the stored ones, then each new batch. One thread
 * uses it.
 *
 * <p>The feed stops with an error where transactions are known to be missing, unless the reader has
 * accepted that gap. It reports every gap that it passes with the next row, and until then as
 * {@link #pendingGap}.
 *
 * <p>It refuses a cursor that this node has never given out, because its reader would miss all
 * deliveries up to that sequence.
 */
public final class DeliveryFeed implements CursorFeed {

  /** The limit on rows per batch, which bounds the memory of a slow reader. */
  public static final int MAX_ROWS = 256;

  /** The same for a reader that asks for more, such as one with a large window. */
  private static final int MAX_ASKED_ROWS = 1_024;

  /**
   * How a feed treats pruned transactions.
   *
   * @param accepted the end of a gap that the reader has accepted, or 0
   * @param delivered the sequence up to which pruned rows are delivered, too
   * @param isSkipped whether the accepted gap grows with further pruning until the reader has left
   *     it
   */
  public record Pruned(long accepted, long delivered, boolean isSkipped) {
    static final Pruned STOP = new Pruned(0, 0, false);
    static final Pruned SKIP = new Pruned(0, 0, true);
  }

  private final DeliveryReader reader;
  private final String remedy;
  private final UnaryOperator<ApiException> onGap;

  private final Pruned rule;

  private long acceptedGap;
  private long cursor;

  /** The sequence of the last row that was returned, or the first cursor. */
  private long previous;

  /** The pruned part of the accepted gap, until the first row has reported it. */
  private Optional<Gap> pruned = Optional.empty();

  private boolean isAwaitingRepair;
  private volatile Optional<Gap> pendingGap = Optional.empty();

  /**
   * @param remedy the text before "after=N" in the error about an unusable cursor
   * @param onGap receives the error for a gap, and returns the one to throw
   */
  DeliveryFeed(
      DeliveryReader reader,
      long cursor,
      Pruned rule,
      String remedy,
      UnaryOperator<ApiException> onGap) {
    this.reader = reader;
    this.rule = rule;
    this.acceptedGap = rule.accepted();
    this.cursor = cursor;
    this.previous = cursor;
    this.remedy = remedy;
    this.onGap = onGap;
    try {
      reader.requireUnpruned(cursor, acceptedGap);
    } catch (GapException missing) {
      if (!rule.isSkipped()) {
        throw tooOld(cursor, missing.gap());
      }
      acceptedGap = missing.gap().through();
    }
    requireAssigned();
    long first = reader.completeFrom();
    if (cursor + 1 < first) {
      pruned = Optional.of(reader.gaps().before(cursor, first));
    }
  }

  @Override
  public List<Delivered> next(Duration timeout) throws InterruptedException {
    return next(timeout, MAX_ROWS);
  }

  /**
   * Returns up to {@code max} rows, or none after the timeout.
   *
   * @throws ApiException with CURSOR_TOO_OLD if the next rows were pruned or are lost
   */
  @Override
  public List<Delivered> next(Duration timeout, int max) throws InterruptedException {
    DeliveryReader.Batch batch;
    try {
      batch = read(timeout, Math.min(max, MAX_ASKED_ROWS));
    } catch (GapException missing) {
      throw tooOld(cursor, missing.gap());
    } catch (StoreException failure) {
      throw Backend.readFailure(failure);
    }
    isAwaitingRepair = batch.isAwaitingRepair();
    // The cursor also moves past a range without rows, which would otherwise cause a busy loop.
    cursor = batch.scannedThrough();
    List<Delivered> rows = new ArrayList<>(batch.rows().size());
    for (Delivery row : batch.rows()) {
      Optional<Gap> passed = batch.gaps().notice(previous, row.sequence());
      if (pruned.isPresent()) {
        passed = Optional.of(passed.map(pruned.get()::span).orElse(pruned.get()));
        pruned = Optional.empty();
      }
      rows.add(Delivered.of(row, passed));
      previous = row.sequence();
    }
    pendingGap =
        rows.isEmpty() && !isAwaitingRepair
            ? reader
                .gaps()
                .notice(previous, cursor + 1)
                .map(gap -> pruned.map(it -> it.span(gap)).orElse(gap))
            : Optional.empty();
    return rows;
  }

  @Override
  public Optional<Gap> pendingGap() {
    return pendingGap;
  }

  private DeliveryReader.Batch read(Duration timeout, int max)
      throws GapException, StoreException, InterruptedException {
    while (true) {
      try {
        return reader.readAfter(cursor, acceptedGap, rule.delivered(), max, timeout);
      } catch (GapException missing) {
        // Old transactions expire all the time, also while a new reader is on its way to them.
        if (!rule.isSkipped()
            || cursor > acceptedGap
            || missing.gap().cause() != Gap.Cause.PRUNED) {
          throw missing;
        }
        acceptedGap = missing.gap().through();
        pruned = Optional.of(pruned.map(missing.gap()::span).orElse(missing.gap()));
      }
    }
  }

  /** Whether the last call returned nothing because the next row may still be repaired. */
  public boolean isAwaitingRepair() {
    return isAwaitingRepair;
  }

  @Override
  public boolean sending(Delivered row) {
    return true;
  }

  /** Any thread may call it. */
  @Override
  public void requireUndamaged(Delivered row) {
    Optional<Gap> damage = reader.damageOf(row);
    if (damage.isPresent()) {
      Gap gap = row.gap().map(damage.get()::span).orElse(damage.get());
      throw tooOld(gap.after(), gap, gap.describe());
    }
  }

  @Override
  public void written(Delivered row) {
    written(row, "");
  }

  @Override
  public void written(Delivered row, String subscriber) {
    reader.handedOver(row, subscriber);
  }

  @Override
  public void close() {}

  private void requireAssigned() {
    long max = reader.maxAssignedSequence();
    if (cursor > max) {
      throw new ApiException(
          ErrorCode.CURSOR_AHEAD,
          "cursor: %d (expected: <= %d); it belongs to another data folder or a lost database, %safter=%d"
              .formatted(cursor, max, remedy, reader.firstSequence() - 1));
    }
  }

  private ApiException tooOld(long at, Gap gap) {
    return tooOld(
        at,
        gap,
        gap.cause() == Gap.Cause.PRUNED ? "older transactions were pruned" : gap.describe());
  }

  private ApiException tooOld(long at, Gap gap, String reason) {
    String detail =
        "cursor: %d (expected: >= %d); %s, %safter=%d"
            .formatted(at, gap.through(), reason, remedy, gap.through());
    return onGap.apply(new ApiException(ErrorCode.CURSOR_TOO_OLD, detail, gap));
  }
}
