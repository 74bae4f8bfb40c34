package dev.sorcha.peer.node.health;

import dev.sorcha.peer.base.facts.Resource;
import dev.sorcha.peer.base.facts.Subscriber;
import dev.sorcha.peer.base.loop.IdleThrottle;
import dev.sorcha.peer.core.health.Facts;
import dev.sorcha.peer.store.StoreException;
import dev.sorcha.peer.store.delivery.CountedRejections;
import dev.sorcha.peer.store.delivery.RejectionRows;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * Measures every {@link #INTERVAL} how far each named subscriber is behind. A time is known from
 * the first check after a start, and is then at most that of the oldest transaction that waits.
 */
final class SubscriberMonitor implements AutoCloseable {

  private static final Duration INTERVAL = Duration.ofSeconds(1);

  /** The age at which the backlog of a stalled subscriber is counted again, which reads the log. */
  private static final Duration RECOUNT = Duration.ofSeconds(5);

  private final Subscribers subscribers;
  private final Counter counter;
  private final RejectionCounts rejections;
  private final RejectionsWithoutCopy withoutCopy;

  private final InstantSource clock;
  private final Consumer<List<Facts.Backlog>> lags;
  private volatile Optional<Thread> thread = Optional.empty();

  private Map<String, Watched> watched = new HashMap<>();

  private volatile Map<String, Integer> rejected = Map.of();
  private volatile List<Facts.Counted> counted = List.of();
  private volatile List<Facts.Backlog> backlogs = List.of();
  private volatile boolean hasBacklog;

  /** Reads the subscribers from the disk. */
  @FunctionalInterface
  interface Subscribers {
    List<Subscriber> all() throws StoreException;
  }

  /** Reads the number of kept rejections from the disk. */
  @FunctionalInterface
  interface RejectionCounts {
    Map<String, Integer> counts() throws StoreException;
  }

  /** Reads the rejections that were only counted from the disk. */
  @FunctionalInterface
  interface RejectionsWithoutCopy {
    List<CountedRejections> all() throws StoreException;
  }

  /** Counts the transactions that a subscriber has not acknowledged. */
  @FunctionalInterface
  interface Counter {
    Count backlog(Subscriber subscriber) throws StoreException;
  }

  /**
   * @param behind what the subscriber has not acknowledged
   * @param newest the last sequence or position of its source
   * @param handled a number that grows by one with each acknowledged item
   */
  record Count(long behind, long newest, long handled) {

    static Count ofLog(Subscriber subscriber, long behind, long newest) {
      Subscriber.Handled handled = subscriber.handled();
      long open = handled.except().stream().filter(it -> it > subscriber.acknowledged()).count();
      return new Count(
          behind, newest, Math.max(subscriber.acknowledged(), handled.through()) - open);
    }
  }

  /** A subscriber as it was when its backlog was last counted. */
  private record Watched(
      Subscriber row, Count count, Instant countedAt, SubscriberProgress progress) {}

  /**
   * @param lags gets what each subscriber has not acknowledged
   */
  SubscriberMonitor(
      Subscribers subscribers,
      Counter counter,
      RejectionCounts rejections,
      RejectionsWithoutCopy withoutCopy,
      InstantSource clock,
      Consumer<List<Facts.Backlog>> lags) {
    this.subscribers = subscribers;
    this.counter = counter;
    this.rejections = rejections;
    this.withoutCopy = withoutCopy;

    this.clock = clock;
    this.lags = lags;
  }

  void start(IdleThrottle throttle) {
    thread =
        Optional.of(
            Thread.ofPlatform().daemon().name("subscriber-watch").start(() -> run(throttle)));
  }

  /** Returns the backlogs of all subscribers, by name. */
  List<Facts.Backlog> backlogs() {
    return backlogs;
  }

  /** Whether a subscriber is behind. Its findings then change as time passes. */
  boolean hasBacklog() {
    return hasBacklog;
  }

  /** Returns the number of kept rejections of each subscriber. */
  Map<String, Integer> rejected() {
    return rejected;
  }

  /** Returns the rejections without a copy, the highest count first. */
  List<Facts.Counted> counted() {
    return counted;
  }

  Resource rejectionLimit() {
    return new Resource(
        "rejections",
        () -> rejected.values().stream().mapToInt(Integer::intValue).sum(),
        RejectionRows.MAX_COUNT);
  }

  private void run(IdleThrottle throttle) {
    try {
      while (true) {
        if (throttle.admitRound()) {
          check();
        }
        Thread.sleep(INTERVAL);
      }
    } catch (InterruptedException stopped) {
      Thread.currentThread().interrupt();
    }
  }

  /** Measures once. */
  void check() {

    Instant now = clock.instant();
    Map<String, Watched> current = new TreeMap<>();
    try {
      for (Subscriber each : subscribers.all()) {
        current.put(each.name(), count(each, now));
      }
      rejected = current.isEmpty() ? Map.of() : rejections.counts();
      counted =
          current.isEmpty()
              ? List.of()
              : withoutCopy.all().stream()
                  .map(it -> new Facts.Counted(it.subscriber(), it.origin(), it.count()))
                  .toList();
    } catch (StoreException unreadable) {
      // Another finding reports the disk.
      return;
    }

    watched = current;
    hasBacklog = current.values().stream().anyMatch(it -> it.count().behind() > 0);
    backlogs =
        current.values().stream()
            .map(it -> it.progress().update(it.row(), it.count(), now))
            .toList();
    lags.accept(backlogs);
  }

  private Watched count(Subscriber row, Instant now) throws StoreException {
    Watched before = watched.get(row.name());
    if (before == null || before.row().createdAt() != row.createdAt()) {
      return new Watched(row, counter.backlog(row), now, new SubscriberProgress());
    }
    boolean isRecent =
        before.count().behind() > 0
            && before.row().equals(row)
            && now.isBefore(before.countedAt().plus(RECOUNT));
    return isRecent ? before : new Watched(row, counter.backlog(row), now, before.progress());
  }

  @Override
  public void close() {
    thread.ifPresent(Thread::interrupt);
  }
}
