package dev.sorcha.peer.values;

import com.google.protobuf.ByteString;
import dev.sorcha.peer.core.boundary.Report;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.store.StoreException;
import dev.sorcha.peer.topics.Topics;
import dev.sorcha.peer.topics.context.Neighbourhood;
import dev.sorcha.peer.topics.context.TopicContext;
import dev.sorcha.peer.topics.envelope.MessageBatch;
import dev.sorcha.peer.topics.envelope.MessageContent;
import dev.sorcha.peer.topics.envelope.MessageMarks;
import dev.sorcha.peer.topics.envelope.Payload;
import dev.sorcha.peer.topics.envelope.TopicFilter;
import dev.sorcha.peer.topics.publishing.PublishResult;
import dev.sorcha.peer.topics.publishing.RequestChain;
import dev.sorcha.peer.values.WriteLimits.Charge;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.function.Supplier;

/**
 * Publishes the writes and repeats of this node's own tables. Any thread may add a request, and the
 * worker's thread does the rest, once the stored messages are applied.
 *
 * <p>Invariant: a table has at most one message whose outcome is unknown, so each change names the
 * base that readers get.
 */
final class ValueWriter {

  private static final int MAX_REQUESTS = 1_024;

  /** A further message is built only while those in flight have fewer bytes. */
  private static final int MAX_FLYING_BYTES = 1 << 20;

  /** The name under which repeats are published. */
  private static final String APPLICATION = "values";

  private static final String STOPPING = "the node is stopping";

  private static final PublishResult OUTRANKED =
      new PublishResult.Refused(
          Report.Refusal.READ_ONLY,
          "a newer key of this member has written the table; write on the node with that key");

  private static final Duration RETRY_INTERVAL = Duration.ofSeconds(1);

  /** How often repeats are looked for, unless their own interval is shorter. */
  private static final Duration REPEAT_CHECK_INTERVAL = Duration.ofMinutes(1);

  /** It is no record, because comparing two would compare all their entries. */
  private static final class Request {
    final Write write;

    /** If present, the request drops this table, and the write is its empty last snapshot. */
    final Optional<TableId> dropped;

    final CompletableFuture<Write.Result> result = new CompletableFuture<>();

    Request(Write write, Optional<TableId> dropped) {
      this.write = write;
      this.dropped = dropped;
    }
  }

  /** A message from its first attempt until it is committed or certainly refused. */
  private static final class Flight {
    final MessageBatch batch;

    /** Empty for a repeat. */
    final Optional<Write.Done> done;

    /** It holds no entries, because its caller may give up long before the outcome is known. */
    final CompletableFuture<Write.Result> result;

    long time;
    Optional<CompletableFuture<PublishResult>> attempt = Optional.empty();
    Optional<Charge> charge = Optional.empty();
    boolean mayBeStored;
    long retryAt;

    Flight(
        MessageBatch batch,
        Optional<Write.Done> done,
        CompletableFuture<Write.Result> result,
        long time) {
      this.batch = batch;
      this.done = done;
      this.result = result;
      this.time = time;
    }
  }

  private final Topics topics;
  private final TopicContext context;
  private final TopicFilter patterns;
  private final Supplier<Optional<Duration>> repeatInterval;
  private final ValueFile file;
  private final ValueStatus status;
  private final WriteLimits limits;
  private final Runnable wake;
  private final BlockingQueue<Request> requests = new LinkedBlockingQueue<>(MAX_REQUESTS);
  private final Map<String, Flight> flights = new LinkedHashMap<>();

  /** The tables that the last check has found due for a repeat. */
  private final Queue<TableId> due = new ArrayDeque<>();

  /** The paused tables that the last check has yet to examine for a change of key. */
  private final Queue<String> unexamined = new ArrayDeque<>();

  private long checkAt;
  private long examineAt;
  private volatile boolean isStopped;

  ValueWriter(
      Topics topics,
      TopicFilter patterns,
      Supplier<Optional<Duration>> repeatInterval,
      ValueFile file,
      ValueStatus status,
      Runnable wake) {
    this.topics = topics;
    this.context = topics.context();
    this.patterns = patterns;
    this.repeatInterval = repeatInterval;
    this.file = file;
    this.status = status;
    this.limits = new WriteLimits(topics, file);
    this.wake = wake;
    this.checkAt = context.nanos().getAsLong();
    this.examineAt = checkAt;
  }

  CompletableFuture<Write.Result> add(Write write) {
    return add(new Request(write, Optional.empty()));
  }

