package dev.sorcha.peer.api.service.subscribers;

import dev.sorcha.peer.api.service.ApiException;
import dev.sorcha.peer.api.service.Backend;
import dev.sorcha.peer.api.service.ErrorCode;
import dev.sorcha.peer.api.service.reading.CursorFeed;
import dev.sorcha.peer.api.service.reading.Delivered;
import dev.sorcha.peer.api.service.reading.DeliveryReader;
import dev.sorcha.peer.api.service.reading.LogRows;
import dev.sorcha.peer.api.service.reading.MessageReader;
import dev.sorcha.peer.api.service.reading.RejectedItems;
import dev.sorcha.peer.api.service.reading.RowSource;
import dev.sorcha.peer.api.service.reading.StartPoint;
import dev.sorcha.peer.base.facts.Subscriber;
import dev.sorcha.peer.store.delivery.Rejection;
import dev.sorcha.peer.topics.index.MessageSelection;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiConsumer;

/** Shows an operator where a subscriber is held up, and moves or removes it. */
public final class SubscriberControl {

  /** The longest error that is kept, in characters. */
  private static final int MAX_ERROR = 500;

  /** How far a caller's clock may be ahead of the node's. */
  private static final Duration MAX_CLOCK_LEAD = Duration.ofMinutes(1);

  private final Backend backend;
  private final DeliveryReader reader;
  private final MessageReader messages;
  private final StoredSubscribers stored;
  private final LiveSubscribers live;
  private final Rejections rejections;
  private final BiConsumer<String, String> actions;

  /** For each subscriber, the last item that was skipped while its handler may have hung on it. */
  private final Map<String, Skip> skips = new ConcurrentHashMap<>();

  private record Skip(long sequence, long cursorAfterwards) {}

  public SubscriberControl(
      Backend backend,
      DeliveryReader reader,
      MessageReader messages,
      StoredSubscribers stored,
      LiveSubscribers live,
      Rejections rejections,
      BiConsumer<String, String> actions) {
    this.backend = backend;
    this.reader = reader;
    this.messages = messages;
    this.stored = stored;
    this.live = live;
    this.rejections = rejections;
    this.actions = actions;
  }

  /**
   * A subscriber with the item that holds it up.
   *
   * @param next the item at which its handler fails, or else its oldest unacknowledged one
   * @param failure the handler's last error, until that item is acknowledged
   * @param skipped a skipped item on which the handler may still hang; 0 if it has shown progress
   */
  public record Status(
      SubscriberView view,
      Optional<Delivered> next,
      Optional<HandlerFailure> failure,
      long skipped) {}

  /** Returns all subscribers by name. */
  public List<Status> list() {
    return views().stream()
        .map(view -> {
          Subscriber subscriber = view.subscriber();
          Optional<HandlerFailure> failure = failureOf(subscriber);
          boolean isWaiting = view.behind() > 0 || view.retrying() > 0;
          long skipped =
              Optional.ofNullable(skips.get(subscriber.name()))
                  .filter(
                      it -> failure.isEmpty() && it.cursorAfterwards() == subscriber.acknowledged())
                  .map(Skip::sequence)
                  .orElse(0L);
          return new Status(
              view, isWaiting ? next(subscriber, failure) : Optional.empty(), failure, skipped);
        })
        .toList();
  }

  /** Returns all subscribers by name, without looking for the items that hold them up. */
  public List<SubscriberView> views() {
    return stored.views(_ -> true, live::streamsOf);
  }

  /** Returns one subscriber, or throws BAD_SUBSCRIBER or NO_SUCH_SUBSCRIBER. */
  private SubscriberView view(String name) {
    StoredSubscribers.requireName(name);
    return stored.views(name::equals, live::streamsOf).stream()
        .findFirst()
        .orElseThrow(() -> StoredSubscribers.noSuch(name));
  }

  /**
   * Removes a subscriber, ends its streams, and returns what it had left.
   *
   * @throws ApiException with NO_SUCH_SUBSCRIBER or BAD_SUBSCRIBER
   */
  public SubscriberView remove(String name) {
    SubscriberView last = view(name);
    actions.accept("subscribers rm", name);
    skips.remove(name);
    if (!live.remove(name)) {
      throw StoredSubscribers.noSuch(name);
    }
    return last;
  }

  /**
   * Notes that a handler has failed. The node forgets this at a restart.
   *
   * @param error is cut to {@value #MAX_ERROR} characters
   * @return whether the item still needs an acknowledgement; false after an operator has skipped it
   */
  public boolean reportFailure(String name, long sequence, String error) {
    Subscriber subscriber = stored.require(name);
    boolean isPending = isPending(subscriber, sequence);
    if (isPending) {
      forgetSettledFailures(subscriber);
      live.noteFailure(name, sequence, cut(error, MAX_ERROR));
    }
    return isPending;
  }

