package dev.sorcha.peer.values;

import com.google.protobuf.ByteString;
import dev.sorcha.peer.base.worker.SteppedWorker;
import dev.sorcha.peer.base.worker.Worker;
import dev.sorcha.peer.core.boundary.Change;
import dev.sorcha.peer.core.boundary.Report;
import dev.sorcha.peer.core.boundary.Witness;
import dev.sorcha.peer.core.model.LeafRights;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.model.PriorityTopics;
import dev.sorcha.peer.core.model.StrandMark;
import dev.sorcha.peer.core.model.Transaction;
import dev.sorcha.peer.store.Delivery;
import dev.sorcha.peer.store.StoreConfig;
import dev.sorcha.peer.store.StoreException;
import dev.sorcha.peer.store.engine.TransactionStore;
import dev.sorcha.peer.store.sql.Database;
import dev.sorcha.peer.store.sql.Sql;
import dev.sorcha.peer.support.TestKeys;
import dev.sorcha.peer.topics.Topics;
import dev.sorcha.peer.topics.context.AdmittedOrigins;
import dev.sorcha.peer.topics.context.Neighbourhood;
import dev.sorcha.peer.topics.context.Neighbours;
import dev.sorcha.peer.topics.context.TopicContext;
import dev.sorcha.peer.topics.envelope.Envelope;
import dev.sorcha.peer.topics.envelope.EnvelopeHeader;
import dev.sorcha.peer.topics.envelope.EnvelopeSigner;
import dev.sorcha.peer.topics.envelope.InvalidEnvelopeException;
import dev.sorcha.peer.topics.envelope.KnownSignatures;
import dev.sorcha.peer.topics.envelope.MessageBatch;
import dev.sorcha.peer.topics.envelope.MessageContent;
import dev.sorcha.peer.topics.envelope.MessageMarks;
import dev.sorcha.peer.topics.envelope.Payload;
import dev.sorcha.peer.topics.envelope.TopicFilter;
import dev.sorcha.peer.topics.index.IndexEntry;
import dev.sorcha.peer.topics.order.Origin;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;

/** Real values, topics and a log in simulated time. The test plays the core and the other nodes. */
final class ValuesNode implements AutoCloseable, Neighbours {
  static final EnvelopeSigner SELF = signer("self");
  static final EnvelopeSigner OFFICE = signer("office");
  static final Duration REPEAT = Duration.ofHours(1);

  /** More turns than any test needs, so that a spinning worker fails it. */
  private static final int MAX_TURNS = 1_000;

  final Map<PeerId, Origin> members = new HashMap<>();

  /** The marks of this node's messages that the log has taken. */
  final List<MessageMarks> published = new ArrayList<>();

  final Path file;
  Values values;
  long wallMillis = System.currentTimeMillis();
  boolean isLinked = true;
  Set<PeerId> linkedLeaves = Set.of();
  Optional<Duration> repeat = Optional.of(REPEAT);

  /** The headers of this node's last message. */
  Map<String, String> lastHeaders = Map.of();

  /** How the core answers submissions, if it does not accept them. */
  Optional<Report.Refusal> refusal = Optional.empty();

  /** Empty as in an open network. */
  Optional<List<PeerId>> receivers = Optional.empty();

  final List<Witness> witnesses = new ArrayList<>();
  boolean failsReads;
  int openedEnvelopes;
  Runnable beforeRead = () -> {};

  private final TransactionStore store;
  private final Topics topics;
  private final Queue<List<Delivery>> commits = new ConcurrentLinkedQueue<>();
  private final SteppedWorker indexer = new SteppedWorker();
  private final SteppedWorker publisher = new SteppedWorker();
  private final Map<String, Long> numbers = new HashMap<>();
  private SteppedWorker worker = new SteppedWorker();
  private long nanos;

  ValuesNode(Path folder) throws StoreException {
    this(folder, 100_000);
  }