  CompletableFuture<Write.Result> drop(TableId table) {
    var last = new Write(table.topic(), true, List.of(), 0, false, APPLICATION);
    return add(new Request(last, Optional.of(table)));
  }

  private CompletableFuture<Write.Result> add(Request request) {
    if (!requests.offer(request)) {
      return CompletableFuture.completedFuture(busy("too many writes wait; try again"));
    }
    // A caller that gives up frees its entries, and its write does not begin.
    var _ = request.result.whenComplete((_, _) -> requests.remove(request));
    wake.run();
    if (isStopped) {
      request.result.complete(busy(STOPPING));
    }
    return request.result;
  }

  /** Takes one turn, and returns the nanoseconds until the next one is due. */
  long work(ValueFollower follower, List<String> paused) throws StoreException {
    for (String topic : List.copyOf(flights.keySet())) {
      settle(follower, topic);
    }
    long now = context.nanos().getAsLong();
    signWithNewKey(follower, paused, now);
    Set<String> waiting = new HashSet<>();
    for (Request request : List.copyOf(requests)) {
      String topic = request.write.topic();
      Optional<TableId> dropped = request.dropped.filter(id -> !isOwn(id));
      if (dropped.isPresent() && !request.result.isDone()) {
        request.result.complete(dropHere(follower, dropped.get()));
      } else if (!mayStart(topic) || waiting.contains(topic)) {
        waiting.add(topic);
      } else if (!request.result.isDone()) {
        start(follower, request).ifPresent(request.result::complete);
        requests.remove(request);
      }
    }
    startRepeats(follower, repeatInterval.get(), now);
    long pause = due.isEmpty() ? checkAt - now : Long.MAX_VALUE;
    pause = paused.isEmpty() || !unexamined.isEmpty() ? pause : Math.min(pause, examineAt - now);
    return Math.max(0, flights.isEmpty() ? pause : Math.min(pause, RETRY_INTERVAL.toNanos()));
  }

  /** A new key starts a table afresh, so readers need a snapshot before any change. */
  private void signWithNewKey(ValueFollower follower, List<String> paused, long now)
      throws StoreException {
    if (unexamined.isEmpty() && !paused.isEmpty() && now - examineAt >= 0) {
      examineAt = now + REPEAT_CHECK_INTERVAL.toNanos();
      unexamined.addAll(paused);
    }
    PeerId key = context.signer().id();
    while (!unexamined.isEmpty() && hasRoom()) {
      String topic = unexamined.remove();
      Table table = follower.rankedFor(key, follower.table(new TableId(topic, context.ownId())));
      if (mayStart(topic)
          && ValueRule.isOfFormerKey(table, key, context.origins().apply(key).generation())) {
        ByteString snapshot = file.query(rows -> rows.snapshot(table));
        file.requireNothingUndone();
        long millis = context.wallClock().millis();
        long version = ValueRule.nextVersion(table, true, 0, millis);
        var counts = new Write.Counts(0, 0, 0, table.totals().keys());
        launch(
            topic,
            new Flight(
                batchOf(APPLICATION, snapshot, repeating(), new MessageMarks(0, version, 0)),
                Optional.of(new Write.Done(version, counts, true)),
                new CompletableFuture<>(),
                millis));
      }
    }
  }

  private boolean mayStart(String topic) {
    return !flights.containsKey(topic) && hasRoom();
  }

  private boolean hasRoom() {
    return flights.values().stream().mapToLong(it -> it.batch.sizeBytes()).sum() < MAX_FLYING_BYTES;
  }

