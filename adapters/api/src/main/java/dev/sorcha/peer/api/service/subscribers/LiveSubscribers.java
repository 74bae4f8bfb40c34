package dev.sorcha.peer.api.service.subscribers;

import dev.sorcha.peer.api.service.ApiException;
import dev.sorcha.peer.api.service.Backend;
import dev.sorcha.peer.api.service.ErrorCode;
import dev.sorcha.peer.api.service.reading.CursorFeed;
import dev.sorcha.peer.api.service.reading.Delivered;
import dev.sorcha.peer.api.service.reading.Feed;
import dev.sorcha.peer.api.service.reading.Gate;
import dev.sorcha.peer.api.service.reading.RowSource;
import dev.sorcha.peer.api.service.reading.SharingTerms;
import dev.sorcha.peer.api.service.reading.Window;
import dev.sorcha.peer.api.service.reading.Withheld;
import dev.sorcha.peer.base.facts.Subscriber;
import dev.sorcha.peer.store.delivery.Bookmark;
import dev.sorcha.peer.store.engine.TransactionStore;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Function;
import java.util.function.LongConsumer;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

/**
 * What the node knows about named subscribers only in memory: their open streams, and what those
 * were sent. {@link StoredSubscribers} has what survives a restart of the node.
 *
 * <p>One lock guards this state. A write that must agree with it is queued under the lock, and
 * awaited outside it.
 */
public final class LiveSubscribers {

  /** The items of a shared subscriber whose failed attempts are counted, the oldest first. */
  private static final int MAX_FAILURES = 256;

  private final Backend backend;
  private final TransactionStore store;
  private final ReentrantLock lock = new ReentrantLock();
  private final Condition changed = lock.newCondition();

  /** Subscribers with a stream since the node's start; at most as many as the store keeps. */
  private final Map<String, Live> live = new TreeMap<>();

  /**
   * Counts the restarts of subscribers. A stream that is opened meanwhile reads its cursor again.
   */
  private final AtomicLong restarts = new AtomicLong();

  /** State of a subscriber since the node's start, or since an operator has moved it. */
  static final class Live {
    private final RetryQueue retries;

    /** The last error for each sequence. Only a shared subscriber has several. */
    private final TreeMap<Long, HandlerFailure> failures = new TreeMap<>();

    private boolean readsTopics;
    private Subscriber.Rewind rewind = Subscriber.Rewind.NONE;
    private long sentThrough;
    private long acknowledged;
    private WithheldRuns withheld = new WithheldRuns();
    private Optional<SubscriberFeed> stream = Optional.empty();
    private Optional<SharedSubscription> shared = Optional.empty();

    private Live(RetryQueue retries) {
      this.retries = retries;
    }

    private Optional<SubscriberView.Streams> streams() {
      return stream
          .map(open -> new SubscriberView.Streams(true, open.unacknowledged(), 0))
          .or(() -> shared.map(SharedSubscription::load));
    }

    private void end(ApiException why) {
      stream.ifPresent(open -> open.end(why));
      shared.ifPresent(open -> open.end(why));
    }
  }

  /**
   * A stream that is about to become live.
   *
   * @param restarts the value of {@link LiveSubscribers#restarts()} before the cursor was read
   * @param mark adds to a row what its reader must know about rewinds and newer messages
   * @param gated puts the reader's gate before its rows
   */
  record Opening(
      long restarts,
      Subscriber kept,
      RowSource source,
      CursorFeed rows,
      UnaryOperator<Delivered> mark,
      Gate gate,
      UnaryOperator<Feed> gated) {}

  public LiveSubscribers(Backend backend) {
    this.backend = backend;
    this.store = backend.store();
  }

  long restarts() {
    return restarts.get();
  }

  /** Queues a write, so that a concurrent move or removal comes entirely before or after it. */
  <T> CompletableFuture<T> write(Supplier<CompletableFuture<T>> change) {
    lock.lock();
    try {
      return Backend.write(change.get());
    } finally {
      lock.unlock();
    }
  }

  /** Makes a stream the subscriber's only one. Empty if its cursor must be read again. */
  Optional<Feed> attachExclusive(Opening opening, Window window, Runnable passWithheld) {
    String name = opening.kept().name();
    return attach(
        opening,
        of -> {
          SubscriberFeed feed =
              new SubscriberFeed(this, name, opening.rows(), window, passWithheld);
          of.withheld = new WithheldRuns();
          of.acknowledged = Math.max(of.acknowledged, opening.kept().acknowledged());
          of.end(taken(name));
          of.retries.forget(List.of());
          of.stream = Optional.of(feed);
          of.shared = Optional.empty();
          return of.retries.mixedInto(feed, ChronoUnit.FOREVER.getDuration(), opening);
        });
  }

