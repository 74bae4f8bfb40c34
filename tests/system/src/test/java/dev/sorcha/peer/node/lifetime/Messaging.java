package dev.sorcha.peer.node.lifetime;

import com.google.protobuf.ByteString;
import dev.sorcha.peer.base.config.TopicSettings;
import dev.sorcha.peer.core.boundary.Frame;
import dev.sorcha.peer.core.boundary.Report;
import dev.sorcha.peer.core.boundary.Witness;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.model.StrandMark;
import dev.sorcha.peer.core.model.Transaction;
import dev.sorcha.peer.core.model.TxId;
import dev.sorcha.peer.net.keys.KeyFiles;
import dev.sorcha.peer.store.disk.FileNames;
import dev.sorcha.peer.store.sql.Database;
import dev.sorcha.peer.support.TestKeys;
import dev.sorcha.peer.topics.Topics;
import dev.sorcha.peer.topics.context.AdmittedOrigins;
import dev.sorcha.peer.topics.context.Neighbourhood;
import dev.sorcha.peer.topics.context.Neighbours;
import dev.sorcha.peer.topics.context.TopicContext;
import dev.sorcha.peer.topics.envelope.Envelope;
import dev.sorcha.peer.topics.envelope.EnvelopeSigner;
import dev.sorcha.peer.topics.envelope.InvalidEnvelopeException;
import dev.sorcha.peer.topics.envelope.KnownSignatures;
import dev.sorcha.peer.topics.envelope.MessageBatch;
import dev.sorcha.peer.topics.envelope.MessageContent;
import dev.sorcha.peer.topics.order.HoleRule;
import dev.sorcha.peer.topics.order.Origin;
import dev.sorcha.peer.topics.publishing.PublishResult;
import dev.sorcha.peer.topics.publishing.RequestChain;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SequencedMap;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;

/**
 * The topics of a life: one publisher and two readers on each node, and the record of what was
 * published. Envelopes enter the {@link Ledger} like any transaction, so its promises apply too.
 */
final class Messaging {

  /** A break of one guarantee, made by changing what a node is told, stores or sends. */
  enum Bug {
    NONE,
    /** Some envelopes count as accepted although they were not submitted. */
    ACCEPTS_WITHOUT_STORING,
    /** A node takes every message for its own. */
    NAMES_THE_WRONG_ORIGIN,
    /** Each envelope begins an epoch that follows nothing, and claims to be the oldest so far. */
    FORGETS_THE_ORDER,

    /** A node takes every hole for settled, and reads no log. */
    GIVES_UP_WITHOUT_ASKING,
    /** Envelopes lack their request IDs, and a restart loses the saved ones. */
    FORGETS_REQUEST_IDS,

    /** The index discards every tenth envelope as pruned, although the log has it. */
    DISCARDS_AS_PRUNED,
    /** The index warns its readers of absences that the log knows nothing of. */
    INVENTS_GAPS,
    /** Messages expire although a subscriber has yet to read them. */
    SUBSCRIBERS_HOLD_NOTHING,
    /** A node deletes its intact index when it starts, and so repeats all stored messages. */
    REBUILDS_AT_EVERY_START,
    /** Readers do not get the last message of a full envelope. */
    DROPS_THE_END_OF_AN_ENVELOPE,
    FILTER_IGNORES_THE_ORIGIN,
    /** A pattern with a prefix selects no topic. */
    PATTERN_MATCHES_NOTHING,

    /** The pages for a leaf lack every tenth envelope. */
    HUB_LEAVES_ENVELOPES_OUT,
    /** A leaf gets new messages only when it polls. */
    HUB_WAKES_NO_LEAF,
    HUB_IGNORES_THE_RIGHTS,
    /** A leaf offers its hubs nothing that has left its outbox. */
    LEAF_OFFERS_NOTHING,
    /** A hub moves the cursors of its leaves to the end of its index. */
    HUB_TAKES_LEAVES_FOR_UP_TO_DATE
  }

  /** The messages of one node in one topic, between two returns to a backup. */
  record Series(Node origin, String topic, int rollbacks) {}

  /** A message that an application wants to publish. Its payload begins with its number. */
  static final class Sent {
    final int number;
    final Series series;
    final int padding;
    final long createdAtUptime;
    boolean isAccepted;

