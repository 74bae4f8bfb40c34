package dev.sorcha.peer.api.service.reading;

import dev.sorcha.peer.api.service.ApiException;
import java.util.function.UnaryOperator;

/** The transactions of the log, as a source for subscribers. */
public final class LogRows extends RowSource {

  private final DeliveryReader reader;

  public LogRows(DeliveryReader reader) {
    this.reader = reader;
  }

  @Override
  public String topics() {
    return "";
  }

  @Override
  public long newest() {
    return reader.lastSequence();
  }

  @Override
  public long cursorAt(long millis) {
    return reader.finder().cursorAt(millis);
  }

  @Override
  long cursorBeforeLast(int count) {
    return reader.finder().cursorBeforeLast(count);
  }

  @Override
  public long prunedThrough() {
    return reader.completeFrom() - 1;
  }

  @Override
  public void requireStart(long cursor) {
    reader.feed(cursor).close();
  }

  @Override
  public CursorFeed feed(
      long cursor, DeliveryFeed.Pruned rule, String remedy, UnaryOperator<ApiException> onGap) {
    return new DeliveryFeed(reader, cursor, rule, remedy, onGap);
  }
}
