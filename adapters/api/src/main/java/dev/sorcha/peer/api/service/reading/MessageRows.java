package dev.sorcha.peer.api.service.reading;

import dev.sorcha.peer.api.service.ApiException;
import dev.sorcha.peer.api.service.Backend;
import dev.sorcha.peer.base.facts.Subscriber;
import dev.sorcha.peer.topics.index.MessageSelection;
import dev.sorcha.peer.topics.index.TopicIndex;
import java.util.Optional;
import java.util.function.UnaryOperator;

/** The messages of some topics, as a source for subscribers and for readers with a cursor. */
public final class MessageRows extends RowSource {

  private final DeliveryReader reader;
  private final TopicIndex index;
  private final MessageSelection selection;
  private final Optional<Subscriber> subscriber;

  MessageRows(DeliveryReader reader, TopicIndex index, MessageSelection selection) {
    this(reader, index, selection, Optional.empty());
  }

  private MessageRows(
      DeliveryReader reader,
      TopicIndex index,
      MessageSelection selection,
      Optional<Subscriber> subscriber) {
    this.subscriber = subscriber;
    this.reader = reader;
    this.index = index;
    this.selection = selection;
  }

  @Override
  public RowSource readBy(Subscriber kept) {
    return new MessageRows(reader, index, selection, Optional.of(kept));
  }

  @Override
  public String topics() {
    return selection.text();
  }

  @Override
  public boolean selects(Delivered row) {
    return row.message().filter(entry -> index.selects(selection, entry)).isPresent();
  }

  @Override
  public long newest() {
    return index.last();
  }

  @Override
  public long cursorAt(long millis) {
    return Backend.read(() -> index.cursorAt(millis));
  }

  @Override
  long cursorBeforeLast(int count) {
    return Backend.read(() -> index.cursorBeforeLast(selection, count));
  }

  @Override
  public long prunedThrough() {
    return Backend.read(() -> index.prunedAfter(selection, 0));
  }

  /** Stored messages can lie before pruned ones, and must not be skipped with them. */
  @Override
  long pastPruned(long cursor) {
    return Math.max(cursor, Backend.read(() -> index.read(selection, cursor)).prunedThrough());
  }

  @Override
  public void requireStart(long cursor) {
    feed(cursor, false).close();
  }

  /**
   * Opens a feed for a reader that keeps its own cursor. It passes the messages that are pruned by
   * now if that cursor is 0, or if the node has chosen it.
   */
  CursorFeed feed(long cursor, boolean isChosen) {
    return feed(
        cursor,
        cursor == 0 || isChosen ? DeliveryFeed.Pruned.SKIP : DeliveryFeed.Pruned.STOP,
        "begin with ",
        error -> error);
  }

  @Override
  public CursorFeed feed(
      long cursor, DeliveryFeed.Pruned rule, String remedy, UnaryOperator<ApiException> onGap) {
    return new MessageFeed(reader, index, selection, subscriber, cursor, rule, remedy, onGap);
  }
}