  private static String cut(String text, int max) {
    int end = Math.min(text.length(), max);
    return text.substring(
        0, end > 0 && Character.isHighSurrogate(text.charAt(end - 1)) ? end - 1 : end);
  }

  private Optional<HandlerFailure> failureOf(Subscriber subscriber) {
    forgetSettledFailures(subscriber);
    return live.firstFailure(subscriber.name());
  }

  /** Stops at the first failure whose item still needs an acknowledgement. */
  private void forgetSettledFailures(Subscriber subscriber) {
    String name = subscriber.name();
    Optional<HandlerFailure> first = live.firstFailure(name);
    while (first.isPresent() && !isPending(subscriber, first.get().sequence())) {
      live.forgetFailure(name, first.get());
      first = live.firstFailure(name);
    }
  }

  private boolean isPending(Subscriber subscriber, long sequence) {
    boolean isHandled = live.isShared(subscriber.name()) && subscriber.handled().contains(sequence);
    return (sequence > subscriber.acknowledged() && !isHandled)
        || Backend.read(
                () -> backend.store().rejections().nextRetry(subscriber.name(), sequence - 1))
            .filter(retry -> retry.position() == sequence)
            .isPresent();
  }

  private Optional<Delivered> next(Subscriber subscriber, Optional<HandlerFailure> failure) {
    Optional<Delivered> oldest = oldestOpen(subscriber);
    Optional<Delivered> retry =
        live.retriesOf(subscriber.name())
            .outstandingBefore(oldest.map(Delivered::sequence).orElse(Long.MAX_VALUE))
            .map(RejectedItems::rowOf);
    // An exclusive subscriber cannot pass a later item without the earlier ones.
    return failure
        .filter(
            it -> live.isShared(subscriber.name()) || it.sequence() <= subscriber.acknowledged())
        .flatMap(it -> rejections.rowAt(subscriber, it.sequence()))
        .or(() -> retry.filter(_ -> failure.isEmpty()))
        .or(() -> oldest);
  }

  /** Empty if there is none, or a gap comes first. */
  private Optional<Delivered> oldestOpen(Subscriber subscriber) {
    Subscriber.Handled handled = subscriber.handled();
    long cursor =
        handled.except().stream()
            .filter(open -> open > subscriber.acknowledged())
            .map(open -> open - 1)
            .findFirst()
            .orElse(Math.max(subscriber.acknowledged(), handled.through()));
    if (subscriber.suspended()) {
      return Optional.empty();
    }
    try (CursorFeed feed =
        sourceOf(subscriber)
            .feed(cursor, StoredSubscribers.ruleOf(subscriber), "", error -> error)) {
      return feed.next(Duration.ZERO, 1).stream().findFirst();
    } catch (ApiException gap) {
      return Optional.empty();
    } catch (InterruptedException stopping) {
      throw ApiException.interrupted();
    }
  }

  private RowSource sourceOf(Subscriber subscriber) {
    return subscriber.readsTopics()
        ? messages.rows(MessageSelection.parse(subscriber.topics()))
        : new LogRows(reader);
  }

  /**
   * Turns the item that holds a subscriber up into a rejection, and returns it.
   *
   * @param expected the item's sequence, so that a repeated request skips no second item
   * @throws ApiException with NOT_FOUND, TOO_MANY_REJECTIONS or NO_SUCH_SUBSCRIBER
   */
  public Delivered skip(String name, OptionalLong expected) {
    Subscriber subscriber = stored.require(name);
    stored.requireNotSuspended(subscriber);
    Optional<HandlerFailure> failure = failureOf(subscriber);
    Delivered row =
        next(subscriber, failure)
            .orElseThrow(() ->
                new ApiException(ErrorCode.NOT_FOUND, "nothing is waiting for '" + name + "'"));
    if (row.sequence() != expected.orElse(row.sequence())) {
      throw new ApiException(
          ErrorCode.NOT_FOUND,
          "sequence: %d (expected: %d, which is the next item of '%s')"
              .formatted(expected.getAsLong(), row.sequence(), name));
    }
    String error =
        failure
            .filter(it -> it.sequence() == row.sequence())
            .map(it -> ": " + it.error())
            .orElse("");
    rejections.add(
        name,
        row,
        cut("skipped by an operator" + error, Verdicts.MAX_REASON),
        Rejection.Cause.SKIPPED);
    actions.accept(
        "subscribers skip",
        name
            + " "
            + row.sequence()
            + row.message()
                .map(it -> " (message " + it.idAt(row.sequence()).shortHex() + ")")
                .orElse(""));
    live.retriesOf(name).forget(List.of(row.sequence()));
    boolean isOldest =
        oldestOpen(subscriber).filter(it -> it.sequence() == row.sequence()).isPresent();
    boolean mayHang = failure.isEmpty() && live.streamsOf(name).isOpen();
    pass(name, row.sequence(), isOldest);
    if (mayHang) {
      skips.put(name, new Skip(row.sequence(), stored.require(name).acknowledged()));
    }
    return row;
  }

