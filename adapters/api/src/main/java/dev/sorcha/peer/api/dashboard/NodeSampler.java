package dev.sorcha.peer.api.dashboard;

import dev.sorcha.peer.api.Services;
import dev.sorcha.peer.api.service.admin.Admin;
import dev.sorcha.peer.api.service.admin.NodeMonitor;
import dev.sorcha.peer.api.service.admin.PeerPage;
import dev.sorcha.peer.api.service.admin.TrafficTotals;
import dev.sorcha.peer.api.service.reading.Delivered;
import dev.sorcha.peer.api.service.reading.DeliveryReader;
import dev.sorcha.peer.base.facts.LoggedEvent;
import dev.sorcha.peer.base.loop.NodeClock;
import dev.sorcha.peer.core.boundary.NodeStatus;
import dev.sorcha.peer.core.boundary.NodeStatus.PeerView;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/**
 * Samples the node once a second for all dashboards and the {@link SampleHistory}, on one thread.
 * Without an open dashboard it asks the core only every ten seconds.
 */
final class NodeSampler implements AutoCloseable {

  /** Most peers sent to a dashboard, which also gets the total. */
  static final int MAX_PEERS = 2_000;

  /** Most deliveries sent to a dashboard. */
  static final int MAX_DELIVERIES = 200;

  /** Most events sent to a dashboard, which requests older ones when it needs them. */
  static final int MAX_EVENTS = 200;

  private static final Duration TIMEOUT = Duration.ofMillis(800);
  private static final int IDLE_POLL_PERIODS = 10;

  /** Number of known peers in the success criterion SC-002. */
  private static final int MANY_PEERS = 50;

  private final NodeMonitor monitor;
  private final Admin admin;
  private final DeliveryReader reader;
  private final InstantSource clock;
  private final Duration period;
  private final SampleHistory history = new SampleHistory();
  private final ReentrantLock lock = new ReentrantLock();
  private final Condition changed = lock.newCondition();
  private final Thread thread;
  private @Nullable Snapshot last;
  private @Nullable NodeStatus status;

  /** Time of the core's last answer, in Unix milliseconds. */
  private long statusAt;

  /** Time of the last sample. */
  private long sampledAt;

  private List<Delivered> newest = List.of();
  private List<LoggedEvent> events = List.of();
  private volatile PollCounts polls = new PollCounts(0, 0, -1, false);
  private int watchers;
  private boolean closed;

  /**
   * The node's state at one moment.
   *
   * @param number from 1
   * @param at Unix milliseconds
   * @param statusAt time of the core's last answer, which is earlier than {@code at} if the core is
   *     busy
   * @param peers the first {@link #MAX_PEERS} of the table: reachable peers first, then by ID
   * @param deliveries newest deliveries, oldest first
   * @param events newest events, oldest first
   */
  record Snapshot(
      long number,
      long at,
      long statusAt,
      NodeStatus status,
      TrafficTotals flow,
      List<PeerPage.Entry> peers,
      List<Delivered> deliveries,
      List<LoggedEvent> events) {}

  /**
   * Numbers of requests to the core since the start, and of answers in time.
   *
   * @param manyPeersMillis time until 50 peers were known, in milliseconds; -1 if that has not
   *     happened
   * @param wasSmall whether the first discovery ended with fewer than 50 peers
   */
  record PollCounts(long all, long answered, long manyPeersMillis, boolean wasSmall) {}

  /**
   * @param period interval of samples: a second, less in tests
   */
  NodeSampler(Services services, InstantSource clock, Duration period) {
    this.monitor = services.monitor();
    this.admin = services.admin();
    this.reader = services.reader();
    this.clock = clock;
    this.period = period;
    this.thread = Thread.ofPlatform().daemon().name("dashboard-sampler").unstarted(this::run);
  }

  /** Starts sampling. */
  void start() {
    thread.start();
  }

  /** Returns the counters of all requests to the core. */
  PollCounts polls() {
    return polls;
  }

  SampleHistory history() {
    return history;
  }

  /** A dashboard was opened. */
  void enter() {
    lock.lock();
    try {
      watchers++;
      changed.signalAll();
    } finally {
      lock.unlock();
    }
  }

  /** A dashboard was closed. */
  void leave() {
    lock.lock();
    try {
      watchers--;
    } finally {
      lock.unlock();
    }
  }

  /**
   * Returns the newest moment after this one.
   *
   * @param number number of the last moment that the caller has, or 0
   * @return empty after the time-out
   */
  Optional<Snapshot> after(long number, Duration timeout) throws InterruptedException {
    lock.lockInterruptibly();
    try {
      long left = timeout.toNanos();
      while (left > 0 && !closed && (last == null || last.number() <= number)) {
        left = changed.awaitNanos(left);
      }
      return Optional.ofNullable(last).filter(snapshot -> snapshot.number() > number);
    } finally {
      lock.unlock();
    }
  }

