package dev.sorcha.peer.api.service.subscribers;

import dev.sorcha.peer.api.service.ApiException;
import dev.sorcha.peer.api.service.Backend;
import dev.sorcha.peer.api.service.ErrorCode;
import dev.sorcha.peer.api.service.reading.Delivered;
import dev.sorcha.peer.api.service.reading.DeliveryReader;
import dev.sorcha.peer.api.service.reading.MessageOpener;
import dev.sorcha.peer.api.service.reading.MessageReader;
import dev.sorcha.peer.api.service.reading.OpenedMessage;
import dev.sorcha.peer.api.service.reading.RejectedItems;
import dev.sorcha.peer.base.facts.Subscriber;
import dev.sorcha.peer.store.delivery.CountedRejections;
import dev.sorcha.peer.store.delivery.Rejection;
import dev.sorcha.peer.store.engine.RejectionStore;
import dev.sorcha.peer.topics.index.MessageSelection;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;

/**
 * Keeps what subscribers could not handle, until an operator retries or discards it. A rejection
 * outlasts both the log's retention and the topic index.
 */
public final class Rejections {

  private static final int PAGE_ROWS = 200;

  private final Backend backend;
  private final RejectionStore store;
  private final DeliveryReader reader;
  private final StoredSubscribers stored;
  private final LiveSubscribers live;
  private final MessageReader messages;
  private final BiConsumer<String, String> actions;

  private final RejectionWriter writer;

  public Rejections(
      Backend backend,
      DeliveryReader reader,
      StoredSubscribers stored,
      LiveSubscribers live,
      MessageReader messages,
      BiConsumer<String, String> actions) {
    this.backend = backend;
    this.store = backend.store().rejections();
    this.reader = reader;
    this.writer = new RejectionWriter(backend, reader, stored.topics());
    this.stored = stored;
    this.live = live;
    this.messages = messages;
    this.actions = actions;
  }

  /**
   * Keeps the item at a sequence or position, and returns after the fsync.
   *
   * @param countsExcess whether to only count it beyond its origin's share, or if there is no room
   * @return whether the node has kept it
   * @throws ApiException with NOT_FOUND if the node no longer has it, TOO_MANY_REJECTIONS,
   *     NO_SUCH_SUBSCRIBER or BAD_PARAMETER
   */
  public boolean add(String name, long position, String reason, boolean countsExcess) {
    Subscriber subscriber = stored.require(name);
    Verdicts.requireReason(reason);
    Delivered row =
        rowAt(subscriber, position)
            .orElseThrow(() ->
                new ApiException(
                    ErrorCode.NOT_FOUND,
                    "'%s' has nothing at position %d".formatted(name, position)));
    return add(
        name,
        row,
        reason,
        countsExcess ? Rejection.Cause.SET_ASIDE_OR_COUNTED : Rejection.Cause.SET_ASIDE);
  }

  /**
   * Counts a message that has expired after it was sent. If it is a retry, it stays rejected
   * instead, because its acknowledgement would delete the copy.
   *
   * @throws ApiException with NO_SUCH_SUBSCRIBER
   */
  public void countExpired(String name, long position) {
    stored.require(name);
    if (!live.retriesOf(name).keepExpired(position)) {
      backend.await(Backend.write(backend.store().subscribers().countExpired(name, 1)));
    }
  }

  boolean add(String name, Delivered row, String reason, Rejection.Cause cause) {
    if (row.message().isPresent()) {
      stored.awaitSaved(row.sequence());
    }
    boolean isKept = writer.keep(RejectedItems.rejectionOf(name, row, reason), cause);
    if (!isKept && !cause.countsExcess()) {
      throw new ApiException(
          ErrorCode.TOO_MANY_REJECTIONS,
          "there is no room for more rejections of '" + name + "'; retry or discard some");
    }
    return isKept;
  }

  /** Returns the item at a position of a subscriber, also if only its rejection is left. */
  Optional<Delivered> rowAt(Subscriber subscriber, long position) {
    long before = Math.max(0, position - 1);
    return Backend.read(() -> store.after(subscriber.name(), before, 1)).stream()
        .filter(kept -> kept.position() == position)
        .map(RejectedItems::rowOf)
        .findFirst()
        .or(() ->
            subscriber.readsTopics()
                ? messages.rowAt(MessageSelection.parse(subscriber.topics()), position)
                : reader.list(before, position, 1).stream()
                    .filter(row -> row.sequence() == position)
                    .findFirst());
  }

  /** Returns some rejections after a position; none at the end. */
  public List<Rejection> list(String name, long after) {
    stored.require(name);
    return Backend.read(() -> store.after(name, after, PAGE_ROWS));
  }

  /** Returns the positions of all rejections, in order. */
  public List<Long> positions(String name) {
    return Backend.read(() -> store.positions(name));
  }

  /** Counts the expired messages among the rejections at some positions, or among all. */
  public int countExpiredAmong(String name, List<Long> positions) {
    if (!stored.require(name).readsTopics()) {
      return 0;
    }
    Set<Long> chosen = Set.copyOf(positions);
    long after = chosen.isEmpty() ? 0 : Math.max(1, Collections.min(chosen)) - 1;
    long last = chosen.isEmpty() ? Long.MAX_VALUE : Collections.max(chosen);
    int count = 0;
    try (MessageOpener opener = messages.opener()) {
      for (List<Rejection> page = list(name, after);
          !page.isEmpty() && page.getFirst().position() <= last;
          page = list(name, page.getLast().position())) {
        for (Rejection it : page) {
          if ((chosen.isEmpty() || chosen.contains(it.position())) && isExpired(it, opener)) {
            count++;
          }
        }
      }
    }
    return count;
  }

  private static boolean isExpired(Rejection rejection, MessageOpener opener) {
    return RejectedItems.rowOf(rejection)
        .message()
        .flatMap(entry -> opener.openStored(entry, rejection.position()))
        .filter(OpenedMessage::isExpired)
        .isPresent();
  }

  /** Resets the counts of rejections without a copy, if they still have this sum. */
  public void resetCounts(String name, long sum) {
    backend.await(Backend.write(store.resetCounts(name, sum)));
  }

  /** Returns what a subscriber has rejected without a copy, the highest count first. */
  public List<CountedRejections> counted(String name) {
    return Backend.read(store::counted).stream()
        .filter(it -> it.subscriber().equals(name))
        .toList();
  }

  /**
   * Delivers the rejections at some positions again, or all if there is none. Returns their number.
   */
  public int retry(String name, List<Long> positions) {
    stored.require(name);
    actions.accept("subscribers retry", name);
    int count = backend.await(Backend.write(store.retry(name, positions)));
    live.retriesOf(name).wake();
    return count;
  }

  /** Deletes the rejections at some positions, or all if there is none. Returns their number. */
  public int discard(String name, List<Long> positions) {
    stored.require(name);
    actions.accept("subscribers discard", name);
    int count = backend.await(Backend.write(store.discard(name, positions)));
    live.retriesOf(name).takeBack(positions);
    return count;
  }
}