  /**
   * Acknowledges an item for its subscriber, so that no stream waits for it.
   *
   * @param isOldest whether everything before it is acknowledged, and the item itself is not
   */
  private void pass(String name, long sequence, boolean isOldest) {
    Optional<SharedSubscription> shared = live.shared(name);
    if (shared.filter(rows -> rows.isOpen(sequence)).isPresent()) {
      var _ = shared.get().acknowledge(List.of(sequence));
    } else if (isOldest || shared.isEmpty()) {
      live.restart(
          name, () -> backend.store().subscribers().acknowledge(name, isOldest ? sequence : 0));
    }
  }

  /**
   * Starts a subscriber again at another place, and ends its streams. Its rejections stay.
   *
   * @throws ApiException with CURSOR_TOO_OLD, CURSOR_AHEAD or NO_SUCH_SUBSCRIBER
   */
  public Moved move(String name, StartPoint start) {
    Subscriber before = stored.require(name);
    RowSource source = sourceOf(before);
    boolean isPruned = beginsInPrunedRange(source, start);
    long cursor = isPruned ? 0 : source.cursorOf(start);
    source.requireStart(cursor);
    if (before.readsTopics()) {
      stored.awaitSaved(source.newest());
    }
    long pruned = source.prunedAtStart(cursor);
    actions.accept("subscribers rewind", name + " after " + cursor);
    // The end is read once the streams have ended, so that it covers all that they were sent.
    live.restart(
        name, () -> backend.store().subscribers().move(name, cursor, pruned, source.newest()));
    return new Moved(view(name), before.acknowledged(), isPruned);
  }

  /**
   * The result of a move.
   *
   * @param previous the cursor before it
   * @param isPruned whether the node may have pruned some of what was asked for
   */
  public record Moved(SubscriberView view, long previous, boolean isPruned) {}

  /**
   * Lets a subscriber read other topics from its cursor on, and ends its streams. It does nothing
   * if the topics are the same.
   *
   * @throws ApiException with BAD_SUBSCRIBER if it reads transactions, or NO_SUCH_SUBSCRIBER
   */
  public TopicChange changeTopics(String name, MessageSelection selection) {
    SubscriberView before = view(name);
    Subscriber kept = before.subscriber();
    messages.requireKnownSigners(selection);
    RowSource source = messages.rows(selection);
    if (!kept.readsTopics()) {
      StoredSubscribers.requireSource(kept, source);
    }
    if (kept.topics().equals(source.topics())) {
      return new TopicChange(before, before);
    }
    // It has not missed what the added topics lost earlier, but a loss of its own must still stop
    // it.
    boolean hasMissed =
        sourceOf(kept).prunedThrough()
            > Math.max(kept.acknowledged(), StoredSubscribers.ruleOf(kept).accepted());
    long pruned = hasMissed ? 0 : source.prunedThrough();
    // The change deletes the bookmark on which an unsaved cursor relies.
    stored.awaitSaved(source.newest());
    actions.accept("subscribers topics", name + " " + String.join(",", selection.terms()));
    live.restart(
        name, () -> backend.store().subscribers().changeTopics(name, source.topics(), pruned));
    return new TopicChange(before, view(name));
  }

  /** A subscriber before and after a change of its topics. */
  public record TopicChange(SubscriberView before, SubscriberView after) {}

  private static boolean beginsInPrunedRange(RowSource source, StartPoint start) {
    if (start instanceof StartPoint.Since(long millis)) {
      if (millis > System.currentTimeMillis() + MAX_CLOCK_LEAD.toMillis()) {
        throw new ApiException(
            ErrorCode.BAD_PARAMETER,
            "since: the time is in the future, so all waiting items would be passed over");
      }
      return source.prunedThrough() > 0 && source.cursorAt(millis) <= source.cursorAt(0);
    }
    return start.equals(new StartPoint.After(0, "")) && source.prunedThrough() > 0;
  }
}
