package dev.sorcha.peer.api.service.subscribers;

import dev.sorcha.peer.api.service.ApiException;
import dev.sorcha.peer.api.service.Backend;
import dev.sorcha.peer.api.service.reading.CursorFeed;
import dev.sorcha.peer.api.service.reading.Delivered;
import dev.sorcha.peer.api.service.reading.DeliveryFeed;
import dev.sorcha.peer.api.service.reading.Feed;
import dev.sorcha.peer.api.service.reading.SharingTerms;
import dev.sorcha.peer.api.service.reading.Withheld;
import dev.sorcha.peer.base.facts.Gap;
import dev.sorcha.peer.base.facts.Subscriber;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SequencedSet;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.LongConsumer;
import java.util.stream.Collectors;

/**
 * The rows of a named subscriber that several workers share. Each row goes to one worker, which
 * acknowledges it by itself.
 *
 * <pre>
 *   read ──► ready ──taken──► sent ──acknowledged──► gone
 *              ▲──the worker ended, its time is over, or it released the row──┘
 * </pre>
 *
 * <p>A row that returns joins the end of the queue, so one that always fails cannot starve others.
 *
 * <p>Rows without an acknowledgement are in memory. The cursor is the sequence before the oldest of
 * them. The store also keeps the newest acknowledged sequence and the open rows before it, so that
 * only those come again after a restart.
 */
public final class SharedSubscription {

  /** Most rows without an acknowledgement, of all workers. */
  public static final int MAX = 4_096;

  /** The longest delay of a released row. */
  public static final int MAX_DELAY_MILLIS = 3_600_000;

  /**
   * Longest wait for new rows before the waiting worker looks for returned ones. Others see them at
   * once.
   */
  private static final Duration POLL_INTERVAL = Duration.ofMillis(250);

  /** How often a withheld row reports its gap to workers that never confirm it. */
  private static final int MAX_GAP_REPORTS = 3;

  private final Backend backend;
  private final String name;
  private final LongConsumer awaitSaved;

  /** Used by one worker at a time, see {@link #reading}. */
  private final CursorFeed rows;

  private final ReentrantLock lock = new ReentrantLock();
  private final Condition changed = lock.newCondition();
  private final long startedNanos = System.nanoTime();

  /** All rows without an acknowledgement, by sequence. */
  private final TreeMap<Long, Row> open = new TreeMap<>();

  /** Those of them that wait for a worker, in the order in which they are taken. */
  private final SequencedSet<Row> ready = new LinkedHashSet<>();

  /** The acknowledgements of earlier streams. */
  private final Subscriber.Handled earlier;

  /** Held while acknowledgements are saved. Those that arrive meanwhile share the next fsync. */
  private final ReentrantLock saving = new ReentrantLock();

  /**
   * The number of acknowledged rows, and how many of them are on disk; the latter under {@link
   * #saving}.
   */
  private long acknowledgements;

  private long savedAcknowledgements;
  private long newestAcknowledged;
  private long readThrough;
  private int workers;

  /** The end of the gap that a worker has confirmed last. */
  private long confirmedGap = -1;

  /** Expired messages that were passed, and are not counted on disk yet. */
  private long unsavedExpired;

  /** Whether a worker reads from the store, without the lock. */
  private boolean reading;

  /** No acknowledgement timeout and no delay ends earlier. */
  private long nextExpiry = Long.MAX_VALUE;

  private Optional<ApiException> end = Optional.empty();

  /** Whether the cursor has been set by another hand, which a late save must not undo. */
  private boolean isAbandoned;

  /** A row; under the lock. */
  private static final class Row {
    private final Delivered delivered;
    private Optional<Worker> worker = Optional.empty();
    private int deliveries;

    /** Present if it was withheld, and waits for the confirmation of its gap. */
    private Optional<Withheld> unconfirmed = Optional.empty();

    /** When the row returns to the queue, unless it is there already. */
    private long expiry;

    Row(Delivered delivered) {
      this.delivered = delivered;
    }
  }