  /** Returns the result of a write that publishes nothing. */
  private Optional<Write.Result> start(ValueFollower follower, Request request)
      throws StoreException {
    Write write = request.write;
    Table table = follower.table(new TableId(write.topic(), context.ownId()));
    if (request.dropped.isPresent() ? !exists(table) : !write.replaces() && !isOwner(table)) {
      return Optional.of(new Write.NotOwner(exists(table)));
    }
    PeerId key = context.signer().id();
    int generation = context.origins().apply(key).generation();
    int rank = ValueRule.compare(key, generation, follower.rankedFor(key, table));
    // After a newer key, every node would ignore the message, including this one.
    Optional<PublishResult> refusal =
        rank < 0 ? Optional.of(OUTRANKED) : limits.refusalIn(write.topic());
    if (refusal.isPresent()) {
      return Optional.of(
          request.dropped.isPresent()
              ? dropHere(follower, table.id())
              : new Write.Unpublished(refusal.get()));
    }
    if (write.knownVersion() > ValueRule.maxKnownVersion(table)) {
      return Optional.of(
          new Write.WrongVersion(
              "version: %d (expected: 0 to %d)"
                  .formatted(write.knownVersion(), ValueRule.maxKnownVersion(table))));
    }
    // The message is built only once it is known to fit.
    Difference changes = compare(table, write, _ -> {});
    Charge charge = Charge.of(table, changes.totals(), write.application());
    List<Charge> flying = flights.values().stream().flatMap(it -> it.charge.stream()).toList();
    Optional<String> excess =
        request.dropped.isPresent()
            ? Optional.empty()
            : limits.excess(table, changes.totals(), charge, flying);
    file.requireNothingUndone();
    if (excess.isPresent()) {
      return excess.map(Write.TooLarge::new);
    }
    if (write.isDryRun() || (!write.replaces() && changes.size() == 0)) {
      long version = table.isDropped() ? 0 : table.version();
      return Optional.of(new Write.Done(version, changes.counts(), false));
    }
    TableJson.Writer json = new TableJson.Writer();
    Map<String, String> headers = Map.of();
    if (write.replaces()) {
      write.entries().forEach(json::add);
      headers = request.dropped.isPresent() ? TableMessage.DROPPING : repeating();
    } else {
      compare(table, write, json::add);
      file.requireNothingUndone();
    }
    long now = context.wallClock().millis();
    long version = ValueRule.nextVersion(table, rank > 0, write.knownVersion(), now);
    var marks = new MessageMarks(0, version, write.replaces() ? 0 : table.version());
    var flight =
        new Flight(
            batchOf(write.application(), json.end(), headers, marks),
            Optional.of(new Write.Done(version, changes.counts(), true)),
            request.result,
            now);
    flight.charge = Optional.of(charge);
    launch(write.topic(), flight);
    return Optional.empty();
  }

  private Difference compare(Table table, Write write, Difference.Handler handler)
      throws StoreException {
    return file.query(
        rows -> Difference.of(rows, table, write.entries().iterator(), write.replaces(), handler));
  }

  private boolean exists(Table table) throws StoreException {
    return !table.isDropped() && file.query(rows -> rows.table(table.id())).isPresent();
  }

  private boolean isOwn(TableId id) {
    return id.origin().equals(context.ownId());
  }

  private Write.Result dropHere(ValueFollower follower, TableId id) throws StoreException {
    Table table = follower.table(id);
    if (!exists(table)) {
      return new Write.NotOwner(false);
    }
    follower.drop(table);
    if (isOwn(id)) {
      status.onRepeatSettled(id.topic());
    }
    return new Write.Done(table.version(), new Write.Counts(0, 0, table.totals().keys(), 0), false);
  }

  private Map<String, String> repeating() {
    return TableMessage.repeating(repeatInterval.get());
  }

  private void startRepeats(ValueFollower follower, Optional<Duration> interval, long now)
      throws StoreException {
    long millis = context.wallClock().millis();
    if (due.isEmpty() && now - checkAt >= 0) {
      long quarter = interval.map(it -> it.toNanos() / 4).orElse(Long.MAX_VALUE);
      checkAt = now + Math.min(quarter, REPEAT_CHECK_INTERVAL.toNanos());
      file.query(rows -> rows.tablesOf(context.ownId())).stream()
          .filter(table -> isRepeatDue(table, interval, millis))
          .forEach(table -> due.add(table.id()));
      // Without a link, the repeats of all its days would gather in the outbox.
      if (!due.isEmpty() && !isLinked()) {
        due.clear();
      }
    }
    // One at a time, so that they leave room for writes. One that is stuck must not stop the
    // others.
    while (!due.isEmpty()
        && flights.values().stream().allMatch(it -> it.done.isPresent() || it.mayBeStored)) {
      Table table = follower.table(due.remove());
      if (mayStart(table.id().topic()) && isRepeatDue(table, interval, millis)) {
        ByteString snapshot = file.query(rows -> rows.snapshot(table));
        file.requireNothingUndone();
        MessageBatch batch =
            batchOf(APPLICATION, snapshot, repeating(), new MessageMarks(0, table.version(), 0));
        launch(
            table.id().topic(),
            new Flight(batch, Optional.empty(), new CompletableFuture<>(), millis));
      }
    }
  }

  private boolean isRepeatDue(Table table, Optional<Duration> interval, long millis) {
    return patterns.matches(table.id().topic())
        && isOwner(table)
        && ValueRule.isRepeatDue(table, interval, millis);
  }

