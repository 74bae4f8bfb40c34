package dev.sorcha.peer.api.service.subscribers;

import dev.sorcha.peer.api.service.ApiException;
import dev.sorcha.peer.api.service.reading.CursorFeed;
import dev.sorcha.peer.api.service.reading.Delivered;
import dev.sorcha.peer.api.service.reading.Feed;
import dev.sorcha.peer.api.service.reading.Window;
import dev.sorcha.peer.api.service.reading.Withheld;
import dev.sorcha.peer.base.facts.Gap;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * The stream of a named subscriber. It begins after the stored cursor and pauses when its window is
 * full of unacknowledged rows (guarantee D6).
 *
 * <pre>
 *   live ──a newer stream of this name──► SUBSCRIBER_TAKEN
 *     ├──the subscriber is removed──────► NO_SUCH_SUBSCRIBER
 *     └──closed
 * </pre>
 *
 * <p>Methods marked "under the lock" are called by {@link LiveSubscribers} with its lock.
 */
final class SubscriberFeed implements Feed {

  /** Longest wait between two checks whether a newer stream has replaced this one. */
  private static final Duration POLL_INTERVAL = Duration.ofSeconds(1);

  private final LiveSubscribers subscribers;
  private final String name;
  private final CursorFeed rows;
  private final Runnable passWithheld;

  /** Under the lock. */
  private final Unacknowledged unacknowledged;

  /** Reason of the end; under the lock. */
  private Optional<ApiException> end = Optional.empty();

  private boolean hasWithheld;

  SubscriberFeed(
      LiveSubscribers subscribers,
      String name,
      CursorFeed rows,
      Window window,
      Runnable passWithheld) {
    this.passWithheld = passWithheld;
    this.unacknowledged = new Unacknowledged(window);
    this.subscribers = subscribers;
    this.name = name;
    this.rows = rows;
  }

  @Override
  public List<Delivered> next(Duration time) throws InterruptedException {
    long until = System.nanoTime() + time.toNanos();
    long left = time.toNanos();
    while (left > 0) {
      Duration interval = Duration.ofNanos(Math.min(left, POLL_INTERVAL.toNanos()));
      int room = subscribers.awaitRoom(this, interval);
      if (room > 0) {
        List<Delivered> batch = rows.next(interval, room);
        if (!batch.isEmpty()) {
          return batch;
        }
      }
      left = until - System.nanoTime();
    }
    return List.of();
  }

  @Override
  public Optional<Gap> pendingGap() {
    return rows.pendingGap();
  }

  @Override
  public void requireOpen() {
    subscribers.requireLive(this);
  }

  @Override
  public boolean sending(Delivered row) {
    subscribers.sending(this, row.sequence());
    return true;
  }

  @Override
  public void withhold(Withheld row) {
    subscribers.withholding(this, row);
    hasWithheld = true;
  }

  @Override
  public void passWithheld() {
    if (hasWithheld) {
      hasWithheld = false;
      passWithheld.run();
    }
  }

  @Override
  public void requireUndamaged(Delivered row) {
    rows.requireUndamaged(row);
  }

  @Override
  public void written(Delivered row) {
    rows.written(row, name);
  }

  @Override
  public void close() {
    subscribers.ended(this);
  }

  String name() {
    return name;
  }

  /** Under the lock. */
  void requireLive() {
    if (end.isPresent()) {
      throw end.get();
    }
  }

  /** Under the lock. */
  void end(ApiException why) {
    end = Optional.of(why);
  }

  /** Returns the number of rows that may be sent; under the lock. */
  int room() {
    return unacknowledged.room(System.nanoTime());
  }

  /** Under the lock. */
  int unacknowledged() {
    return unacknowledged.size();
  }

  /** Under the lock. */
  void sent(long sequence) {
    unacknowledged.onSent(sequence);
  }

  /** Under the lock. */
  void acknowledged(long through) {
    unacknowledged.onAcknowledged(through, System.nanoTime());
  }
}
