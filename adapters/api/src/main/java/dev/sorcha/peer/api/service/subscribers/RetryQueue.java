package dev.sorcha.peer.api.service.subscribers;

import dev.sorcha.peer.api.service.ApiException;
import dev.sorcha.peer.api.service.Backend;
import dev.sorcha.peer.api.service.ErrorCode;
import dev.sorcha.peer.api.service.reading.Delivered;
import dev.sorcha.peer.api.service.reading.Feed;
import dev.sorcha.peer.api.service.reading.Gate;
import dev.sorcha.peer.api.service.reading.OpenedMessage;
import dev.sorcha.peer.api.service.reading.RejectedItems;
import dev.sorcha.peer.api.service.reading.RowSource;
import dev.sorcha.peer.api.service.reading.Withheld;
import dev.sorcha.peer.base.facts.Gap;
import dev.sorcha.peer.store.delivery.Rejection;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.UnaryOperator;

/**
 * The rejections of one subscriber that an operator has asked to retry. The store has the queue,
 * and this class knows which item a stream has been given.
 *
 * <p>One item is out at a time. Only an acknowledgement of exactly its sequence deletes it, because
 * one of a later item may have been meant for an earlier stream.
 */
final class RetryQueue {

  /** How often an idle stream looks for a retry. */
  private static final Duration POLL_INTERVAL = Duration.ofSeconds(1);

  /** The same soon after a retry was sent, because the next one may follow at once. */
  private static final Duration BUSY_POLL_INTERVAL = Duration.ofMillis(10);

  /** An idle stream notices its end within two of those intervals. */
  private static final Duration END_TIMEOUT = Duration.ofSeconds(3);

  private final Backend backend;
  private final String name;
  private final ReentrantLock lock = new ReentrantLock();

  /** False once the store is known to have nothing to retry. */
  private volatile boolean mayHaveItems = true;

  private volatile Optional<Sent> sent = Optional.empty();

  /**
   * @param stream empty while a released item waits for its delay
   * @param follows the highest sequence that the stream had been sent before the item
   * @param timeout the time after which any stream may get the item
   */
  private record Sent(
      Rejection rejection,
      Optional<MixedFeed> stream,
      long follows,
      long atNanos,
      Duration timeout) {
    Duration age() {
      return Duration.ofNanos(System.nanoTime() - atNanos);
    }
  }

  RetryQueue(Backend backend, String name) {
    this.backend = backend;
    this.name = name;
  }

  /** Notes that the store has new items. */
  void wake() {
    change(() -> mayHaveItems = true);
  }

  /** The item that a stream has been given and has not acknowledged. */
  private Optional<Rejection> outstanding() {
    return sent.map(Sent::rejection);
  }

  /** The same, if its reader gets to it before the ordinary item with this sequence. */
  Optional<Rejection> outstandingBefore(long sequence) {
    return sent.filter(it -> it.follows() < sequence).map(Sent::rejection);
  }

  /**
   * Like {@link #forget}, but also ends the stream that has such an item, because its reader would
   * otherwise go on trying. Waits until the reader has been told, unless that stream is blocked.
   */
  void takeBack(List<Long> positions) {
    Optional<MixedFeed> holder;
    lock.lock();
    try {
      holder = sent.flatMap(Sent::stream);
      forget(positions);
      holder = holder.filter(_ -> sent.isEmpty());
    } finally {
      lock.unlock();
    }
    holder.ifPresent(MixedFeed::end);
  }

  /** Stops waiting for the items at these positions, or for any if there is none. */
  void forget(List<Long> positions) {
    change(() ->
        sent =
            sent.filter(
                it -> !positions.isEmpty() && !positions.contains(it.rejection().position())));
  }

