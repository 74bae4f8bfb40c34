package dev.sorcha.peer.node.lifetime;

import com.google.protobuf.ByteString;
import dev.sorcha.peer.core.boundary.Frame;
import dev.sorcha.peer.core.boundary.Report;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.model.StreamMark;
import dev.sorcha.peer.core.model.Transaction;
import dev.sorcha.peer.core.model.TxId;
import dev.sorcha.peer.node.config.TopicSettings;
import dev.sorcha.peer.node.keys.KeyFiles;
import dev.sorcha.peer.node.store.disk.FileNames;
import dev.sorcha.peer.node.store.sql.Database;
import dev.sorcha.peer.node.store.sql.Sql;
import dev.sorcha.peer.node.topics.Topics;
import dev.sorcha.peer.node.topics.context.AdmittedOrigins;
import dev.sorcha.peer.node.topics.context.Neighbourhood;
import dev.sorcha.peer.node.topics.context.Neighbours;
import dev.sorcha.peer.node.topics.context.TopicContext;
import dev.sorcha.peer.node.topics.envelope.Envelope;
import dev.sorcha.peer.node.topics.envelope.EnvelopeHeader;
import dev.sorcha.peer.node.topics.envelope.EnvelopeSigner;
import dev.sorcha.peer.node.topics.envelope.InvalidEnvelopeException;
import dev.sorcha.peer.node.topics.envelope.MessageBatch;
import dev.sorcha.peer.node.topics.envelope.MessageContent;
import dev.sorcha.peer.node.topics.order.HoleRule;
import dev.sorcha.peer.node.topics.order.Origin;
import dev.sorcha.peer.node.topics.publishing.PublishResult;
import dev.sorcha.peer.node.topics.publishing.RequestChain;
import dev.sorcha.peer.support.TestKeys;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;

/**
 * The topics of a life: one publisher and two readers on each node, and the record of what was
 * published. Envelopes enter the {@link Ledger} like any transaction, so its promises apply too.
 */
final class Messaging {