    /** The ID under which any reader first got it, and its envelopes. */
    Optional<TxId> id = Optional.empty();

    final Set<TxId> envelopes = new HashSet<>();

    Sent(int number, Series series, int padding, long createdAtUptime) {
      this.createdAtUptime = createdAtUptime;
      this.padding = padding;
      this.number = number;
      this.series = series;
    }

    @Override
    public String toString() {
      return "message " + number + " of " + series.origin() + " in " + series.topic();
    }
  }

  /** The request of a node's publisher, which it repeats until it is accepted. */
  private record Open(List<Sent> messages, NodeRun run, CompletableFuture<PublishResult> result) {}

  static final List<String> TOPICS = List.of("stock", "stock.north", "orders");

  /** The most messages in one request of a drawn life. */
  static final int MAX_BATCH = 3;

  /** Each read of a subscriber costs two commits. */
  private static final int TICKS_PER_READ = 10;

  final List<Sent> all = new ArrayList<>();
  final TopicSabotage sabotage;
  private final World world;
  private final Bug bug;
  private final Map<PeerId, Node> owners = new HashMap<>();
  private final Map<Node, EnvelopeSigner> signers = new HashMap<>();
  private final Map<Node, Open> open = new LinkedHashMap<>();
  private final SequencedMap<TxId, SignedEnvelope> envelopes = new LinkedHashMap<>();
  private final Map<Node, IndexRecord> indexes = new HashMap<>();
  private final Map<TxId, Tracked> forgeries = new LinkedHashMap<>();

  /** The snapshots and changes of {@link Tables} by their idempotency keys. */
  private final Map<String, Sent> tableMessages = new HashMap<>();

  private final List<TopicApplication> readers = new ArrayList<>();

  Messaging(World world, Bug bug) {
    this.world = world;
    this.bug = bug;
    this.sabotage = new TopicSabotage(world, bug);
  }

  IndexRecord indexOf(Node node) {
    return indexes.computeIfAbsent(node, _ -> new IndexRecord(world, node));
  }

  /** Must be called after each time slice of a node's indexer. */
  void afterIndexing(NodeRun run) {
    if (run.isAlive() && run.topics.isOpen()) {
      sabotage.afterIndexing(run);
      indexOf(run.node).observe(run);
    }
  }

  void onStored(Node node, TxId id) {
    SignedEnvelope stored = envelopes.get(id);
    if (stored != null) {
      indexOf(node).onStored(stored);
      world.leaves.onStored(node, stored);
      world.recoveryCheck.onStored(node, stored);
      world.transcript.reachedIf(
          stored.tracked.transaction.size() > Frame.MAX_PUSHED_BYTES
              && signed().stream()
                  .anyMatch(it -> stored.precedes(it) && node.history.hasStanding(it.tracked)),
          Situation.LARGE_MESSAGE_OVERTAKEN);
    }
  }

  /** Changes a stopped node as its operator might: with a new key, or by deleting the index. */
  void beforeStart(Node node) throws IOException {
    owners.put(node.id, node);
    if (node.member.isPresent()) {
      signers.put(
          node,
          new EnvelopeSigner(
              KeyFiles.readKeyPair(node.disk.folder.resolve("node.key")), new KnownSignatures()));
    } else if (!node.isLeaf && (!signers.containsKey(node) || isDrawn())) {
      EnvelopeSigner signer =
          new EnvelopeSigner(TestKeys.pair(node.name + owners.size()), new KnownSignatures());
      signers.put(node, signer);
      owners.put(signer.id(), node);
    }
    if (isDrawn() && !world.scenario.has(Mode.MILD)) {
      loseIndex(node);
    }
    indexOf(node).onStarting(Files.exists(node.disk.folder.resolve(FileNames.TOPICS)));
    sabotage.beforeStart(node);
  }

  /** A script has no nodes at the beginning, and leaves nothing to chance. */
  boolean isScripted() {
    return world.scenario.nodes() == 0;
  }

  private boolean isDrawn() {
    return !isScripted() && world.random.nextInt(5) == 0;
  }

