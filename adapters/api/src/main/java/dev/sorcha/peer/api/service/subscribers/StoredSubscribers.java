package dev.sorcha.peer.api.service.subscribers;

import dev.sorcha.peer.api.service.ApiException;
import dev.sorcha.peer.api.service.Backend;
import dev.sorcha.peer.api.service.ErrorCode;
import dev.sorcha.peer.api.service.reading.CursorFeed;
import dev.sorcha.peer.api.service.reading.Delivered;
import dev.sorcha.peer.api.service.reading.DeliveryFeed;
import dev.sorcha.peer.api.service.reading.DeliveryReader;
import dev.sorcha.peer.api.service.reading.RowSource;
import dev.sorcha.peer.base.facts.Gap;
import dev.sorcha.peer.base.facts.Subscriber;
import dev.sorcha.peer.core.health.Facts;
import dev.sorcha.peer.store.StoreException;
import dev.sorcha.peer.store.delivery.Bookmark;
import dev.sorcha.peer.store.engine.TransactionStore;
import dev.sorcha.peer.topics.Topics;
import dev.sorcha.peer.topics.envelope.TopicFilter;
import dev.sorcha.peer.topics.index.IndexEntry;
import dev.sorcha.peer.topics.index.MessageSelection;
import dev.sorcha.peer.topics.index.TopicIndex;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.regex.Pattern;

/** Reads and checks the stored state of named subscribers, and suspends and resumes them. */
public final class StoredSubscribers {
  private static final Pattern NAME = Pattern.compile("[a-z0-9._-]{1,64}");

  private final Backend backend;
  private final TransactionStore store;
  private final DeliveryReader reader;
  private final Topics topics;
  private final BiConsumer<String, String> actions;
  private final Supplier<List<Facts.Backlog>> backlogs;

  /**
   * Creates the view of a node's stored subscribers.
   *
   * @param actions logs an operator's action and its target
   * @param backlogs supplies the latest measurements of the subscribers' progress
   */
  public StoredSubscribers(
      Backend backend,
      DeliveryReader reader,
      Topics topics,
      BiConsumer<String, String> actions,
      Supplier<List<Facts.Backlog>> backlogs) {
    this.backend = backend;
    this.store = backend.store();
    this.reader = reader;
    this.topics = topics;
    this.actions = actions;
    this.backlogs = backlogs;
  }

  Topics topics() {
    return topics;
  }

  public Optional<Subscriber> find(String name) {
    return Backend.read(() -> store.subscribers().all()).stream()
        .filter(row -> row.name().equals(name))
        .findFirst();
  }