  /** Takes the item from its worker for a while, if it is among these. Returns their number. */
  int release(List<Long> sequences, Duration delay) {
    Optional<Rejection> released = outstandingOf(sequences);
    released.ifPresent(it ->
        change(() ->
            sent =
                sent.map(out ->
                    out.rejection().equals(it)
                        ? new Sent(it, Optional.empty(), 0, System.nanoTime(), delay)
                        : out)));
    return released.isPresent() ? 1 : 0;
  }

  /**
   * Restarts the timeout of the item, if a worker has it and it is among these. Returns their
   * number.
   */
  int extend(List<Long> sequences) {
    lock.lock();
    try {
      Optional<Sent> held =
          sent.filter(
              it -> it.stream().isPresent() && sequences.contains(it.rejection().position()));
      held.ifPresent(it ->
          sent =
              Optional.of(
                  new Sent(
                      it.rejection(), it.stream(), it.follows(), System.nanoTime(), it.timeout())));
      return held.isPresent() ? 1 : 0;
    } finally {
      lock.unlock();
    }
  }

  private Optional<Rejection> outstandingOf(List<Long> sequences) {
    return outstanding().filter(it -> sequences.contains(it.position()));
  }

  /** Deletes the item if it is among these. */
  void acknowledge(List<Long> sequences) {
    Rejection retried = outstandingOf(sequences).orElse(null);
    if (retried == null) {
      return;
    }
    backend.await(Backend.write(backend.store().rejections().resolve(retried)));
    forget(List.of(retried.position()));
  }

  /**
   * Returns a stream that has the retries between its own rows.
   *
   * @param ackTimeout the time after which another stream may get an unacknowledged item
   */
  Feed mixedInto(Feed rows, Duration ackTimeout, LiveSubscribers.Opening opening) {
    return new MixedFeed(opening.gated().apply(rows), ackTimeout, opening);
  }

  /** Leaves the item rejected if it is at this position, and returns whether it is. */
  boolean keepExpired(long position) {
    Optional<Rejection> retried = outstandingOf(List.of(position));
    retried.ifPresent(it ->
        keepRejected(RejectedItems.rowOf(it), "it cannot be retried, because it has expired"));
    return retried.isPresent();
  }

  private void keepRejected(Delivered row, String reason) {
    Rejection kept = RejectedItems.rejectionOf(name, row, reason);
    backend.await(
        Backend.write(
            backend.store().rejections().add(kept, List.of(), Rejection.Cause.SET_ASIDE)));
    forget(List.of(row.sequence()));
  }

  private Optional<Delivered> take(MixedFeed stream, Duration ackTimeout) {
    if (!mayHaveItems) {
      return Optional.empty();
    }
    lock.lock();
    try {
      if (sent.filter(it -> it.age().compareTo(it.timeout()) < 0).isPresent()) {
        return Optional.empty();
      }
      // An item that has come back goes last, so that it cannot starve the others.
      long after = outstanding().map(Rejection::position).orElse(0L);
      Optional<Rejection> next =
          nextAfter(after).or(() -> after == 0 ? Optional.empty() : nextAfter(0));
      mayHaveItems = next.isPresent();
      sent =
          next.filter(this::isPassed)
              .map(it ->
                  new Sent(
                      it, Optional.of(stream), stream.sentThrough, System.nanoTime(), ackTimeout));
      return outstanding().map(RejectedItems::rowOf);
    } finally {
      lock.unlock();
    }
  }

  private Optional<Rejection> nextAfter(long position) {
    return Backend.read(() -> backend.store().rejections().nextRetry(name, position));
  }

  /** The acknowledgement of an item beyond the cursor would move the cursor past others. */
  private boolean isPassed(Rejection rejection) {
    return Backend.read(() -> backend.store().subscribers().all()).stream()
        .filter(subscriber -> subscriber.name().equals(name))
        .anyMatch(subscriber ->
            rejection.position() <= subscriber.acknowledged()
                || subscriber.handled().contains(rejection.position()));
  }