  void loseIndex(Node node) {
    world.transcript.note("%s loses its topic index", node);
    try {
      Database.delete(node.disk.folder.resolve(FileNames.TOPICS));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  Topics topicsOf(NodeRun run) {
    EnvelopeSigner signer =
        signers.computeIfAbsent(
            run.node, it -> new EnvelopeSigner(TestKeys.pair(it.name), new KnownSignatures()));
    run.node.keys.add(signer.id());
    var context =
        new TopicContext(
            run.node.disk.mounted(),
            run.store,
            signer,
            "",
            Set.of(""),
            10 << 20,
            key -> originOf(run.node, bug == Bug.NAMES_THE_WRONG_ORIGIN ? signer.id() : key),
            neighboursOf(run),
            run::wallTime,
            run::nanos,
            new SplittableRandom(run.nanos() + run.node.name.hashCode()),
            TopicSettings.DEFAULT.maxWait(),
            TopicSettings.DEFAULT.retryWindow(),
            new AdmittedOrigins(false, _ -> List.of()),
            world.priorities.of(run.node));
    return new Topics(
        context,
        (envelope, _, isUrgent, hasPriority) ->
            submit(run, envelope, signer, isUrgent, hasPriority));
  }

  /** Without certificates, a node has no member list to show that its network is private. */
  private Neighbours neighboursOf(NodeRun run) {
    return new Neighbours() {
      @Override
      public Neighbourhood now() {
        Neighbourhood real = run.neighbours.now();
        return new Neighbourhood(
            world.scenario.isPrivate(),
            real.hasLink(),
            real.isUpToDate(),
            real.awaitsArchive(),
            real.answering(),
            real.unanswering(),
            real.leaves());
      }

      @Override
      public Optional<List<PeerId>> receiversOf(String topic) {
        return run.neighbours.receiversOf(topic);
      }

      @Override
      public CompletableFuture<List<Witness>> witnesses(String topic, List<PeerId> members) {
        return run.neighbours.witnesses(topic, members);
      }

      @Override
      public boolean isIdle() {
        return run.neighbours.isIdle();
      }

      @Override
      public void reportIndexing(boolean canIndex) {
        run.neighbours.reportIndexing(canIndex);
      }

      @Override
      public CompletableFuture<List<Checked>> inquire(List<StrandMark> marks, boolean alwaysReads) {
        return bug == Bug.GIVES_UP_WITHOUT_ASKING
            ? CompletableFuture.completedFuture(
                marks.stream().map(it -> new Checked(it, OptionalLong.of(it.needed()))).toList())
            : run.neighbours.inquire(marks, alwaysReads);
      }
    };
  }

  private Origin originOf(Node reader, PeerId key) {
    if (reader.member.isPresent()) {
      return Origin.of(
          key, reader.member.map(it -> it.node().member.roster()), !key.equals(reader.id));
    }
    Node node = Objects.requireNonNull(owners.get(key));
    return new Origin(node.id, node.name, Origin.Standing.MEMBER, true);
  }

  private CompletableFuture<Report.OfSubmission> submit(
      NodeRun run,
      Transaction intended,
      EnvelopeSigner signer,
      boolean isUrgent,
      boolean hasPriority) {
    Envelope parsed = parse(intended);
    Transaction envelope = sabotage.replace(parsed, signer).orElse(intended);
    if (bug == Bug.ACCEPTS_WITHOUT_STORING && all.size() % 4 == 0) {
      return CompletableFuture.completedFuture(new Report.Accepted(envelope.id(), 1, false));
    }
    Tracked tracked =
        envelopes.computeIfAbsent(
                envelope.id(), _ -> track(run.node, envelope, parsed, signer.id()))
            .tracked;
    world.ledger.submitted(run.node, tracked);
    return run.submitter
        .submitEnvelope(envelope, "", isUrgent, hasPriority)
        .whenComplete((answer, _) -> {
          if (answer != null) {
            world.ledger.answered(run.node, tracked, answer);
            world.backlogCheck.onAnswered(run, tracked, answer, isUrgent);
          }
        });
  }

  private static Envelope parse(Transaction envelope) {
    try {
      return Envelope.parse(envelope.bytes());
    } catch (InvalidEnvelopeException e) {
      throw new IllegalStateException(e);
    }
  }

  private SignedEnvelope track(Node origin, Transaction envelope, Envelope parsed, PeerId key) {
    List<MessageBatch> ofTables =
        parsed.header().topic().equals(Tables.TOPIC) ? parsed.batches() : List.of();
    for (MessageBatch batch : ofTables) {
      if (!tableMessages.containsKey(batch.requestId())) {
        all.add(
            new Sent(all.size(), new Series(origin, Tables.TOPIC, origin.history.rollbacks), 0, 0));
        tableMessages.put(batch.requestId(), all.getLast());
      }
    }
    Tracked tracked = world.ledger.track(envelope);
    tracked.topic = Optional.of(parsed.header().topic());
    List<Sent> messages =
        parsed.batches().stream()
            .flatMap(batch ->
                batch.messages().stream().map(it -> sentOf(batch.requestId(), it).orElseThrow()))
            .toList();
    messages.forEach(it -> it.envelopes.add(envelope.id()));
    var signed =
        new SignedEnvelope(
            tracked,
            parsed.header(),
            messages,
            world.simulation.nanos(),
            envelopes.reversed().values().stream());
    ofTables.forEach(batch -> world.tables.check.onSigned(signed, key, batch));
    return signed;
  }

  Optional<SignedEnvelope> envelopeOf(TxId id) {
    return Optional.ofNullable(envelopes.get(id));
  }

  Collection<SignedEnvelope> signed() {
    return envelopes.values();
  }

  /** The earlier envelopes of the same origin and topic, on all branches. */
  List<SignedEnvelope> before(SignedEnvelope envelope) {
    return signed().stream().filter(it -> it.precedes(envelope)).toList();
  }

  Optional<Sent> sentOf(String requestId, MessageContent content) {
    String payload = content.payload().toStringUtf8().stripTrailing();
    return payload.matches("#\\d{6}")
        ? Optional.of(all.get(Integer.parseInt(payload.substring(1))))
        : Optional.ofNullable(tableMessages.get(requestId));
  }

  /**
   * Connects a subscriber and a reader with a cursor. In a drawn life, one of them has a filter.
   */
  void connect(Node node) {
    ReaderFilter filter = isScripted() ? ReaderFilter.ALL : ReaderFilter.draw(world);
    boolean isSubscriberFiltered = !isScripted() && world.random.nextBoolean();
    readers.add(
        new TopicApplication(world, node, true, isSubscriberFiltered ? filter : ReaderFilter.ALL));
    readers.add(
        new TopicApplication(world, node, false, isSubscriberFiltered ? ReaderFilter.ALL : filter));
  }

  void disconnect(Node node) {
    readers.removeIf(it -> it.node == node);
  }

  /** Publishes the node's next message, or repeats the last one if its outcome is not known. */
  void publish(NodeRun run, String topic) {
    publish(run, topic, 0);
  }

  void publish(NodeRun run, String topic, int padding) {
    publish(run, topic, padding, 1);
  }

  private void publish(NodeRun run, String topic, int padding, int count) {
    Node node = run.node;
    Open last = open.get(node);
    if (last == null || noteOutcome(last) || !mayRepeat(last, run)) {
      var series = new Series(node, topic, node.history.rollbacks);
      for (int i = 0; i < count; i++) {
        all.add(new Sent(all.size(), series, i == 0 ? padding : 0, run.uptime()));
      }
      request(run, List.copyOf(all.subList(all.size() - count, all.size())));
    } else if (last.run() != run || last.result().isDone()) {
      request(run, last.messages());
    }
  }

  /** Repeats the node's last request, as an application does whose response was lost. */
  void repeat(NodeRun run) {
    Open last = open.get(run.node);
    if (last != null && mayRepeat(last, run)) {
      var _ = noteOutcome(last);
      request(run, last.messages());
    }
  }

  /** T4 ends at a rollback, and with the retry window, whose uptime adds up across restarts. */
  private boolean mayRepeat(Open request, NodeRun run) {
    Sent first = request.messages().getFirst();
    Duration uptime = Duration.ofNanos(run.uptime() - first.createdAtUptime);
    return first.series.rollbacks() == run.node.history.rollbacks
        && uptime.compareTo(TopicSettings.DEFAULT.retryWindow()) < 0;
  }

  private void request(NodeRun run, List<Sent> messages) {
    Sent first = messages.getFirst();
    var batch =
        new MessageBatch(
            "", "request " + first.number, messages.stream().map(Messaging::contentOf).toList());
    open.put(
        run.node,
        new Open(
            messages,
            run,
            run.topics.publish(
                first.series.topic(), batch, world.random.nextBoolean(), new RequestChain())));
  }

  private static MessageContent contentOf(Sent message) {
    String payload = "#%06d".formatted(message.number) + " ".repeat(message.padding);
    return new MessageContent(ByteString.copyFromUtf8(payload), Map.of());
  }

  private static boolean noteOutcome(Open request) {
    if (request.result().getNow(new PublishResult.Skipped()) instanceof PublishResult.Published) {
      request.messages().forEach(it -> it.isAccepted = true);
    }
    return request.messages().getFirst().isAccepted;
  }

  /** Submits an envelope again with another payload, which makes its signature wrong. */
  private void forge(NodeRun run) {
    byte[] bytes = world.pick(envelopes()).transaction.bytes().clone();
    String text = Folders.text(bytes);
    bytes[text.indexOf(text.contains(Tables.TOPIC) ? "values-" : "#0")] = '!';
    bytes[bytes.length - 1] ^= (byte) world.random.nextInt(256);
    Transaction forged = Transaction.owning(bytes);
    Tracked tracked = forgeries.computeIfAbsent(forged.id(), _ -> world.ledger.track(forged));
    world.ledger.submitted(run.node, tracked);
    var _ =
        run.submitter
            .submit(forged, "")
            .thenAccept(it -> world.ledger.answered(run.node, tracked, it));
  }

  /** One step of a drawn life. */
  void tick(boolean mayPublish) {
    world.leafChecks.checkBacklogs();
    for (NodeRun run : world.running()) {
      Open last = open.get(run.node);
      if (last != null && last.run() != run) {
        repeat(run);
      } else if (mayPublish && world.random.nextInt(6) == 0) {
        publish(
            run, world.pick(TOPICS), drawPadding(run.node), world.random.nextInt(1, MAX_BATCH + 1));
      } else if (mayPublish
          && world.random.nextInt(200) == 0
          && !envelopes.isEmpty()
          && !run.node.isLeaf) {
        forge(run);
      }
    }
    readers.stream()
        .filter(_ -> world.random.nextInt(TICKS_PER_READ) == 0)
        .forEach(TopicApplication::read);
  }

  /** Smaller messages overtake one above 64 KiB, and one above 1 MiB travels in chunks. */
  private int drawPadding(Node origin) {
    if (!world.scenario.has(Mode.LARGE_BODIES) || world.random.nextInt(25) > 0) {
      return 0;
    }
    return world.random.nextInt(8) == 0 && !origin.isLeaf
        ? Frame.MAX_WHOLE
        : Frame.MAX_PUSHED_BYTES;
  }

  List<TopicApplication> readersOf(Node node) {
    return readers.stream().filter(it -> it.node == node).toList();
  }

  void read() {
    world.leafChecks.checkBacklogs();
    readers.forEach(TopicApplication::read);
  }

  /** No application can have the bytes of an envelope that no node has stored. */
  boolean isKnownOnlyToItsPublisher(Tracked tracked) {
    return envelopes.containsKey(tracked.id())
        && tracked.acceptedAt < 0
        && world.nodes.stream().noneMatch(it -> it.history.latest.containsKey(tracked.id()));
  }

  /** The envelopes so far, in the order of their publication. */
  List<Tracked> envelopes() {
    return signed().stream().map(it -> it.tracked).toList();
  }

  /** Lets all waits for missing messages end, and checks that the readers have everything. */
  void audit() {
    open.values().forEach(Messaging::noteOutcome);
    readForAWhile();
    for (Sent message : all) {
      if (message.isAccepted && message.envelopes.isEmpty()) {
        world.transcript.violated(Promise.PUBLISHED_IS_DELIVERED, "%s was never stored", message);
      }
    }
    readers.forEach(it -> it.record.audit());
    world.running().forEach(run -> indexOf(run.node).checkInvariants(run));
  }

  private void readForAWhile() {
    world.simulation.run(Duration.ofSeconds(3));
    read();
    for (int i = 0; i < 8 && !readers.stream().allMatch(it -> it.record.isComplete()); i++) {
      world.simulation.run(HoleRule.TIMEOUT.dividedBy(3));
      read();
    }
    readers.stream().filter(it -> !it.record.isComplete()).forEach(TopicApplication::readToTheEnd);
  }
}