  /**
   * @param rows begin after the subscriber's cursor
   * @param awaitSaved waits until a sequence may be stored
   */
  SharedSubscription(
      Backend backend, Subscriber subscriber, CursorFeed rows, LongConsumer awaitSaved) {
    this.awaitSaved = awaitSaved;
    this.backend = backend;
    this.name = subscriber.name();
    this.rows = rows;
    this.readThrough = subscriber.acknowledged();
    this.earlier = subscriber.handled();
    this.newestAcknowledged = earlier.through();
  }

  /**
   * Adds a worker.
   *
   * @param terms limits of this worker
   */
  public Feed join(SharingTerms terms) {
    lock.lock();
    try {
      requireLive();
      workers++;
      return new Worker(terms);
    } finally {
      lock.unlock();
    }
  }

  /**
   * Removes rows that workers have handled. Others are ignored: they are gone, or come again.
   *
   * @return the cursor after the fsync; empty if this call had nothing to save
   */
  public OptionalLong acknowledge(List<Long> sequences) {
    return remove(sequences, Set.of());
  }

  /** Removes the withheld rows that have waited for the confirmation of this gap. */
  void confirmGap(long through) {
    List<Withheld> confirmed;
    lock.lock();
    try {
      confirmedGap = through;
      confirmed =
          open.values().stream()
              .flatMap(row -> row.unconfirmed.stream())
              .filter(row -> row.gap().orElseThrow().through() <= through)
              .toList();
    } finally {
      lock.unlock();
    }
    pass(confirmed);
  }

  private void pass(List<Withheld> withheld) {
    if (!withheld.isEmpty()) {
      List<Long> sequences = withheld.stream().map(Withheld::sequence).toList();
      awaitSaved.accept(Collections.max(sequences));
      var _ =
          remove(
              sequences,
              withheld.stream()
                  .filter(Withheld::isExpired)
                  .map(Withheld::sequence)
                  .collect(Collectors.toSet()));
    }
  }

  private OptionalLong remove(List<Long> sequences, Set<Long> expired) {
    long awaited;
    lock.lock();
    try {
      for (Long sequence : sequences) {
        Row row = open.remove(sequence);
        if (row != null) {
          ready.remove(row);
          unassign(row);
          acknowledgements++;
          unsavedExpired += expired.contains(sequence) ? 1 : 0;
          newestAcknowledged = Math.max(newestAcknowledged, sequence);
        }
      }
      changed.signalAll();
      awaited = acknowledgements;
    } finally {
      lock.unlock();
    }
    saving.lock();
    try {
      return savedAcknowledgements < awaited ? save() : OptionalLong.empty();
    } finally {
      saving.unlock();
    }
  }

  /**
   * Takes rows from their workers, and queues them again after a delay. Rows that no worker has are
   * ignored.
   *
   * @return the number of released rows
   */
  int release(List<Long> sequences, Duration delay) {
    lock.lock();
    try {
      int released = 0;
      for (Long sequence : sequences) {
        Row row = open.get(sequence);
        if (row != null && row.worker.isPresent()) {
          unassign(row);
          expireAt(row, now() + delay.toNanos());
          released++;
        }
      }
      changed.signalAll();
      return released;
    } finally {
      lock.unlock();
    }
  }

  /**
   * Restarts the acknowledgement timeouts of the rows that workers have, and returns their number.
   */
  int extend(List<Long> sequences) {
    lock.lock();
    try {
      int extended = 0;
      for (Long sequence : sequences) {
        Row row = open.get(sequence);
        if (row != null && row.worker.isPresent()) {
          row.worker.get().startAckTimer(row, now());
          extended++;
        }
      }
      return extended;
    } finally {
      lock.unlock();
    }
  }

  private OptionalLong save() {
    long covered;
    CompletableFuture<OptionalLong> written;
    long expired;
    lock.lock();
    try {
      if (isAbandoned) {
        return OptionalLong.empty();
      }
      covered = acknowledgements;
      expired = unsavedExpired;
      unsavedExpired = 0;
      List<Long> except = new ArrayList<>(open.headMap(newestAcknowledged).keySet());
      earlier.except().stream().filter(unread -> unread > readThrough).forEach(except::add);
      written =
          Backend.write(
              backend
                  .store()
                  .subscribers()
                  .acknowledge(name, cursor(), new Subscriber.Handled(newestAcknowledged, except)));
    } finally {
      lock.unlock();
    }
    OptionalLong cursor = backend.await(written);
    savedAcknowledgements = covered;
    if (expired > 0) {
      backend.await(Backend.write(backend.store().subscribers().countExpired(name, expired)));
    }
    return cursor;
  }