  private void change(Runnable change) {
    lock.lock();
    try {
      change.run();
    } finally {
      lock.unlock();
    }
  }

  /** A retry is always the only row of its batch. */
  private final class MixedFeed implements Feed {
    private final Feed rows;
    private final Duration ackTimeout;
    private final RowSource source;
    private final Gate gate;
    private final UnaryOperator<Delivered> marker;
    private final CountDownLatch closed = new CountDownLatch(1);
    private volatile boolean isEnded;
    private long sentThrough;

    MixedFeed(Feed rows, Duration ackTimeout, LiveSubscribers.Opening opening) {
      this.rows = rows;
      this.ackTimeout = ackTimeout;
      this.source = opening.source();
      this.gate = opening.gate();
      this.marker = opening.mark();
    }

    void end() {
      isEnded = true;
      try {
        var _ = closed.await(END_TIMEOUT.toNanos(), TimeUnit.NANOSECONDS);
      } catch (InterruptedException stopping) {
        throw ApiException.interrupted();
      }
    }

    private void requireNotEnded() {
      if (isEnded) {
        throw new ApiException(
            ErrorCode.SUBSCRIBER_MOVED,
            "an operator has discarded a retry of '" + name + "'; subscribe again");
      }
    }

    @Override
    public List<Delivered> next(Duration time) throws InterruptedException {
      long deadline = System.nanoTime() + time.toNanos();
      for (long left = time.toNanos(); left > 0; left = deadline - System.nanoTime()) {
        requireNotEnded();
        Optional<Delivered> retry = take(this, ackTimeout);
        if (retry.isPresent()) {
          rows.requireOpen();
          if (source.selects(retry.get())) {
            return List.of(marker.apply(retry.get()));
          }
          keepRejected(
              retry.get(), "it cannot be retried, because the filter excludes its signer or topic");
          continue;
        }
        boolean isBusy = sent.filter(it -> it.age().compareTo(POLL_INTERVAL) < 0).isPresent();
        Duration interval = isBusy ? BUSY_POLL_INTERVAL : POLL_INTERVAL;
        List<Delivered> batch = rows.next(Duration.ofNanos(Math.min(left, interval.toNanos())));
        if (!batch.isEmpty()) {
          sentThrough = Math.max(sentThrough, batch.getLast().sequence());
          return batch.stream().map(marker).toList();
        }
      }
      return List.of();
    }

    @Override
    public Optional<Gap> pendingGap() {
      return rows.pendingGap();
    }

    @Override
    public void requireOpen() {
      requireNotEnded();
      rows.requireOpen();
    }

    @Override
    public boolean sending(Delivered row) {
      return row.isRetry() ? outstandingOf(List.of(row.sequence())).isPresent() : rows.sending(row);
    }

    @Override
    public Optional<OpenedMessage> admit(OpenedMessage message) {
      if (!message.row().isRetry()) {
        return rows.admit(message);
      }
      if (gate.reasonToWithhold(message, true).isPresent()) {
        keepExpired(message.row().sequence());
        return Optional.empty();
      }
      return Feed.super.admit(message);
    }

    @Override
    public void withhold(Withheld row) {
      rows.withhold(row);
    }

    @Override
    public void passWithheld() {
      rows.passWithheld();
    }

    @Override
    public int deliveries(Delivered row) {
      return row.isRetry() ? 0 : rows.deliveries(row);
    }

    /** A retry without bytes stays rejected, and the stream goes on. */
    @Override
    public void requireUndamaged(Delivered row) {
      if (!row.isRetry()) {
        rows.requireUndamaged(row);
        return;
      }
      keepRejected(row, "it cannot be retried, because its bytes are gone");
    }

    @Override
    public void written(Delivered row) {
      rows.written(row);
    }

    @Override
    public void close() {
      change(() -> sent = sent.filter(it -> !it.stream().equals(Optional.of(this))));
      rows.close();
      closed.countDown();
    }
  }
}