  /** Adds a stream to those that share the rows. Empty if its cursor must be read again. */
  Optional<Feed> attachShared(Opening opening, SharingTerms terms, LongConsumer awaitSaved) {
    return attach(
        opening,
        of -> {
          of.stream.ifPresent(before -> before.end(taken(opening.kept().name())));
          of.stream = Optional.empty();
          of.withheld = new WithheldRuns();
          SharedSubscription shared =
              of.shared
                  .filter(SharedSubscription::isLive)
                  .orElseGet(() ->
                      new SharedSubscription(backend, opening.kept(), opening.rows(), awaitSaved));
          of.shared = Optional.of(shared);
          return of.retries.mixedInto(shared.join(terms), terms.ackTime(), opening);
        });
  }

  private Optional<Feed> attach(Opening opening, Function<Live, Feed> attachment) {
    lock.lock();
    try {
      if (restarts.get() != opening.restarts()) {
        return Optional.empty();
      }
      changed.signalAll();
      Live of = liveOf(opening.kept().name());
      of.readsTopics = opening.kept().readsTopics();
      of.rewind = opening.kept().rewind();
      return Optional.of(attachment.apply(of));
    } finally {
      lock.unlock();
    }
  }

  private static ApiException taken(String name) {
    return new ApiException(
        ErrorCode.SUBSCRIBER_TAKEN, "a newer stream of '" + name + "' has replaced this one");
  }

  private Live liveOf(String name) {
    return live.computeIfAbsent(name, _ -> new Live(new RetryQueue(backend, name)));
  }

  /** Reads the state of a subscriber, if it has one. */
  private <T> Optional<T> peek(String name, Function<Live, Optional<T>> part) {
    lock.lock();
    try {
      return Optional.ofNullable(live.get(name)).flatMap(part);
    } finally {
      lock.unlock();
    }
  }

  /** Returns the current state, by which {@link #advance} notices a later move or removal. */
  Optional<Live> find(String name) {
    return peek(name, Optional::of);
  }

  Optional<SharedSubscription> shared(String name) {
    return peek(name, of -> of.shared);
  }

  /** Like {@link #shared}, but throws the refusal if the open stream is not shared. */
  Optional<SharedSubscription> sharedOrRefuse(String name, Supplier<ApiException> refusal) {
    return peek(
        name,
        of -> {
          if (of.stream.isPresent()) {
            throw refusal.get();
          }
          return of.shared;
        });
  }

  boolean isShared(String name) {
    return shared(name).isPresent();
  }

  boolean readsTopics(String name) {
    return peek(name, of -> Optional.of(of.readsTopics)).orElse(false);
  }

  Subscriber.Rewind rewindOf(String name) {
    return peek(name, of -> Optional.of(of.rewind)).orElse(Subscriber.Rewind.NONE);
  }

  /** Returns the last sequence that a stream may have been sent, or 0. */
  long sentThrough(String name) {
    return peek(
            name,
            of ->
                Optional.of(of.shared.map(SharedSubscription::readThrough).orElse(of.sentThrough)))
        .orElse(0L);
  }

  SubscriberView.Streams streamsOf(String name) {
    return peek(name, Live::streams).orElse(SubscriberView.Streams.NONE);
  }

  /** The retries of a subscriber. Without a stream since the node's start, none is out. */
  RetryQueue retriesOf(String name) {
    return peek(name, of -> Optional.of(of.retries)).orElseGet(() -> new RetryQueue(backend, name));
  }

  /** Returns the last error for the oldest item that has one. */
  Optional<HandlerFailure> firstFailure(String name) {
    return peek(name, of -> Optional.ofNullable(of.failures.firstEntry()).map(Map.Entry::getValue));
  }

  void forgetFailure(String name, HandlerFailure failure) {
    var _ = peek(name, of -> Optional.of(of.failures.remove(failure.sequence(), failure)));
  }

  void noteFailure(String name, long sequence, String error) {
    lock.lock();
    try {
      Live of = liveOf(name);
      HandlerFailure earlier = of.failures.get(sequence);
      int attempts = earlier == null ? 1 : earlier.attempts() + 1;
      if (of.shared.isEmpty()) {
        of.failures.clear();
      }
      of.failures.put(
          sequence, new HandlerFailure(sequence, error, System.currentTimeMillis(), attempts));
      if (of.failures.size() > MAX_FAILURES) {
        of.failures.pollLastEntry();
      }
    } finally {
      lock.unlock();
    }
  }

