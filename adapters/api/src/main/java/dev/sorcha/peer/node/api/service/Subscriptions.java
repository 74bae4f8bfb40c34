package dev.sorcha.peer.node.api.service;

import dev.sorcha.peer.core.health.Facts;
import dev.sorcha.peer.node.facts.Gap;
import dev.sorcha.peer.node.facts.Subscriber;
import dev.sorcha.peer.node.store.StoreException;
import dev.sorcha.peer.node.store.engine.TransactionStore;
import dev.sorcha.peer.node.topics.Topics;
import dev.sorcha.peer.node.topics.index.MessageSelection;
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
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.regex.Pattern;

/**
 * The named subscribers of a node: their open streams, sent rows and acknowledgements. Only the
 * acknowledgements survive a restart of the node.
 *
 * <p>A name has one live stream, the newest, unless its streams share the rows. Rationale: a second
 * stream usually comes from the same application after a crash, and the node may need seconds to
 * notice that the first connection is dead. A refusal would make the application wait for that.
 */
public final class Subscriptions {

  private static final Pattern NAME = Pattern.compile("[a-z0-9._-]{1,64}");

  private final Backend backend;
  private final TransactionStore store;
  private final DeliveryReader reader;
  private final BiConsumer<String, String> actions;
  private final Supplier<List<Facts.Backlog>> backlogs;
  private final Topics topics;
  private final RowSource log;
  private final ReentrantLock lock = new ReentrantLock();
  private final Condition changed = lock.newCondition();

  /** Subscribers with a stream since the node's start; at most as many as the store keeps. */
  private final Map<String, Live> live = new TreeMap<>();

  /**
   * Counts the restarts of subscribers. A stream that is opened meanwhile reads its cursor again.
   */
  private final AtomicLong restarts = new AtomicLong();

  /** State of a subscriber since the node's start, or since an operator has moved it. */
  private static final class Live {
    private final RetryQueue retries;
    private Optional<HandlerFailure> failure = Optional.empty();
    private long sentThrough;
    private long acknowledged;
    private Optional<SubscriberFeed> stream = Optional.empty();
    private Optional<SharedSubscription> shared = Optional.empty();

    private Live(RetryQueue retries) {
      this.retries = retries;
    }

    private void end(ApiException why) {
      stream.ifPresent(open -> open.end(why));
      shared.ifPresent(open -> open.end(why));
    }
  }

  /**
   * Creates the subscriptions of a node.
   *
   * @param actions logs an operator's action and its target
   * @param backlogs supplies the latest measurements of the subscribers' progress
   */
  public Subscriptions(
      Backend backend,
      DeliveryReader reader,
      Topics topics,
      BiConsumer<String, String> actions,
      Supplier<List<Facts.Backlog>> backlogs) {
    this.backend = backend;
    this.store = backend.store();
    this.reader = reader;
    this.topics = topics;
    this.log = new LogRows(reader);
    this.actions = actions;
    this.backlogs = backlogs;
  }

  /**
   * A subscriber and its stream.
   *
   * @param unacknowledged number of unacknowledged rows on its streams; 0 without a stream
   * @param workers number of streams that share the rows; 0 if they are not shared
   * @param behind number of transactions that it has not acknowledged
   * @param rejected the number of its rejections that wait for an operator
   * @param retrying the number of those that are being retried
   * @param progress the latest measurement, which is slightly older than the other values
   */
  public record View(
      Subscriber subscriber,
      boolean streaming,
      int unacknowledged,
      int workers,
      long behind,
      Facts.Backlog progress,
      int rejected,
      int retrying) {}

  /**
   * Opens a stream after the subscriber's cursor and ends its previous one.
   *
   * @param after cursor of a new subscriber; 0 for the oldest stored transaction, or empty to start
   *     with new deliveries. Ignored for an existing one
   * @throws ApiException with BAD_SUBSCRIBER, TOO_MANY_SUBSCRIBERS, SUBSCRIBER_SUSPENDED or
   *     CURSOR_TOO_OLD
   */
  public Feed begin(String name, OptionalLong after) {
    return begin(log, name, after);
  }