  ValuesNode(Path folder, int maxTransactionBytes) throws StoreException {
    file = folder.resolve(ValueFile.NAME);
    admit(SELF, SELF, 0);
    admit(OFFICE, OFFICE, 0);
    Path queueFile = folder.resolve(TransactionStore.QUEUE_FILE);
    store = TransactionStore.open(folder, queueFile, StoreConfig.DEFAULT, _ -> {}, commits::add);
    var context =
        new TopicContext(
            folder,
            store,
            SELF,
            "",
            Set.of(""),
            maxTransactionBytes,
            key -> members.getOrDefault(key, Origin.of(key, Optional.empty(), true)),
            this,
            () -> Instant.ofEpochMilli(wallMillis),
            () -> nanos,
            new SplittableRandom(1),
            Duration.ZERO,
            Duration.ofMinutes(10),
            new AdmittedOrigins(true, _ -> List.of()),
            PriorityTopics.NONE);
    topics = new Topics(context, (envelope, _, _, _) -> submit(envelope));
    topics.start(indexer, publisher);
    values = open("*");
    work();
  }

  static EnvelopeSigner signer(String name) {
    return new EnvelopeSigner(TestKeys.pair(name), new KnownSignatures());
  }

  void admit(EnvelopeSigner key, EnvelopeSigner firstKey, int generation) {
    members.put(key.id(), new Origin(firstKey.id(), "", Origin.Standing.MEMBER, true, generation));
  }

  private Values open(String patterns) {
    var opened = new Values(topics, this::read, TopicFilter.parse(patterns), () -> repeat);
    worker = new SteppedWorker();
    opened.start(worker);
    return opened;
  }

  void stop() {
    values.close();
    var _ = worker.step();
  }

  void restart(String patterns) {
    stop();
    values = open(patterns);
    work();
  }

  /** Changes the file between a stop and a start. */
  void restartAfter(Sql.Work change) throws StoreException, SQLException {
    stop();
    try (Connection on = Database.small(file, ValueRows.SCHEMA).openWriter()) {
      change.on(on);
    }
    restart("*");
  }

  /** Adds a table that takes so much room, without its rows. */
  void occupy(EnvelopeSigner origin, String topic, long bytes) throws StoreException, SQLException {
    var totals = new Table.Totals(0, bytes - Room.TABLE_OVERHEAD_BYTES, 0);
    var id = new TableId(topic, origin.id());
    var table = new Table(id, origin.id(), 0, 1, true, 1, 1, false, totals, Table.Notes.NONE);
    restartAfter(on -> new ValueRows(on).save(table));
  }

  Write.Result drop(EnvelopeSigner origin, String topic) {
    CompletableFuture<Write.Result> result = values.drop(new TableId(topic, origin.id()));
    work();
    return result.resultNow();
  }

  void admitLeaf(EnvelopeSigner key, String publishes) {
    admit(key, key, 0);
    var rights = new LeafRights(List.of("*"), List.of(publishes));
    members.compute(key.id(), (_, member) -> member.asLeaf(Optional.of(rights)));
  }

  private CompletableFuture<Report.OfSubmission> submit(Transaction envelope) {
    if (refusal.isPresent()) {
      return CompletableFuture.completedFuture(
          new Report.Refused(envelope.id(), refusal.get(), "refused by the test"));
    }
    published.add(contentOf(parse(envelope)).marks());
    lastHeaders = contentOf(parse(envelope)).headers();
    store.save(new Change.Accept(envelope, false));
    return CompletableFuture.completedFuture(new Report.Accepted(envelope.id(), 1, false));
  }

  private void read(IndexEntry entry, MessageSource.Handler handler) throws StoreException {
    if (failsReads) {
      throw new StoreException("the disk fails");
    }
    beforeRead.run();
    openedEnvelopes++;
    Envelope envelope = parse(store.find(entry.hash()).orElseThrow());
    MessageContent content = contentOf(envelope);
    if (content.marks().tableVersion() != 0) {
      handler.handle(
          new TableMessage(
              new TableId(envelope.header().topic(), entry.origin()),
              envelope.key(),
              topics.originOf(envelope.key()).generation(),
              false,
              content.marks(),
              envelope.header().time(),
              content.headers(),
              Payload.of(content.payload())));
    }
  }

