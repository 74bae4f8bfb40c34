package dev.sorcha.peer.topics;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import dev.sorcha.peer.base.worker.SteppedWorker;
import dev.sorcha.peer.base.worker.Worker;
import dev.sorcha.peer.core.boundary.Change;
import dev.sorcha.peer.core.boundary.Witness;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.model.PriorityTopics;
import dev.sorcha.peer.core.model.StrandMark;
import dev.sorcha.peer.core.model.Transaction;
import dev.sorcha.peer.store.Delivery;
import dev.sorcha.peer.store.RetentionLimits;
import dev.sorcha.peer.store.StoreConfig;
import dev.sorcha.peer.store.StoreException;
import dev.sorcha.peer.store.engine.TransactionStore;
import dev.sorcha.peer.support.TestKeys;
import dev.sorcha.peer.topics.context.AdmittedOrigins;
import dev.sorcha.peer.topics.context.Neighbourhood;
import dev.sorcha.peer.topics.context.Neighbours;
import dev.sorcha.peer.topics.context.TopicContext;
import dev.sorcha.peer.topics.envelope.Envelope;
import dev.sorcha.peer.topics.envelope.EnvelopeHeader;
import dev.sorcha.peer.topics.envelope.EnvelopeSigner;
import dev.sorcha.peer.topics.envelope.KnownSignatures;
import dev.sorcha.peer.topics.envelope.MessageBatch;
import dev.sorcha.peer.topics.envelope.MessageContent;
import dev.sorcha.peer.topics.envelope.TopicFilter;
import dev.sorcha.peer.topics.index.IndexEntry;
import dev.sorcha.peer.topics.index.MessageSelection;
import dev.sorcha.peer.topics.index.TopicIndex;
import dev.sorcha.peer.topics.indexing.IndexLimits;
import dev.sorcha.peer.topics.leaves.LeafReaders;
import dev.sorcha.peer.topics.order.NumberRange;
import dev.sorcha.peer.topics.order.Origin;
import dev.sorcha.peer.topics.order.Placement;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * A real log and index in simulated time, whose neighbours the test plays. Envelopes have one
 * message each, and are written as "epoch:number".
 */
final class IndexedNode implements AutoCloseable, Neighbours {
  static final EnvelopeSigner SELF =
      new EnvelopeSigner(TestKeys.pair("self"), new KnownSignatures());
  static final EnvelopeSigner MILL =
      new EnvelopeSigner(TestKeys.pair("mill"), new KnownSignatures());
  static final EnvelopeSigner NEW_KEY =
      new EnvelopeSigner(TestKeys.pair("new key"), new KnownSignatures());
  static final PeerId HUB = new PeerId("c".repeat(64));
  static final MessageSelection ALL = new MessageSelection(TopicFilter.ALL, true);
  static final Duration MAX_WAIT = Duration.ofMinutes(3);

  static final Neighbourhood LINKED =
      new Neighbourhood(true, true, true, false, Set.of(HUB), Set.of(), Set.of());
  static final Neighbourhood OFFLINE =
      new Neighbourhood(true, false, false, false, Set.of(), Set.of(), Set.of());

  /** When the node first started. */
  final long born = System.currentTimeMillis() - Duration.ofHours(1).toMillis();

  final Map<PeerId, Origin> members = new HashMap<>();
  final TransactionStore store;
  final Path folder;
  Neighbourhood around = LINKED;
  long wallMillis = born;

  /** The hub's answer to every question. */
  long hubHasPassed;

  int askedMarks;
  Topics topics;

  private final IndexLimits limits;
  private final Queue<List<Delivery>> commits = new ConcurrentLinkedQueue<>();
  private SteppedWorker indexer = new SteppedWorker();
  private SteppedWorker publisher = new SteppedWorker();
  private long nanos;
  private long cursor;
  private int sealed;

  IndexedNode(Path folder, IndexLimits limits) throws StoreException {
    this.folder = folder;
    this.limits = limits;
    members.put(SELF.id(), new Origin(SELF.id(), "self", Origin.Standing.MEMBER, true));
    members.put(MILL.id(), new Origin(MILL.id(), "mill", Origin.Standing.MEMBER, true));
    Path queueFile = folder.resolve(TransactionStore.QUEUE_FILE);
    store = TransactionStore.open(folder, queueFile, StoreConfig.DEFAULT, _ -> {}, commits::add);
    topics = open();
    work();
  }