  private void run() {
    long number = 0;
    while (isOpen()) {
      try {
        boolean watched = isWatched();
        if (watched || number % IDLE_POLL_PERIODS == 0) {
          Optional<NodeStatus> answer = requestStatus();
          if (answer.isPresent()) {
            status = answer.get();
            statusAt = clock.millis();
          }
          polls = polls(answer);
        }
        number++;
        sample(number, watched);
        pause(watched);
      } catch (InterruptedException ended) {
        return;
      }
    }
  }

  private boolean isOpen() {
    lock.lock();
    try {
      return !closed;
    } finally {
      lock.unlock();
    }
  }

  private boolean isWatched() {
    lock.lock();
    try {
      return watchers > 0;
    } finally {
      lock.unlock();
    }
  }

  private PollCounts polls(Optional<NodeStatus> answer) {
    boolean many =
        polls.manyPeersMillis() < 0
            && answer.filter(now -> now.peers().size() >= MANY_PEERS).isPresent();
    boolean isSmall =
        polls.manyPeersMillis() < 0
            && !many
            && answer.filter(NodeSampler::hasDiscovered).isPresent();
    return new PollCounts(
        polls.all() + 1,
        polls.answered() + (answer.isPresent() ? 1 : 0),
        many ? age(monitor.facts().startedAt()).toMillis() : polls.manyPeersMillis(),
        polls.wasSmall() || isSmall);
  }

  /** Whether the node has found all peers that it can find. */
  private static boolean hasDiscovered(NodeStatus status) {
    return status.discovery().phase() == NodeStatus.Phase.ACTIVE
        || status.network().bootstraps() == 0;
  }

  /** Returns the time since a moment on the node's clock. */
  Duration age(Instant moment) {
    return Duration.ofMillis(clock.millis() - NodeClock.shownMillis(moment));
  }

  /**
   * Asks the core for its status. Returns nothing if the core is busy; dashboards then show the age
   * of their data.
   */
  private Optional<NodeStatus> requestStatus() throws InterruptedException {
    CompletableFuture<NodeStatus> asked = admin.requestStatus();
    try {
      return Optional.of(asked.get(TIMEOUT.toMillis(), TimeUnit.MILLISECONDS));
    } catch (ExecutionException | TimeoutException busy) {
      return Optional.empty();
    }
  }

  private void sample(long number, boolean watched) {
    NodeStatus now = status;
    if (now == null) {
      return;
    }
    TrafficTotals flow = monitor.traffic();
    long at = clock.millis();
    // A newly opened dashboard triggers an early sample, which would distort the rates of the
    // history.
    if (at - sampledAt >= period.toMillis() / 2) {
      sampledAt = at;
      history.add(
          new SampleHistory.Sample(
              at,
              flow.sentBytes(),
              flow.receivedBytes(),
              flow.submitted(),
              flow.received(),
              now.reachable(),
              now.outbox()));
    }
    if (!watched) {
      return;
    }
    Snapshot snapshot =
        new Snapshot(number, at, statusAt, now, flow, peers(now), deliveries(), events());
    lock.lock();
    try {
      last = snapshot;
      changed.signalAll();
    } finally {
      lock.unlock();
    }
  }

  private List<PeerPage.Entry> peers(NodeStatus now) {
    Instant started = monitor.facts().startedAt();
    return now.peers().stream()
        .sorted(
            Comparator.comparing(PeerView::reachable)
                .reversed()
                .thenComparing(peer -> peer.info().id()))
        .limit(MAX_PEERS)
        .map(peer -> PeerPage.Entry.of(peer, started, now))
        .toList();
  }

  /** Reads the deliveries since the last sample. Other parts report a failing disk. */
  private List<Delivered> deliveries() {
    long cursor = newest.isEmpty() ? 0 : newest.getLast().sequence();
    long from = Math.max(cursor, reader.lastSequence() - MAX_DELIVERIES);
    try {
      List<Delivered> all = new ArrayList<>(newest);
      all.addAll(reader.list(from, 0, MAX_DELIVERIES));
      newest = List.copyOf(all.subList(Math.max(0, all.size() - MAX_DELIVERIES), all.size()));
    } catch (IllegalStateException unreadable) {
      return newest;
    }
    return newest;
  }

  private List<LoggedEvent> events() {
    try {
      List<LoggedEvent> all = new ArrayList<>(events);
      all.addAll(
          events.isEmpty()
              ? monitor.events().before(Long.MAX_VALUE, MAX_EVENTS)
              : monitor.events().after(events.getLast().sequence(), MAX_EVENTS));
      events = List.copyOf(all.subList(Math.max(0, all.size() - MAX_EVENTS), all.size()));
    } catch (IllegalStateException unreadable) {
      return events;
    }
    return events;
  }

  /** Waits for the next second, or until a dashboard is opened. */
  private void pause(boolean watched) throws InterruptedException {
    lock.lockInterruptibly();
    try {
      long left = period.toNanos();
      while (left > 0 && !closed && watched == (watchers > 0)) {
        left = changed.awaitNanos(left);
      }
    } finally {
      lock.unlock();
    }
  }

  @Override
  public void close() {
    lock.lock();
    try {
      closed = true;
      changed.signalAll();
    } finally {
      lock.unlock();
    }
    thread.interrupt();
  }
}