  /** A break of one guarantee, made by changing what a node is told or submits. */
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
    FORGETS_REQUEST_IDS
  }

  /** The messages of one node in one topic, between two returns to a backup. */
  record Series(Node origin, String topic, int rollbacks) {}

  /** A message that an application wants to publish. Its payload begins with its number. */
  static final class Sent {
    final int number;
    final Series series;
    final int padding;
    boolean isAccepted;

    /** The ID under which any reader first got it, and its envelopes. */
    Optional<TxId> id = Optional.empty();

    final Set<TxId> envelopes = new HashSet<>();

    Sent(int number, Series series, int padding) {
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
  private record Open(Sent message, NodeRun run, CompletableFuture<PublishResult> result) {}

  /** Each read of a subscriber costs two commits. */
  private static final int TICKS_PER_READ = 10;

  final List<Sent> all = new ArrayList<>();
  final HoleCauses causes;
  private final World world;
  private final Bug bug;
  private final Map<PeerId, Node> owners = new HashMap<>();
  private final Map<Node, EnvelopeSigner> signers = new HashMap<>();
  private final Map<Node, Open> open = new LinkedHashMap<>();
  private final Map<TxId, Tracked> envelopes = new LinkedHashMap<>();
  private final Map<TxId, Tracked> forgeries = new LinkedHashMap<>();
  private final List<TopicApplication> readers = new ArrayList<>();

  Messaging(World world, Bug bug) {
    this.world = world;
    this.bug = bug;
    this.causes = new HoleCauses(world);
  }

  /** Changes a stopped node as its operator might: with a new key, or by deleting the index. */
  void beforeStart(Node node) throws IOException {
    owners.put(node.id, node);
    if (node.member.isPresent()) {
      signers.put(
          node, new EnvelopeSigner(KeyFiles.readKeyPair(node.disk.folder.resolve("node.key"))));
    } else if (!node.isLeaf && (!signers.containsKey(node) || isDrawn())) {
      EnvelopeSigner signer = new EnvelopeSigner(TestKeys.pair(node.name + owners.size()));
      signers.put(node, signer);
      owners.put(signer.id(), node);
    }
    if (isDrawn()) {
      loseIndex(node);
    }
    causes.onStarting(
        node,
        Files.exists(node.disk.folder.resolve(FileNames.TOPICS))
            && !node.history.isDatabaseDamaged);
    Path queueFile = node.disk.folder.resolve(FileNames.QUEUE);
    if (bug == Bug.FORGETS_REQUEST_IDS && Files.exists(queueFile)) {
      try (Connection on = Database.connect(queueFile, false)) {
        Sql.execute(on, "DELETE FROM publication_keys");
      } catch (SQLException e) {
        throw new IOException(e);
      }
    }
  }

  /** A script has no nodes at the beginning, and leaves nothing to chance. */
  private boolean isDrawn() {
    return world.scenario.nodes() > 0 && world.random.nextInt(5) == 0;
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
        signers.computeIfAbsent(run.node, it -> new EnvelopeSigner(TestKeys.pair(it.name)));
    var context =
        new TopicContext(
            run.node.disk.folder,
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
            AdmittedOrigins.UNKNOWN);
    return new Topics(context, (envelope, _, isUrgent) -> submit(run, envelope, signer, isUrgent));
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
            real.unanswering());
      }

      @Override
      public CompletableFuture<Optional<List<Long>>> inquire(
          List<StreamMark> marks, boolean alwaysReads) {
        return bug == Bug.GIVES_UP_WITHOUT_ASKING
            ? CompletableFuture.completedFuture(
                Optional.of(marks.stream().map(StreamMark::needed).toList()))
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
      NodeRun run, Transaction intended, EnvelopeSigner signer, boolean isUrgent) {
    Envelope parsed = parse(intended);
    Transaction envelope = bug == Bug.NONE ? intended : changed(parsed, signer);
    if (bug == Bug.ACCEPTS_WITHOUT_STORING && all.size() % 4 == 0) {
      return CompletableFuture.completedFuture(new Report.Accepted(envelope.id(), 1, false));
    }
    Tracked tracked = envelopes.computeIfAbsent(envelope.id(), _ -> world.ledger.track(envelope));
    tracked.topic = Optional.of(parsed.header().topic());
    for (MessageBatch batch : parsed.batches()) {
      Sent message = sentOf(batch.messages().getFirst()).orElseThrow();
      message.envelopes.add(envelope.id());
      causes.onSigned(tracked, parsed.header(), message.series);
    }
    world.ledger.submitted(run.node, tracked);
    return run.submitter
        .submitEnvelope(envelope, "", isUrgent)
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

  private Transaction changed(Envelope envelope, EnvelopeSigner signer) {
    EnvelopeHeader header = envelope.header();
    List<MessageBatch> batches = envelope.batches();
    if (bug == Bug.FORGETS_THE_ORDER) {
      int time = Integer.MAX_VALUE - all.size();
      header = new EnvelopeHeader(header.topic(), all.size(), 1, 0, 0, time, 0);
    } else if (bug == Bug.FORGETS_REQUEST_IDS) {
      batches = batches.stream().map(it -> new MessageBatch("", "", it.messages())).toList();
    }
    return Transaction.owning(Envelope.seal("", header, batches, signer).bytes());
  }

  Optional<Sent> sentOf(MessageContent content) {
    String payload = content.payload().toStringUtf8().stripTrailing();
    return payload.matches("#\\d{6}")
        ? Optional.of(all.get(Integer.parseInt(payload.substring(1))))
        : Optional.empty();
  }

  void connect(Node node) {
    readers.add(new TopicApplication(world, node, true));
    readers.add(new TopicApplication(world, node, false));
  }

  void disconnect(Node node) {
    readers.removeIf(it -> it.node == node);
  }

  /** Publishes the node's next message, or repeats the last one if its outcome is not known. */
  void publish(NodeRun run, String topic) {
    publish(run, topic, 0);
  }

  void publish(NodeRun run, String topic, int padding) {
    Node node = run.node;
    Open last = open.get(node);
    if (last == null || noteOutcome(last) || !mayRepeat(last, run)) {
      all.add(new Sent(all.size(), new Series(node, topic, node.history.rollbacks), padding));
      request(run, all.getLast());
    } else if (last.run() != run || last.result().isDone()) {
      request(run, last.message());
    }
  }

  /** Repeats the node's last request, as an application does whose response was lost. */
  void repeat(NodeRun run) {
    Open last = open.get(run.node);
    if (last != null && mayRepeat(last, run)) {
      var _ = noteOutcome(last);
      request(run, last.message());
    }
  }

  /** T4 ends at a rollback. */
  private static boolean mayRepeat(Open request, NodeRun run) {
    return request.message().series.rollbacks() == run.node.history.rollbacks;
  }

  private void request(NodeRun run, Sent message) {
    var content =
        new MessageContent(
            ByteString.copyFromUtf8(
                "#%06d".formatted(message.number) + " ".repeat(message.padding)),
            Map.of());
    var batch = new MessageBatch("", "request " + message.number, List.of(content));
    open.put(
        run.node,
        new Open(
            message,
            run,
            run.topics.publish(
                message.series.topic(), batch, world.random.nextBoolean(), new RequestChain())));
  }

  private static boolean noteOutcome(Open request) {
    request.message().isAccepted |=
        request.result().getNow(new PublishResult.Skipped()) instanceof PublishResult.Published;
    return request.message().isAccepted;
  }

  /** Submits an envelope again with another payload, which makes its signature wrong. */
  private void forge(NodeRun run) {
    byte[] bytes = world.pick(List.copyOf(envelopes.values())).transaction.bytes().clone();
    bytes[Folders.text(bytes).indexOf("#0")] = '!';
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
  void tick() {
    for (NodeRun run : world.running()) {
      Open last = open.get(run.node);
      if (last != null && last.run() != run) {
        repeat(run);
      } else if (world.random.nextInt(6) == 0) {
        publish(run, world.random.nextBoolean() ? "stock" : "orders", drawPadding(run.node));
      } else if (world.random.nextInt(200) == 0 && !envelopes.isEmpty() && !run.node.isLeaf) {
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
    return List.copyOf(envelopes.values());
  }

  /** Lets all waits for missing messages end, and checks that the readers have everything. */
  void audit() {
    open.values().forEach(Messaging::noteOutcome);
    readForAWhile();
    // The notice of a gap travels with the next message.
    world.running().stream().limit(1).forEach(run -> publish(run, "orders"));
    readForAWhile();
    for (Sent message : all) {
      if (message.isAccepted && message.envelopes.isEmpty()) {
        world.transcript.violated(Promise.PUBLISHED_IS_DELIVERED, "%s was never stored", message);
      }
    }
    readers.forEach(TopicApplication::checkComplete);
  }

  private void readForAWhile() {
    world.simulation.run(Duration.ofSeconds(3));
    read();
    for (int i = 0; i < 8 && !readers.stream().allMatch(TopicApplication::hasAllRetained); i++) {
      world.simulation.run(HoleRule.TIMEOUT.dividedBy(3));
      read();
    }
  }
}