  private Topics open() {
    var context =
        new TopicContext(
            folder,
            store,
            SELF,
            "",
            Set.of(""),
            10 << 20,
            key -> members.getOrDefault(key, Origin.of(key, Optional.empty(), true)),
            this,
            () -> Instant.ofEpochMilli(wallMillis),
            () -> nanos,
            new SplittableRandom(1),
            MAX_WAIT,
            Duration.ofMinutes(10),
            new AdmittedOrigins(
                true,
                names ->
                    members.values().stream()
                        .filter(it -> names.contains(it.name()))
                        .map(Origin::id)
                        .toList()),
            PriorityTopics.NONE);
    Topics opened = new Topics(context, (_, _, _, _) -> new CompletableFuture<>(), limits);
    indexer = new SteppedWorker();
    publisher = new SteppedWorker();
    opened.start(indexer, publisher);
    return opened;
  }

  @Override
  public Neighbourhood now() {
    return around;
  }

  @Override
  public Optional<List<PeerId>> receiversOf(String topic) {
    return Optional.empty();
  }

  @Override
  public CompletableFuture<List<Witness>> witnesses(String topic, List<PeerId> members) {
    return CompletableFuture.completedFuture(List.of());
  }

  @Override
  public boolean isIdle() {
    return false;
  }

  @Override
  public void reportIndexing(boolean canIndex) {}

  @Override
  public CompletableFuture<List<Checked>> inquire(List<StrandMark> marks, boolean alwaysReads) {
    askedMarks += marks.size();
    return CompletableFuture.completedFuture(
        around.hasLink()
            ? CoreNeighbours.checked(
                marks, Collections.nCopies(marks.size(), hubHasPassed), alwaysReads)
            : List.of());
  }

  /** Epoch n is published at the times from 1,000 n after the node's first start. */
  EnvelopeHeader header(String topic, long epoch, long number, long follows, long followsNumber) {
    long time = born + 1_000 * epoch + number;
    long previous = number > 1 ? time - 1 : born + 1_000 * follows + followsNumber;
    return new EnvelopeHeader(topic, epoch, number, follows, followsNumber, time, previous);
  }

  /** Stores envelopes of the mill. Each epoch follows the second message of the one before. */
  void store(String topic, String envelopes) {
    for (String text : envelopes.split(" ", -1)) {
      String[] parts = text.split(":", -1);
      long epoch = Long.parseLong(parts[0]);
      store(MILL, header(topic, epoch, Long.parseLong(parts[1]), epoch - 1, epoch == 1 ? 0 : 2));
    }
  }

  void store(EnvelopeSigner signer, EnvelopeHeader header) {
    keep(seal(signer, header));
  }

  /** Stores one envelope of the mill with several messages. */
  void store(EnvelopeHeader header, int messages) {
    keep(seal(MILL, header, messages));
  }

  byte[] seal(EnvelopeSigner signer, EnvelopeHeader header) {
    return seal(signer, header, 1);
  }

  private byte[] seal(EnvelopeSigner signer, EnvelopeHeader header, int messages) {
    var content = new MessageContent(ByteString.copyFromUtf8("#" + sealed++), Map.of());
    return Envelope.seal(
            "",
            header,
            List.of(new MessageBatch("", "", Collections.nCopies(messages, content))),
            signer)
        .bytes();
  }

  private void keep(byte[] bytes) {
    store.save(new Change.Keep(Transaction.owning(bytes), HUB));
  }

  void arrive(String envelopes) {
    store("stock", envelopes);
    work();
  }

  void arrive(EnvelopeSigner signer, EnvelopeHeader header) {
    store(signer, header);
    work();
  }

  /** Lets the log keep this many transactions. */
  void retain(int count) {
    var limit = new RetentionLimits(Duration.ofDays(1), Long.MAX_VALUE, count);
    store.setRetention(limit, limit);
  }

