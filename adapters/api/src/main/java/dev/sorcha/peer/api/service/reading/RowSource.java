package dev.sorcha.peer.api.service.reading;

import dev.sorcha.peer.api.service.ApiException;
import dev.sorcha.peer.base.facts.Subscriber;
import java.util.function.UnaryOperator;

/** What a named subscriber reads: the transactions of the log, or some topics of the index. */
public abstract sealed class RowSource permits LogRows, MessageRows {

  /** The value of {@code Subscriber.topics} for this source. */
  public abstract String topics();

  /**
   * Whether the reader's filter covers a row, which it may have rejected under another filter. The
   * rights of its streams were checked only for the present one.
   */
  public boolean selects(Delivered row) {
    return true;
  }

  /** Returns this source as a named subscriber reads it. */
  public RowSource readBy(Subscriber reader) {
    return this;
  }

  /** The cursor of a reader that wants only new rows. */
  public abstract long newest();

  /** The cursor before the first row that reached this node at a time or later. */
  public abstract long cursorAt(long millis);

  /** The cursor before the newest rows. */
  abstract long cursorBeforeLast(int count);

  /** The cursor of a start. One that the node chooses is never refused. */
  public final long cursorOf(StartPoint start) {
    return switch (start) {
      case StartPoint.Newest() -> newest();
      case StartPoint.After after -> after.position();
      case StartPoint.Since(long millis) -> pastPruned(cursorAt(millis));
      case StartPoint.Last(int count) -> pastPruned(cursorBeforeLast(count));
    };
  }

  /** Moves a cursor over the pruned rows that would refuse a reader there. */
  long pastPruned(long cursor) {
    return Math.max(cursor, prunedThrough());
  }

  /** The last row that was pruned, or 0. */
  public abstract long prunedThrough();

  /** The last pruned row that a subscriber which begins at a cursor passes; otherwise 0. */
  public final long prunedAtStart(long cursor) {
    long through = prunedThrough();
    return through > cursor ? through : 0;
  }

  /** Throws an {@link ApiException} if no reader can begin after this cursor. */
  public abstract void requireStart(long cursor);

  /**
   * Opens a feed of the rows after a cursor.
   *
   * @param remedy the text before "after=N" in the error about an unusable cursor
   * @param onGap receives the error for a gap, and returns the one to throw
   */
  public abstract CursorFeed feed(
      long cursor, DeliveryFeed.Pruned rule, String remedy, UnaryOperator<ApiException> onGap);
}