  private long cursor() {
    if (open.isEmpty()) {
      return readThrough;
    }
    // The cursor stays before a gap until the row that reports it is acknowledged.
    Delivered oldest = open.firstEntry().getValue().delivered;
    return Math.min(oldest.sequence() - 1, oldest.gap().map(Gap::after).orElse(Long.MAX_VALUE));
  }

  /** Ends all workers with this reason. */
  public void end(ApiException why) {
    lock.lock();
    try {
      end = Optional.of(why);
      changed.signalAll();
    } finally {
      lock.unlock();
    }
  }

  /** Ends all workers, and saves no further acknowledgement. */
  void abandon(ApiException why) {
    lock.lock();
    try {
      isAbandoned = true;
      end(why);
    } finally {
      lock.unlock();
    }
  }

  /** The newest row that a worker may have been given. */
  long readThrough() {
    lock.lock();
    try {
      return readThrough;
    } finally {
      lock.unlock();
    }
  }

  /** Whether this row has been read and not acknowledged. */
  boolean isOpen(long sequence) {
    lock.lock();
    try {
      return open.containsKey(sequence);
    } finally {
      lock.unlock();
    }
  }

  /** Whether workers may join. */
  boolean isLive() {
    lock.lock();
    try {
      return end.isEmpty();
    } finally {
      lock.unlock();
    }
  }

  private void requireLive() {
    if (end.isPresent()) {
      throw end.get();
    }
  }

  SubscriberView.Streams load() {
    lock.lock();
    try {
      return new SubscriberView.Streams(workers > 0, open.size() - ready.size(), workers);
    } finally {
      lock.unlock();
    }
  }

  private long now() {
    return System.nanoTime() - startedNanos;
  }

  /** Queues the rows whose acknowledgement timeout or delay is over. */
  private void expire(long now) {
    if (now < nextExpiry) {
      return;
    }
    nextExpiry = Long.MAX_VALUE;
    for (Row row : open.values()) {
      if (ready.contains(row)) {
        continue;
      }
      if (row.expiry <= now) {
        requeue(row);
        // The worker that expires a row may have no room for it.
        changed.signalAll();
      } else {
        nextExpiry = Math.min(nextExpiry, row.expiry);
      }
    }
  }

  private void expireAt(Row row, long time) {
    row.expiry = time;
    nextExpiry = Math.min(nextExpiry, time);
  }

  private static void unassign(Row row) {
    row.worker.ifPresent(worker -> worker.inFlight--);
    row.worker = Optional.empty();
  }

  private void requeue(Row row) {
    unassign(row);
    ready.add(row);
  }

  private boolean mayRead() {
    return !reading && open.size() < MAX;
  }

  /** Whether the queue has rows, and all of them have been delivered before. */
  private boolean hasOnlyReturnedRows() {
    return !ready.isEmpty() && ready.stream().allMatch(row -> row.deliveries > 0);
  }

  /** Reads new rows without the lock, which the caller holds before and after. */
  private void read(long nanos) throws InterruptedException {
    int room = Math.min(MAX - open.size(), DeliveryFeed.MAX_ROWS);
    List<Delivered> read = List.of();
    reading = true;
    lock.unlock();
    try {
      read = rows.next(Duration.ofNanos(nanos), room);
    } catch (ApiException lagged) {
      end(lagged);
    } finally {
      lock.lock();
      reading = false;
      for (Delivered delivered : read) {
        Row row = new Row(delivered);
        // A gap may be news even if the row after it is not.
        if (!earlier.contains(delivered.sequence()) || delivered.gap().isPresent()) {
          open.put(delivered.sequence(), row);
          ready.add(row);
        }
        readThrough = delivered.sequence();
      }
      changed.signalAll();
    }
  }

  /** Stream of one worker. */
  private final class Worker implements Feed {

    private final SharingTerms terms;