  /** Prunes the log up to a sequence, and lets the index follow. */
  void pruneThrough(long sequence) {
    keep(("plain " + sealed++).getBytes(UTF_8));
    work();
    pruneLogThrough(sequence);
    pass(1);
  }

  /** Prunes the log without giving the indexer a turn. */
  void pruneLogThrough(long sequence) {
    retain((int) (store.lastSequence() - sequence));
    await()
        .pollInterval(Duration.ofMillis(5))
        .until(() -> store.flush().join() && store.pruningMarks().peers() >= sequence);
    retain(Integer.MAX_VALUE);
  }

  /** Runs the indexer until it has nothing to do. */
  void work() {
    for (boolean isBusy = true; awaitStore() || isBusy; ) {
      isBusy = indexer.step() == 0;
      // The log is pruned only after the publisher has seen it.
      isBusy |= publisher.step() == 0;
    }
  }

  /** Returns whether the store has woken the indexer. The second flush follows its callbacks. */
  private boolean awaitStore() {
    store.flush().join();
    store.flush().join();
    while (!commits.isEmpty()) {
      topics.onCommitted(commits.remove());
    }
    return indexer.isWanted();
  }

  void pass(long seconds) {
    for (long i = 1; i <= seconds; i++) {
      nanos += Duration.ofSeconds(1).toNanos();
      // Waiting for the store is slow, and the middle of a long pause does not need it.
      if (i <= 5 || i == seconds || indexer.step() == 0 || indexer.isWanted()) {
        work();
      }
    }
  }

  /** Lets a second pass, and the indexer work only until a condition holds. */
  void tickUntil(BooleanSupplier condition) {
    skip(Duration.ofSeconds(1));
    while (!condition.getAsBoolean()) {
      var _ = awaitStore();
      var _ = indexer.step();
    }
  }

  /** Lets time pass in which the indexer has no turn. */
  void skip(Duration time) {
    nanos += time.toNanos();
  }

  <T> T resultOf(CompletableFuture<T> request) {
    work();
    return request.resultNow();
  }

  TopicIndex index() {
    return topics.index().resultNow();
  }

  /** Describes what was delivered since the last call. */
  List<String> delivered() throws StoreException {
    List<String> texts = new ArrayList<>();
    while (cursor < index().last()) {
      TopicIndex.Page page = index().read(ALL, cursor);
      if (page.prunedThrough() > 0) {
        texts.add("pruned");
      }
      page.entries().forEach(entry -> texts.add(describe(entry)));
      cursor = page.scannedThrough();
    }
    return texts;
  }

  private static String describe(IndexEntry entry) {
    Placement placement = entry.placement();
    StringBuilder text = new StringBuilder(entry.epoch() + ":" + entry.firstNumber());
    if (placement.kind() != Placement.Kind.NEXT) {
      text.append(' ').append(placement.kind().word());
    }
    for (NumberRange range : placement.missing()) {
      text.append(" lacking %d:%d-%d".formatted(range.epoch(), range.first(), range.last()));
    }
    text.append(placement.beganEarlier() ? " began earlier" : "");
    return text + (MessageSelection.isOfStrangers(entry.listing()) ? " stranger" : "");
  }

  void stop() {
    topics.close();
    while (indexer.step() != Worker.OVER) {
      var _ = awaitStore();
    }
  }

  void start() {
    topics = open();
    work();
  }

  /** Starts, and lets the indexer work only until it has delivered a message. */
  void startUntilFirstEntry(Consumer<LeafReaders> wiring) throws StoreException {
    topics = open();
    wiring.accept(topics.leaves());
    long assigned = store.subscribers().assignedPositions();
    while (!topics.index().isDone() || index().last() <= assigned + 1) {
      var _ = awaitStore();
      var _ = indexer.step();
    }
  }

  void restart() {
    stop();
    start();
  }

  @Override
  public void close() {
    try {
      assertThat(topics.brokenInvariants()).isEmpty();
    } catch (StoreException unreadable) {
      // Some tests leave the index closed or damaged.
    } finally {
      stop();
      store.close();
    }
  }
}