  /** Returns the application that a subscriber belongs to, if it exists and has one. */
  public Optional<String> ownerOf(String name) {
    return Backend.read(() -> store.subscribers().ownerOf(name));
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

  void requireNotSuspended(Subscriber kept) {
    Optional<ApiException> suspension = suspension(kept);
    if (suspension.isPresent()) {
      throw suspension.get();
    }
  }

  /** Throws BAD_SUBSCRIBER unless this is what the subscriber reads. */
  static void requireSource(Subscriber kept, RowSource source) {
    if (kept.topics().equals(source.topics())) {
      return;
    }
    String remedy =
        kept.readsTopics() && !source.topics().isEmpty()
            ? "to change its topics and keep its place, run " + changeCommand(kept, source)
            : "use another name";
    throw new ApiException(
        ErrorCode.BAD_SUBSCRIBER,
        "subscriber: '%s' reads %s, not %s; %s"
            .formatted(kept.name(), describe(kept.topics()), describe(source.topics()), remedy));
  }

  private static String changeCommand(Subscriber kept, RowSource source) {
    MessageSelection wanted = MessageSelection.parse(source.topics());
    return "sorcha-peer subscribers topics %s '%s'%s"
        .formatted(
            kept.name(),
            String.join(",", wanted.terms()),
            wanted.withStrangers() ? " --strangers" : "");
  }

  private static String describe(String topics) {
    if (topics.isEmpty()) {
      return "transactions";
    }
    MessageSelection selection = MessageSelection.parse(topics);
    return "the topics "
        + String.join(",", selection.terms())
        + (selection.withStrangers() ? " with strangers" : "");
  }

  /** How the feed of a subscriber treats pruned rows. */
  static DeliveryFeed.Pruned ruleOf(Subscriber kept) {
    long knownGap = kept.gap().map(Subscriber.Gap::through).orElse(0L);
    return new DeliveryFeed.Pruned(Math.max(knownGap, kept.prunedAtStart()), knownGap, false);
  }

  CursorFeed rowsOf(RowSource source, Subscriber kept) {
    String remedy = "remove the subscriber '" + kept.name() + "' and create it again with ";
    return source
        .readBy(kept)
        .feed(kept.acknowledged(), ruleOf(kept), remedy, refusal -> suspend(kept.name(), refusal));
  }

  /** Suspends a subscriber at the gap of a refusal, and returns why its stream ends. */
  private ApiException suspend(String name, ApiException refusal) {
    backend.await(Backend.write(store.subscribers().suspend(name, refusal.gap().orElseThrow())));
    return find(name).flatMap(this::suspension).orElse(refusal);
  }

  /** Returns the refusal for a subscriber that is suspended. */
  private Optional<ApiException> suspension(Subscriber kept) {
    if (!kept.suspended() || kept.gap().isEmpty()) {
      return Optional.empty();
    }
    Subscriber.Gap missed = kept.gap().get();
    if (kept.readsTopics()) {
      Gap gap = new Gap(missed.after(), missed.through(), causeOfLossAt(missed.through()));
      String detail =
          "'%s' has missed messages that were %s, up to position %d; resume the subscriber to get the others"
              .formatted(kept.name(), gap.cause().word(), missed.through());
      return Optional.of(new ApiException(ErrorCode.SUBSCRIBER_SUSPENDED, detail, gap));
    }
    Optional<Gap> open = reader.gaps().blocking(missed.through() - 1, missed.through() + 1);
    // A crash can undo the pruning for which a subscriber was suspended.
    if (open.isEmpty()
        && missed.through() >= reader.firstSequence()
        && Backend.read(() -> store.subscribers().hasRecordedGap(kept.name()))) {
      String detail =
          "'%s' stopped at a gap whose last sequence, %d, is repaired; resume the subscriber to get what the node has"
              .formatted(kept.name(), missed.through());
      Gap gap = new Gap(missed.after(), missed.through(), Gap.Cause.DAMAGED);
      return Optional.of(new ApiException(ErrorCode.SUBSCRIBER_SUSPENDED, detail, gap));
    }
    Gap.Cause cause = open.map(Gap::cause).orElse(Gap.Cause.PRUNED);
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

  /** A message that could not be read is damaged, unless it is pruned. */
  private Gap.Cause causeOfLossAt(long position) {
    TopicIndex index = index();
    MessageSelection all = new MessageSelection(TopicFilter.ALL, true);
    List<IndexEntry> found =
        Backend.read(() -> index.read(all, Math.max(0, position - 1))).entries().stream()
            .filter(entry -> entry.first() <= position)
            .toList();
    return Backend.read(() -> index.prunedAmong(found)).size() < found.size()
        ? Gap.Cause.DAMAGED
        : Gap.Cause.PRUNED;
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

  private long behind(Subscriber row) throws StoreException {
    return row.readsTopics() ? topics.backlog(row).messages() : store.subscribers().backlog(row);
  }

  /** Describes some subscribers, by name. */
  List<SubscriberView> views(
      Predicate<String> names, Function<String, SubscriberView.Streams> streams) {
    Map<String, Facts.Backlog> progress = new TreeMap<>();
    backlogs.get().forEach(it -> progress.put(it.subscriber(), it));
    Map<String, Integer> rejected = Backend.read(() -> store.rejections().counts(false));
    Map<String, Integer> retrying = Backend.read(() -> store.rejections().counts(true));
    Map<String, Long> expired = Backend.read(store.subscribers()::expiredCounts);
    Map<String, Long> counted = new TreeMap<>();
    Backend.read(store.rejections()::counted)
        .forEach(it -> counted.merge(it.subscriber(), it.count(), Long::sum));
    return Backend.read(() -> store.subscribers().all()).stream()
        .filter(row -> names.test(row.name()))
        .map(row ->
            new SubscriberView(
                row,
                streams.apply(row.name()),
                Backend.read(() -> behind(row)),
                progress.getOrDefault(row.name(), Facts.Backlog.none(row.name())),
                rejected.getOrDefault(row.name(), 0),
                retrying.getOrDefault(row.name(), 0),
                counted.getOrDefault(row.name(), 0L),
                expired.getOrDefault(row.name(), 0L),
                pendingGap(row)))
        .toList();
  }

  /** The gaps of the log after the cursor of a subscriber of messages. */
  private Optional<Gap> pendingGap(Subscriber row) {
    if (!row.readsTopics() || !topics.index().isDone()) {
      return Optional.empty();
    }
    return index().notices().stream()
        .filter(gap -> gap.through() > row.acknowledged())
        .reduce(Gap::span);
  }

  /**
   * Whether a subscriber that was sent rows up to a position may have a newer message than this.
   */
  boolean isOvertaken(String name, Delivered retry, long sentThrough) {
    if (retry.message().isEmpty()) {
      return false;
    }
    Subscriber kept = require(name);
    long through = Math.max(sentThrough, Math.max(kept.acknowledged(), kept.handled().through()));
    return Backend.read(() -> NewerMessages.mayExist(index(), retry, through));
  }

  /**
   * Waits until the topic index is on disk up to a position. A crash gives unsaved messages new
   * positions, so nothing that is stored may point at them.
   */
  void awaitSaved(long position) {
    TopicIndex index = index();
    backend.await(Backend.write(index.saved(Math.min(position, index.last()))));
  }

  /**
   * Waits until an acknowledgement may be stored, and returns the bookmark that must go with it.
   */
  Map<Subscriber, Bookmark> secureCursor(String name, long position) {
    return backend.await(Backend.write(topics.secureCursor(name, position)));
  }

  private TopicIndex index() {
    return backend.await(topics.index());
  }
}