    /** Rows that it has and has not acknowledged; under the lock. */
    private int inFlight;

    /** The withheld rows of its last batch. */
    private final List<Withheld> passable = new ArrayList<>();

    Worker(SharingTerms terms) {
      this.terms = terms;
    }

    @Override
    public List<Delivered> next(Duration time) throws InterruptedException {
      lock.lockInterruptibly();
      try {
        long until = now() + time.toNanos();
        // However short the time, it reads once and takes what that has brought.
        for (boolean hasRead = false; ; hasRead = true) {
          long now = now();
          requireLive();
          expire(now);
          if (inFlight < terms.prefetch() && mayRead() && hasOnlyReturnedRows()) {
            // Rows that keep returning would otherwise keep the queue from ever being refilled.
            read(0);
            requireLive();
          }
          long nanos = Math.max(0, Math.min(until, nextExpiry) - now);
          if (inFlight < terms.prefetch() && !ready.isEmpty()) {
            return take(now);
          }
          if (hasRead && now >= until) {
            return List.of();
          }
          if (inFlight < terms.prefetch() && mayRead()) {
            read(Math.min(nanos, POLL_INTERVAL.toNanos()));
          } else {
            changed.awaitNanos(nanos);
          }
        }
      } finally {
        lock.unlock();
      }
    }

    @Override
    public Optional<Gap> pendingGap() {
      return rows.pendingGap();
    }

    @Override
    public void requireOpen() {
      lock.lock();
      try {
        requireLive();
      } finally {
        lock.unlock();
      }
    }

    /** Takes this worker's share of the rows that are ready. */
    private List<Delivered> take(long now) {
      int share = Math.min(terms.prefetch() - inFlight, 1 + ready.size() / workers);
      List<Delivered> taken = new ArrayList<>();
      while (taken.size() < share && !ready.isEmpty()) {
        Row row = ready.removeFirst();
        row.worker = Optional.of(this);
        row.deliveries++;
        startAckTimer(row, now);
        taken.add(row.delivered);
      }
      inFlight += taken.size();
      return taken;
    }

    private void startAckTimer(Row row, long now) {
      expireAt(row, now + terms.ackTime().toNanos());
    }

    /** The time for an acknowledgement begins here: rows may wait for a slow connection. */
    @Override
    public boolean sending(Delivered delivered) {
      lock.lock();
      try {
        requireLive();
        Row row = open.get(delivered.sequence());
        if (row == null || !row.worker.equals(Optional.of(this))) {
          return false;
        }
        startAckTimer(row, now());
        return true;
      } finally {
        lock.unlock();
      }
    }

    /** A row with a gap stays open without taking a slot, and returns when its time is over. */
    @Override
    public void withhold(Withheld withheld) {
      lock.lock();
      try {
        requireLive();
        Row row = open.get(withheld.sequence());
        if (row == null) {
          return;
        }
        if (withheld.gap().filter(it -> it.through() != confirmedGap).isEmpty()
            || row.deliveries > MAX_GAP_REPORTS) {
          passable.add(withheld);
        } else {
          unassign(row);
          row.unconfirmed = Optional.of(withheld);
        }
      } finally {
        lock.unlock();
      }
    }

    @Override
    public void passWithheld() {
      pass(passable);
      passable.clear();
    }

    @Override
    public int deliveries(Delivered delivered) {
      lock.lock();
      try {
        Row row = open.get(delivered.sequence());
        return row == null ? 1 : row.deliveries;
      } finally {
        lock.unlock();
      }
    }

    /** Ends all workers, because each of them would get the row in turn. */
    @Override
    public void requireUndamaged(Delivered row) {
      try {
        rows.requireUndamaged(row);
      } catch (ApiException damaged) {
        end(damaged);
        throw damaged;
      }
    }

    @Override
    public void written(Delivered row) {
      rows.written(row, name);
    }

    @Override
    public void close() {
      lock.lock();
      try {
        workers--;
        for (Row row : open.values()) {
          if (row.worker.equals(Optional.of(this))) {
            requeue(row);
          }
        }
        changed.signalAll();
      } finally {
        lock.unlock();
      }
    }
  }
}