  private boolean isOwner(Table table) {
    return ValueRule.roleOf(table, context.ownId(), context.signer().id()) == ValueRule.Role.OWNER;
  }

  private boolean isLinked() {
    Neighbourhood neighbours = context.neighbours().now();
    return neighbours.hasLink() || !neighbours.leaves().isEmpty();
  }

  private MessageBatch batchOf(
      String application, ByteString payload, Map<String, String> headers, MessageMarks marks) {
    String key = "values-%016x".formatted(context.random().nextLong());
    return new MessageBatch(application, key, List.of(new MessageContent(payload, headers, marks)));
  }

  private void launch(String topic, Flight flight) {
    flights.put(topic, flight);
    CompletableFuture<PublishResult> attempt =
        topics.publish(topic, flight.batch, false, new RequestChain());
    flight.attempt = Optional.of(attempt);
    var _ = attempt.whenComplete((_, _) -> wake.run());
  }

  private void settle(ValueFollower follower, String topic) throws StoreException {
    Flight flight = Objects.requireNonNull(flights.get(topic));
    long now = context.nanos().getAsLong();
    if (flight.attempt.isEmpty()) {
      if (now - flight.retryAt >= 0) {
        launch(topic, flight);
      }
    } else if (flight.attempt.get().isDone()) {
      PublishResult outcome = flight.attempt.get().resultNow();
      if (outcome instanceof PublishResult.Published published) {
        // With another time, its copy from the index would look like a confirmation.
        flight.time = published.signedAt().orElse(flight.time);
        // After an error, the flight remains, and this is repeated.
        commit(follower, topic, flight);
        flights.remove(topic);
        status.onRepeatSettled(topic);
        flight.done.ifPresent(flight.result::complete);
        return;
      }
      if (isCertain(outcome, flight.mayBeStored)) {
        flights.remove(topic);
      } else {
        // They would wait behind it for as long as the cause lasts.
        List.copyOf(requests).stream()
            .filter(request -> request.write.topic().equals(topic))
            .forEach(request -> request.result.complete(new Write.Unpublished(outcome)));
      }
      flight.attempt = Optional.empty();
      flight.mayBeStored = true;
      flight.retryAt = now + RETRY_INTERVAL.toNanos();
      if (flight.done.isEmpty()) {
        status.onRepeatFailed(topic, outcome);
      }
      flight.result.complete(new Write.Unpublished(outcome));
    }
  }

  /** Whether a failure shows that no attempt can reach the log. */
  private static boolean isCertain(PublishResult failure, boolean mayBeStored) {
    return failure instanceof PublishResult.Refused(var code, _)
        && (code == Report.Refusal.TOO_LARGE
            || !(mayBeStored
                || code == Report.Refusal.STORAGE_ERROR
                || code == Report.Refusal.SHUTTING_DOWN));
  }

  /** The index may hold the message back behind a hole, so this does not wait for it. */
  private void commit(ValueFollower follower, String topic, Flight flight) throws StoreException {
    PeerId key = context.signer().id();
    TableId id = new TableId(topic, context.ownId());
    MessageContent content = flight.batch.messages().getFirst();
    Table before = follower.table(id);
    boolean isApplied =
        before.signer().equals(key)
            && before.version() == content.marks().tableVersion()
            && before.isComplete()
            && before.confirmedAt() >= flight.time;
    if (!isApplied) {
      int generation = context.origins().apply(key).generation();
      Payload payload = Payload.of(content.payload());
      follower.apply(
          new TableMessage(
              id,
              key,
              generation,
              false,
              content.marks(),
              flight.time,
              content.headers(),
              payload));
    }
    Table after = follower.table(id);
    if (after.takesRoom()) {
      if (after.notes().application().isEmpty() && flight.charge.isPresent()) {
        follower.charge(after, flight.charge.get().application());
      }
      if (flight.done.isPresent() && content.marks().tableBase() == 0) {
        follower.claim(follower.table(id));
      }
    }
    follower.commit();
  }

  /** Responds to all callers. Messages in flight go on, so their outcome is unknown. */
  void fail(String cause) {
    List.copyOf(requests).forEach(request -> request.result.complete(busy(cause)));
    flights.values().forEach(flight -> flight.result.complete(busy(cause)));
  }

  /** Responds to all callers, including later ones. */
  void stop() {
    isStopped = true;
    fail(STOPPING);
  }

  private static Write.Result busy(String cause) {
    return new Write.Unpublished(new PublishResult.Busy(cause));
  }
}