  private static Envelope parse(Transaction envelope) {
    try {
      return Envelope.parse(envelope);
    } catch (InvalidEnvelopeException e) {
      throw new IllegalStateException(e);
    }
  }

  private static MessageContent contentOf(Envelope envelope) {
    return envelope.batches().getFirst().messages().getFirst();
  }

  /** Stores a message of another node. Its JSON has single quotes. */
  void receive(EnvelopeSigner from, String topic, long version, long base, String json) {
    receive(from, topic, version, base, json, Map.of());
  }

  void receive(
      EnvelopeSigner from,
      String topic,
      long version,
      long base,
      String json,
      Map<String, String> headers) {
    long number = numbers.merge(from.id().hex() + topic, 1L, Long::sum);
    long epoch = from.id().hashCode() & 0xffffffffL;
    var header =
        new EnvelopeHeader(topic, epoch, number, 0, 0, wallMillis, number == 1 ? 0 : wallMillis);
    var content =
        new MessageContent(
            ByteString.copyFromUtf8(json.replace('\'', '"')),
            headers,
            new MessageMarks(0, version, base));
    var batch = new MessageBatch("", "", List.of(content));
    store.save(new Change.Keep(Envelope.seal("", header, List.of(batch), from), OFFICE.id()));
    pass(Duration.ofSeconds(1));
  }

  /** Begins a write, and lets the node work until it waits. */
  CompletableFuture<Write.Result> write(Write write) {
    CompletableFuture<Write.Result> result = values.write(write);
    work();
    return result;
  }

  /** Returns a table's JSON with single quotes, and says if it is incomplete or unknown. */
  String shown(EnvelopeSigner origin, String topic) throws StoreException {
    return values
        .read(new TableId(topic, origin.id()))
        .map(it ->
            it.json().toStringUtf8().replace('"', '\'')
                + (it.table().isComplete() ? "" : " incomplete"))
        .orElse("unknown");
  }

  void pass(Duration time) {
    nanos += time.toNanos();
    wallMillis += time.toMillis();
    work();
  }

  private void work() {
    List<SteppedWorker> workers = List.of(indexer, publisher, worker);
    for (int turn = 0; turn < MAX_TURNS; turn++) {
      boolean isBusy = false;
      for (SteppedWorker each : workers) {
        isBusy |= each.step() == 0;
      }
      // The second flush follows the callbacks of the first.
      store.flush().join();
      store.flush().join();
      while (!commits.isEmpty()) {
        topics.onCommitted(commits.remove());
      }
      if (!isBusy && workers.stream().noneMatch(it -> it.isWanted() && it.step() != Worker.OVER)) {
        return;
      }
    }
    throw new AssertionError("a worker never rests");
  }

  @Override
  public Neighbourhood now() {
    return new Neighbourhood(true, isLinked, true, false, Set.of(), Set.of(), linkedLeaves);
  }

  @Override
  public Optional<List<PeerId>> receiversOf(String topic) {
    return receivers;
  }

  @Override
  public CompletableFuture<List<Witness>> witnesses(String topic, List<PeerId> members) {
    return CompletableFuture.completedFuture(
        witnesses.stream().filter(it -> members.contains(it.key())).toList());
  }

  @Override
  public boolean isIdle() {
    return false;
  }

  @Override
  public void reportIndexing(boolean canIndex) {}

  @Override
  public CompletableFuture<List<Checked>> inquire(List<StrandMark> marks, boolean alwaysReads) {
    return CompletableFuture.completedFuture(List.of());
  }

  @Override
  public void close() {
    stop();
    topics.close();
    for (int turn = 0; turn < MAX_TURNS && indexer.step() != Worker.OVER; turn++) {
      store.flush().join();
    }
    store.close();
  }
}