  /**
   * Moves the cursor under the lock, so that a concurrent removal comes entirely before or after.
   * Empty if the sequence was not sent, or an operator has moved the subscriber meanwhile.
   */
  Optional<CompletableFuture<OptionalLong>> advance(
      String name,
      Live of,
      long sequence,
      OptionalLong rewoundAt,
      Map<Subscriber, Bookmark> bookmark) {
    lock.lock();
    try {
      return !of.equals(live.get(name))
              || sequence > of.sentThrough
              || of.rewind.outdates(sequence, rewoundAt)
          ? Optional.empty()
          : Optional.of(Backend.write(store.subscribers().acknowledge(name, sequence, bookmark)));
    } finally {
      lock.unlock();
    }
  }

  /** Notes the new cursor, which is on disk. */
  void advanced(Live of, long cursor) {
    lock.lock();
    try {
      of.acknowledged = Math.max(of.acknowledged, cursor);
      of.stream.ifPresent(stream -> stream.acknowledged(of.acknowledged));
      changed.signalAll();
    } finally {
      lock.unlock();
    }
  }

  /**
   * Ends the streams of a subscriber, forgets what they were sent, and changes its stored cursor.
   */
  void restart(String name, Supplier<CompletableFuture<?>> change) {
    CompletableFuture<?> writing;
    lock.lock();
    try {
      restarts.incrementAndGet();
      Live of = live.remove(name);
      if (of != null) {
        var moved =
            new ApiException(
                ErrorCode.SUBSCRIBER_MOVED,
                "an operator has moved '" + name + "'; subscribe again");
        of.shared.ifPresent(rows -> rows.abandon(moved));
        of.end(moved);
        changed.signalAll();
      }
      writing = Backend.write(change.get());
    } finally {
      lock.unlock();
    }
    backend.await(writing);
  }

  /** Ends the streams of a subscriber and removes it. Returns whether the store had it. */
  boolean remove(String name) {
    CompletableFuture<Boolean> removing;
    lock.lock();
    try {
      Live of = live.remove(name);
      if (of != null) {
        of.end(
            new ApiException(
                ErrorCode.NO_SUCH_SUBSCRIBER, "subscriber '" + name + "' was removed"));
        changed.signalAll();
      }
      removing = Backend.write(store.subscribers().remove(name));
    } finally {
      lock.unlock();
    }
    return backend.await(removing);
  }

  /** Waits until a stream may send rows and returns their number; 0 after the time-out. */
  int awaitRoom(SubscriberFeed stream, Duration time) throws InterruptedException {
    lock.lockInterruptibly();
    try {
      long nanos = time.toNanos();
      stream.requireLive();
      while (stream.room() <= 0 && nanos > 0) {
        nanos = changed.awaitNanos(nanos);
        stream.requireLive();
      }
      return Math.max(0, stream.room());
    } finally {
      lock.unlock();
    }
  }

  /** Throws the reason if a stream has been ended. */
  void requireLive(SubscriberFeed stream) {
    lock.lock();
    try {
      stream.requireLive();
    } finally {
      lock.unlock();
    }
  }

  /** Records a row before it is written, because its acknowledgement may arrive at once. */
  void sending(SubscriberFeed stream, long sequence) {
    lock.lock();
    try {
      stream.requireLive();
      Live of = live.get(stream.name());
      if (of != null) {
        of.sentThrough = Math.max(of.sentThrough, sequence);
        if (sequence > of.acknowledged) {
          stream.sent(sequence);
          of.withheld.onSent(sequence);
        }
      }
    } finally {
      lock.unlock();
    }
  }

  void withholding(SubscriberFeed stream, Withheld row) {
    lock.lock();
    try {
      stream.requireLive();
      Live of = live.get(stream.name());
      if (of != null && row.sequence() > of.acknowledged) {
        of.sentThrough = Math.max(of.sentThrough, row.sequence());
        of.withheld.onWithheld(row);
      }
    } finally {
      lock.unlock();
    }
  }

  /** Takes the withheld rows that the cursor may pass now. */
  Optional<WithheldRuns.Passed> takePassable(Live of) {
    lock.lock();
    try {
      return of.withheld.pass(of.acknowledged);
    } finally {
      lock.unlock();
    }
  }

  void onGapConfirmed(Live of, long through) {
    lock.lock();
    try {
      of.withheld.onGapConfirmed(through);
    } finally {
      lock.unlock();
    }
  }

  void ended(SubscriberFeed stream) {
    lock.lock();
    try {
      Live of = live.get(stream.name());
      if (of != null && of.stream.isPresent() && of.stream.get() == stream) {
        of.stream = Optional.empty();
      }
    } finally {
      lock.unlock();
    }
  }
}