  /** Opens such a stream of any source. */
  public Feed begin(RowSource source, String name, OptionalLong after) {
    return attach(
        source,
        name,
        after,
        (of, kept, rows) -> {
          SubscriberFeed feed = new SubscriberFeed(this, name, rows);
          of.acknowledged = Math.max(of.acknowledged, kept.acknowledged());
          of.end(taken(name));
          of.retries.forget(List.of());
          of.stream = Optional.of(feed);
          of.shared = Optional.empty();
          return of.retries.mixedInto(feed, ChronoUnit.FOREVER.getDuration());
        });
  }

  /** Makes a stream the subscriber's live one, under the lock. */
  private interface Attachment {
    Feed attach(Live of, Subscriber kept, CursorFeed rows);
  }

  private Feed attach(RowSource source, String name, OptionalLong after, Attachment attachment) {
    while (true) {
      long before = restarts.get();
      Subscriber kept = open(source, name, after);
      CursorFeed rows = rowsOf(source, kept);
      lock.lock();
      try {
        if (restarts.get() == before) {
          changed.signalAll();
          return attachment.attach(liveOf(name), kept, rows);
        }
      } finally {
        lock.unlock();
      }
    }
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

  /** The retries of a subscriber. Without a stream since the node's start, none is out. */
  RetryQueue retriesOf(String name) {
    return peek(name, of -> Optional.of(of.retries)).orElseGet(() -> new RetryQueue(backend, name));
  }

  boolean isShared(String name) {
    return peek(name, of -> of.shared).isPresent();
  }

  Optional<HandlerFailure> lastFailure(String name) {
    return peek(name, of -> of.failure);
  }

  void noteFailure(String name, long sequence, String error) {
    lock.lock();
    try {
      Live of = liveOf(name);
      int earlier =
          of.failure
              .filter(it -> it.sequence() == sequence)
              .map(HandlerFailure::attempts)
              .orElse(0);
      of.failure =
          Optional.of(new HandlerFailure(sequence, error, System.currentTimeMillis(), earlier + 1));
    } finally {
      lock.unlock();
    }
  }

  /**
   * Acknowledges an item for its subscriber, so that no stream waits for it.
   *
   * @param isOldest whether everything before it is acknowledged, and the item itself is not
   */
  void pass(String name, long sequence, boolean isOldest) {
    Optional<SharedSubscription> shared = peek(name, of -> of.shared);
    if (shared.filter(rows -> rows.isOpen(sequence)).isPresent()) {
      var _ = shared.get().acknowledge(List.of(sequence));
    } else if (isOldest || shared.isEmpty()) {
      restart(name, () -> store.subscribers().acknowledge(name, isOldest ? sequence : 0));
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

  /**
   * Opens a stream that shares the rows after the subscriber's cursor with other such streams. Ends
   * a stream that does not share them.
   *
   * @param after as for {@link #begin}
   * @throws ApiException as {@link #begin}
   */
  public Feed join(String name, OptionalLong after, SharedSubscription.Terms terms) {
    return join(log, name, after, terms);
  }

  /** Opens such a stream of any source. */
  public Feed join(
      RowSource source, String name, OptionalLong after, SharedSubscription.Terms terms) {
    return attach(
        source,
        name,
        after,
        (of, kept, rows) -> {
          of.stream.ifPresent(before -> before.end(taken(name)));
          of.stream = Optional.empty();
          SharedSubscription shared =
              of.shared
                  .filter(SharedSubscription::isLive)
                  .orElseGet(() -> new SharedSubscription(backend, kept, rows));
          of.shared = Optional.of(shared);
          return of.retries.mixedInto(shared.join(terms), terms.ackTime());
        });
  }

  private static ApiException taken(String name) {
    return new ApiException(
        ErrorCode.SUBSCRIBER_TAKEN, "a newer stream of '" + name + "' has replaced this one");
  }

  /** Returns the subscriber, which may be a new one, unless it is suspended. */
  private Subscriber open(RowSource source, String name, OptionalLong after) {
    requireName(name);
    long start = after.orElseGet(source::newest);
    if (find(name).isEmpty()) {
      // Checked before the subscriber is created: with an invalid cursor it could never start.
      source.requireStart(start);
    }
    long pruned = start == 0 ? source.prunedThrough() : 0;
    CompletableFuture<Optional<Subscriber>> opening;
    lock.lock();
    try {
      opening = Backend.write(store.subscribers().open(name, start, pruned, source.topics()));
    } finally {
      lock.unlock();
    }
    Subscriber kept =
        backend
            .await(opening)
            .orElseThrow(() ->
                new ApiException(
                    ErrorCode.TOO_MANY_SUBSCRIBERS,
                    "the limit of subscribers is reached; remove one"));
    if (!kept.topics().equals(source.topics())) {
      throw new ApiException(
          ErrorCode.BAD_SUBSCRIBER,
          "subscriber: '%s' reads %s, not %s; use another name, or remove it"
              .formatted(name, describe(kept.topics()), describe(source.topics())));
    }
    requireNotSuspended(kept);
    return kept;
  }

  void requireNotSuspended(Subscriber kept) {
    Optional<ApiException> suspension = suspension(kept);
    if (suspension.isPresent()) {
      throw suspension.get();
    }
  }

  private static String describe(String topics) {
    if (topics.isEmpty()) {
      return "transactions";
    }
    MessageSelection selection = MessageSelection.parse(topics);
    return "the topics "
        + selection.topics()
        + (selection.withStrangers() ? " with strangers" : "");
  }

  /** How the feed of a subscriber treats pruned rows. */
  static DeliveryFeed.Pruned ruleOf(Subscriber kept) {
    long knownGap = kept.gap().map(Subscriber.Gap::through).orElse(0L);
    return new DeliveryFeed.Pruned(Math.max(knownGap, kept.prunedAtStart()), knownGap, false);
  }

  private CursorFeed rowsOf(RowSource source, Subscriber kept) {
    String remedy = "remove the subscriber '" + kept.name() + "' and create it again with ";
    return source.feed(
        kept.acknowledged(), ruleOf(kept), remedy, refusal -> suspend(kept.name(), refusal));
  }

  /** Suspends a subscriber at the gap of a refusal, and returns why its stream ends. */
  private ApiException suspend(String name, ApiException refusal) {
    backend.await(Backend.write(store.subscribers().suspend(name, refusal.gap().orElseThrow())));
    return find(name).flatMap(this::suspension).orElse(refusal);
  }

  /**
   * Acknowledges single rows of a shared subscriber. Rows that were not sent since the node's start
   * are ignored: they come again. Returns after the fsync.
   *
   * @return the cursor
   * @throws ApiException with BAD_PARAMETER if the open stream is not shared, BAD_SUBSCRIBER or
   *     NO_SUCH_SUBSCRIBER
   */
  public long acknowledge(String name, List<Long> sequences) {
    Optional<SharedSubscription> shared = sharedFor(name, sequences);
    retriesOf(name).acknowledge(sequences);
    OptionalLong saved =
        shared.map(rows -> rows.acknowledge(sequences)).orElse(OptionalLong.empty());
    return saved.orElseGet(() -> require(name).acknowledged());
  }

  /**
   * Gives rows of a shared subscriber back, so that any worker gets them again after a delay. Their
   * worker has room for other rows at once. The delay does not survive a restart of the node.
   *
   * @return the number of released rows; those that no worker has are ignored
   * @throws ApiException with BAD_PARAMETER if the open stream is not shared or the delay is out of
   *     range, BAD_SUBSCRIBER or NO_SUCH_SUBSCRIBER
   */
  public int release(String name, List<Long> sequences, long delayMillis) {
    if (sequences.isEmpty()) {
      throw new ApiException(
          ErrorCode.BAD_PARAMETER, "sequences: missing (expected: at least one)");
    }
    if (delayMillis < 0 || delayMillis > SharedSubscription.MAX_DELAY_MILLIS) {
      throw new ApiException(
          ErrorCode.BAD_PARAMETER,
          "delayMillis: %d (expected: 0..%d)"
              .formatted(delayMillis, SharedSubscription.MAX_DELAY_MILLIS));
    }
    Optional<SharedSubscription> shared = sharedFor(name, sequences);
    if (shared.isEmpty() && find(name).isEmpty()) {
      throw noSuch(name);
    }
    Duration delay = Duration.ofMillis(delayMillis);
    return shared
        .map(rows -> rows.release(sequences, delay) + retriesOf(name).release(sequences, delay))
        .orElse(0);
  }

  /** Checks a request about single rows. Empty if no worker has joined since the node's start. */
  private Optional<SharedSubscription> sharedFor(String name, List<Long> sequences) {
    requireName(name);
    if (sequences.size() > SharedSubscription.MAX) {
      throw new ApiException(
          ErrorCode.BAD_PARAMETER,
          "sequences: " + sequences.size() + " (expected: <= " + SharedSubscription.MAX + ")");
    }
    lock.lock();
    try {
      Optional<Live> of = Optional.ofNullable(live.get(name));
      if (of.flatMap(open -> open.stream).isPresent()) {
        throw new ApiException(
            ErrorCode.BAD_PARAMETER,
            "sequences: '" + name + "' is not shared; acknowledge with 'sequence'");
      }
      return of.flatMap(open -> open.shared);
    } finally {
      lock.unlock();
    }
  }

  /**
   * Moves a cursor forward. Returns after the fsync.
   *
   * @return the cursor, which never moves back
   * @throws ApiException with NOT_SENT if the sequence is beyond what was sent since the node's
   *     start, BAD_CURSOR, BAD_SUBSCRIBER or NO_SUCH_SUBSCRIBER
   */
  public long acknowledge(String name, long sequence) {
    requireName(name);
    if (sequence < 0) {
      throw new ApiException(
          ErrorCode.BAD_CURSOR, "sequence: " + sequence + " (expected: a whole number from 0)");
    }
    requireNotShared(name);
    retriesOf(name).acknowledge(List.of(sequence));
    Optional<Live> before = peek(name, Optional::of);
    Optional<CompletableFuture<OptionalLong>> moving = move(name, sequence);
    if (moving.isEmpty()) {
      long kept = find(name).orElseThrow(() -> noSuch(name)).acknowledged();
      if (sequence > kept) {
        throw new ApiException(
            ErrorCode.NOT_SENT,
            "sequence: "
                + sequence
                + " (expected: at most the last one sent to '"
                + name
                + "' since the node's start); subscribe to get it again");
      }
      return kept;
    }
    long cursor = backend.await(moving.get()).orElseThrow(() -> noSuch(name));
    before.ifPresent(of -> moved(of, cursor));
    return cursor;
  }

  private void requireNotShared(String name) {
    lock.lock();
    try {
      if (Optional.ofNullable(live.get(name)).flatMap(of -> of.shared).isPresent()) {
        throw new ApiException(
            ErrorCode.BAD_PARAMETER,
            "sequence: '" + name + "' is shared; acknowledge single ones with 'sequences'");
      }
    } finally {
      lock.unlock();
    }
  }

  /** Notes the new cursor, which is on disk. */
  private void moved(Live of, long cursor) {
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
   * Moves the cursor under the lock, so that a concurrent removal comes entirely before or after.
   * Empty if the sequence was not sent.
   */
  private Optional<CompletableFuture<OptionalLong>> move(String name, long sequence) {
    lock.lock();
    try {
      Live of = live.get(name);
      return of == null || sequence > of.sentThrough
          ? Optional.empty()
          : Optional.of(Backend.write(store.subscribers().acknowledge(name, sequence)));
    } finally {
      lock.unlock();
    }
  }

  /** Returns the refusal for a subscriber that is suspended. */
  private Optional<ApiException> suspension(Subscriber kept) {
    if (!kept.suspended() || kept.gap().isEmpty()) {
      return Optional.empty();
    }
    Subscriber.Gap missed = kept.gap().get();
    if (kept.readsTopics()) {
      String detail =
          "'%s' has missed messages that were pruned or damaged, up to position %d; resume the subscriber to get the others"
              .formatted(kept.name(), missed.through());
      Gap gap = new Gap(missed.after(), missed.through(), Gap.Cause.PRUNED);
      return Optional.of(new ApiException(ErrorCode.SUBSCRIBER_SUSPENDED, detail, gap));
    }
    Gap.Cause cause =
        reader
            .gaps()
            .blocking(missed.through() - 1, missed.through() + 1)
            .map(Gap::cause)
            .orElse(Gap.Cause.PRUNED);
    String reason =
        cause == Gap.Cause.PRUNED
            ? "stopped reading, and the node had to prune transactions"
            : "has reached a " + cause.word() + " part of the log";
    String detail =
        "'%s' %s. Of the sequences %d to %d some are missing; resume the subscriber to get the others"
            .formatted(kept.name(), reason, missed.after() + 1, missed.through());
    Gap gap = new Gap(missed.after(), missed.through(), cause);
    return Optional.of(new ApiException(ErrorCode.SUBSCRIBER_SUSPENDED, detail, gap));
  }

  /**
   * Resumes a suspended subscriber. Does not change others.
   *
   * @throws ApiException with NO_SUCH_SUBSCRIBER or BAD_SUBSCRIBER
   */
  public Subscriber resume(String name) {
    requireName(name);
    actions.accept("subscribers resume", name);
    return backend
        .await(Backend.write(store.subscribers().resume(name)))
        .orElseThrow(() -> noSuch(name));
  }

  public int suspendedCount() {
    return store.status().suspended();
  }

  /** Returns all subscribers by name. */
  public List<View> list() {
    List<Subscriber> kept = Backend.read(() -> store.subscribers().all());
    Map<String, Facts.Backlog> progress = new TreeMap<>();
    backlogs.get().forEach(it -> progress.put(it.subscriber(), it));
    Map<String, Integer> rejected = Backend.read(() -> store.rejections().counts(false));
    Map<String, Integer> retrying = Backend.read(() -> store.rejections().counts(true));
    Map<String, Long> behind = new TreeMap<>();
    kept.forEach(row -> behind.put(row.name(), Backend.read(() -> behind(row))));
    lock.lock();
    try {
      return kept.stream()
          .map(row -> {
            Optional<Live> of = Optional.ofNullable(live.get(row.name()));
            Optional<SubscriberFeed> stream = of.flatMap(open -> open.stream);
            SharedSubscription.Load load =
                of.flatMap(open -> open.shared)
                    .map(SharedSubscription::load)
                    .orElse(SharedSubscription.Load.NONE);
            return new View(
                row,
                stream.isPresent() || load.workers() > 0,
                stream.map(SubscriberFeed::unacknowledged).orElse(load.inFlight()),
                load.workers(),
                behind.getOrDefault(row.name(), 0L),
                progress.getOrDefault(row.name(), Facts.Backlog.none(row.name())),
                rejected.getOrDefault(row.name(), 0),
                retrying.getOrDefault(row.name(), 0));
          })
          .toList();
    } finally {
      lock.unlock();
    }
  }

  private long behind(Subscriber row) throws StoreException {
    return row.readsTopics() ? topics.backlog(row).messages() : store.subscribers().backlog(row);
  }

  /**
   * Removes a subscriber and ends its stream.
   *
   * @throws ApiException with NO_SUCH_SUBSCRIBER or BAD_SUBSCRIBER
   */
  public void remove(String name) {
    requireName(name);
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
      actions.accept("subscribers rm", name);
      removing = Backend.write(store.subscribers().remove(name));
    } finally {
      lock.unlock();
    }
    if (!backend.await(removing)) {
      throw noSuch(name);
    }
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
  public void sending(SubscriberFeed stream, long sequence) {
    lock.lock();
    try {
      stream.requireLive();
      Live of = live.get(stream.name());
      if (of != null) {
        of.sentThrough = Math.max(of.sentThrough, sequence);
        if (sequence > of.acknowledged) {
          stream.sent(sequence);
        }
      }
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

  public Optional<Subscriber> find(String name) {
    return Backend.read(() -> store.subscribers().all()).stream()
        .filter(row -> row.name().equals(name))
        .findFirst();
  }

  /** Returns a subscriber, or throws BAD_SUBSCRIBER or NO_SUCH_SUBSCRIBER. */
  Subscriber require(String name) {
    requireName(name);
    return find(name).orElseThrow(() -> noSuch(name));
  }

  static void requireName(String name) {
    if (!NAME.matcher(name).matches()) {
      String shown = name.length() > 80 ? name.substring(0, 80) + "..." : name;
      throw new ApiException(
          ErrorCode.BAD_SUBSCRIBER,
          "subscriber: '" + shown + "' (expected: 1..64 of a-z, 0-9, '.', '_', '-')");
    }
  }

  static ApiException noSuch(String name) {
    return new ApiException(
        ErrorCode.NO_SUCH_SUBSCRIBER, "subscriber '" + name + "' is unknown to this node");
  }
}
