package dev.sorcha.peer.store.engine;

import dev.sorcha.peer.base.facts.Gap;
import dev.sorcha.peer.base.facts.ShareOwner;
import dev.sorcha.peer.base.facts.Subscriber;
import dev.sorcha.peer.core.boundary.Input;
import dev.sorcha.peer.store.StoreException;
import dev.sorcha.peer.store.delivery.Bookmark;
import dev.sorcha.peer.store.delivery.BookmarkRows;
import dev.sorcha.peer.store.delivery.DeliveryRange;
import dev.sorcha.peer.store.delivery.ExpiredCountRows;
import dev.sorcha.peer.store.delivery.SubscriberRows;
import dev.sorcha.peer.store.log.LogReads;
import dev.sorcha.peer.store.sql.Sql;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/**
 * The named subscribers with their cursors. Thread-safe.
 *
 * <p>An edit completes after its fsync. If it fails with a {@link StoreException}, it may have
 * taken effect nevertheless.
 */
public final class SubscriberStore {

  private final StoreWriter writer;
  private final StoreReader reader;
  private final LogReads records;
  private final DeliveryRange deliveries;
  private final Consumer<Input> sink;

  SubscriberStore(
      StoreWriter writer,
      StoreReader reader,
      LogReads records,
      DeliveryRange deliveries,
      Consumer<Input> sink) {
    this.writer = writer;
    this.reader = reader;
    this.records = records;
    this.deliveries = deliveries;
    this.sink = sink;
  }

  /**
   * Opens the subscriber of this name, and creates it with the cursor {@code start} if needed. With
   * 0, it starts at the oldest stored transaction or message.
   *
   * @param prunedAtStart the last pruned one if it starts at the oldest; otherwise 0
   * @return empty if {@link SubscriberRows#LIMIT} leaves no room
   */
  public CompletableFuture<Optional<Subscriber>> open(
      ShareOwner caller, String name, long start, long prunedAtStart, String topics) {
    return writer.edit(on -> SubscriberRows.open(on, caller, name, start, prunedAtStart, topics));
  }

  /** Returns the application that a subscriber belongs to, if it exists and has one. */
  public Optional<String> ownerOf(String name) throws StoreException {
    return reader.query(on -> SubscriberRows.ownerOf(on, name));
  }

  /** The last position that the topic index may have given out. */
  public long assignedPositions() throws StoreException {
    return reader.query(on -> Sql.number(on, "SELECT positions_through FROM retention"));
  }

  /** Records the value of {@link #assignedPositions}. */
  public CompletableFuture<?> setAssignedPositions(long last) {
    return writer.edit(on -> Sql.update(on, "UPDATE retention SET positions_through = ?", last));
  }

  /** Returns every subscriber of topics with its bookmark. */
  public Map<Subscriber, Bookmark> bookmarks() throws StoreException {
    return reader.query(BookmarkRows::all);
  }

  /** Returns the subscriber of topics that has this name, if any, with its bookmark. */
  public Map<Subscriber, Bookmark> bookmarkOf(String name) throws StoreException {
    return reader.query(on -> BookmarkRows.of(on, name));
  }

  /** Saves bookmarks, as {@link BookmarkRows#write} describes. */
  public CompletableFuture<?> setBookmarks(
      Map<Subscriber, Bookmark> bookmarks, boolean movesCursors) {
    return writer.edit(on -> BookmarkRows.write(on, bookmarks, movesCursors));
  }

  /** Sets a cursor, also back, and ends a suspension; empty if the subscriber does not exist. */
  public CompletableFuture<Optional<Subscriber>> move(
      String name, long cursor, long prunedAtStart, long newest) {
    return writer.edit(on -> SubscriberRows.move(on, name, cursor, prunedAtStart, newest));
  }

  /** Changes a subscriber's topics, as {@link SubscriberRows#changeTopics} describes. */
  public CompletableFuture<Boolean> changeTopics(String name, String topics, long pruned) {
    return writer.edit(on -> SubscriberRows.changeTopics(on, name, topics, pruned));
  }

  /** Moves a cursor forward, never back; returns it, or empty if the subscriber does not exist. */
  public CompletableFuture<OptionalLong> acknowledge(String name, long sequence) {
    return writer.edit(on -> SubscriberRows.acknowledge(on, name, sequence));
  }

  /** The same, with bookmarks that stand in for positions which the topic index has not saved. */
  public CompletableFuture<OptionalLong> acknowledge(
      String name, long position, Map<Subscriber, Bookmark> bookmarks) {
    return writer.edit(on -> {
      var _ = BookmarkRows.write(on, bookmarks, false);
      return SubscriberRows.acknowledge(on, name, position);
    });
  }

  /** Moves the cursor of a shared subscriber, and replaces its individual acknowledgements. */
  public CompletableFuture<OptionalLong> acknowledge(
      String name, long sequence, Subscriber.Handled handled) {
    return writer.edit(on -> SubscriberRows.acknowledge(on, name, sequence, handled));
  }

  /** Counts messages that had expired before a subscriber could handle them. */
  public CompletableFuture<?> countExpired(String name, long count) {
    return writer.edit(on -> ExpiredCountRows.add(on, name, count));
  }

  /** Those numbers, by subscriber. */
  public Map<String, Long> expiredCounts() throws StoreException {
    return reader.query(ExpiredCountRows::all);
  }

  /** Suspends a subscriber at a gap; false if it does not exist or knows of the gap already. */
  public CompletableFuture<Boolean> suspend(String name, Gap gap) {
    return writer
        .edit(on -> SubscriberRows.suspendAt(on, name, gap))
        .thenApply(suspended -> {
          suspended.ifPresent(sink);
          return suspended.isPresent();
        });
  }

  /** See {@link SubscriberRows#hasRecordedGap}. */
  public boolean hasRecordedGap(String name) throws StoreException {
    return reader.query(on -> SubscriberRows.hasRecordedGap(on, name));
  }

  /** Resumes a suspended subscriber without its pruned transactions; empty if it does not exist. */
  public CompletableFuture<Optional<Subscriber>> resume(String name) {
    return writer.edit(on -> SubscriberRows.resume(on, name));
  }

  /** Removes a subscriber; returns whether it existed. */
  public CompletableFuture<Boolean> remove(String name) {
    return writer.edit(on -> SubscriberRows.remove(on, name));
  }

  /** A number that grows with each edit of a subscriber or a rejection. Does not block. */
  public long editCount() {
    return writer.editCount();
  }

  /** All subscribers, by name. */
  public List<Subscriber> all() throws StoreException {
    return reader.query(SubscriberRows::all);
  }

  /** Counts the transactions that a subscriber has not acknowledged. */
  public long backlog(Subscriber subscriber) throws StoreException {
    Subscriber.Handled handled = subscriber.handled();
    long cursor =
        Math.max(
            Math.max(subscriber.acknowledged(), subscriber.prunedAtStart()), handled.through());
    return handled.except().stream().filter(it -> it > subscriber.acknowledged()).count()
        + (cursor < deliveries.last() ? reader.readBlocking(() -> records.countAfter(cursor)) : 0);
  }
}
