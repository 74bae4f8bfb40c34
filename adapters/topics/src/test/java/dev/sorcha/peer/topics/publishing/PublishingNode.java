package dev.sorcha.peer.topics.publishing;

import com.google.protobuf.ByteString;
import dev.sorcha.peer.base.config.TopicSettings;
import dev.sorcha.peer.base.loop.Mailbox;
import dev.sorcha.peer.base.worker.Turns;
import dev.sorcha.peer.core.boundary.Change;
import dev.sorcha.peer.core.boundary.Report;
import dev.sorcha.peer.core.model.PriorityTopics;
import dev.sorcha.peer.core.model.Transaction;
import dev.sorcha.peer.core.model.TxId;
import dev.sorcha.peer.store.Delivery;
import dev.sorcha.peer.store.RetentionLimits;
import dev.sorcha.peer.store.StoreConfig;
import dev.sorcha.peer.store.StoreException;
import dev.sorcha.peer.store.engine.TransactionStore;
import dev.sorcha.peer.support.TestKeys;
import dev.sorcha.peer.topics.CoreNeighbours;
import dev.sorcha.peer.topics.context.AdmittedOrigins;
import dev.sorcha.peer.topics.context.MessageCounter;
import dev.sorcha.peer.topics.context.TopicContext;
import dev.sorcha.peer.topics.envelope.Envelope;
import dev.sorcha.peer.topics.envelope.EnvelopeHeader;
import dev.sorcha.peer.topics.envelope.EnvelopeSigner;
import dev.sorcha.peer.topics.envelope.InvalidEnvelopeException;
import dev.sorcha.peer.topics.envelope.KnownSignatures;
import dev.sorcha.peer.topics.envelope.MessageBatch;
import dev.sorcha.peer.topics.envelope.MessageContent;
import dev.sorcha.peer.topics.order.Origin;
import dev.sorcha.peer.topics.order.OriginStrand.Head;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;

/** A publisher above a real store, without a core. The test runs its turns and sets its clocks. */
final class PublishingNode implements AutoCloseable {
  static final Duration WINDOW = Duration.ofHours(1);

  final TransactionStore store;
  final List<Transaction> envelopes = new ArrayList<>();

  /** What the topic index says about every topic. */
  Head indexed = Head.NONE;

  Instant wallTime = Instant.parse("2030-01-01T00:00:00Z");

  private final Publisher publisher;
  private final Map<TxId, CompletableFuture<Report.OfSubmission>> open = new LinkedHashMap<>();
  private final BlockingQueue<Delivery> committed = new LinkedBlockingQueue<>();
  private long nanos;

  PublishingNode(Path folder, String key, long seed) throws StoreException {
    this(folder, key, seed, WINDOW);
  }

  PublishingNode(Path folder, String key, long seed, Duration window) throws StoreException {
    store =
        TransactionStore.open(
            folder,
            folder.resolve(TransactionStore.QUEUE_FILE),
            StoreConfig.DEFAULT,
            _ -> {},
            committed::addAll);
    var signer = new EnvelopeSigner(TestKeys.pair(key), new KnownSignatures());
    var context =
        new TopicContext(
            folder,
            store,
            signer,
            "",
            Set.of(""),
            10 << 20,
            it -> Origin.of(it, Optional.empty(), false),
            new CoreNeighbours(signer.id(), new Mailbox(), Optional::empty, _ -> {}),
            () -> wallTime,
            () -> nanos,
            new SplittableRandom(seed),
            TopicSettings.DEFAULT.maxWait(),
            window,
            new AdmittedOrigins(false, _ -> List.of()),
            PriorityTopics.NONE);
    publisher =
        new Publisher(
            context,
            (envelope, _, _, _) -> submit(envelope),
            CompletableFuture.allOf(),
            _ -> indexed,
            new Turns(),
            new MessageCounter());
    pass(Duration.ZERO);
  }

  private CompletableFuture<Report.OfSubmission> submit(Transaction envelope) {
    envelopes.add(envelope);
    store.save(new Change.Accept(envelope, false));
    return open.computeIfAbsent(envelope.id(), _ -> new CompletableFuture<>());
  }

  void pass(Duration time) {
    nanos += time.toNanos();
    long pause;
    do {
      pause = publisher.turn();
    } while (pause == 0);
  }

  CompletableFuture<PublishResult> request(String topic, String key, String text) {
    var message = new MessageContent(ByteString.copyFromUtf8(text), Map.of());
    return publisher.publish(
        topic, new MessageBatch("till", key, List.of(message)), false, new RequestChain());
  }

  /**
   * Stores the next envelopes, without telling the publisher yet. Returns whether there were any.
   */
  boolean storeEnvelopes() throws InterruptedException {
    pass(Duration.ZERO);
    boolean hasAny = !open.isEmpty();
    while (!open.isEmpty()) {
      Delivery row = committed.take();
      store.save(new Change.Release(row.id()));
      Optional.ofNullable(open.remove(row.id()))
          .ifPresent(it -> it.complete(new Report.Accepted(row.id(), row.sequence(), false)));
    }
    return hasAny;
  }

  /** Publishes a message, after all earlier requests. */
  PublishResult publish(String topic, String key, String text) throws InterruptedException {
    CompletableFuture<PublishResult> result = request(topic, key, text);
    while (storeEnvelopes()) {
      pass(Duration.ZERO);
    }
    return result.resultNow();
  }

  /** Lets the store prune all that it may, because of its size. */
  void prune() {
    var nothing = new RetentionLimits(Duration.ofDays(1), 1, 1_000_000);
    store.setRetention(nothing, nothing);
    // One turn of the store may be under way, the next one prunes, and the third saves that.
    for (int i = 0; i < 3; i++) {
      var _ = store.flush().join();
    }
  }

  EnvelopeHeader lastHeader() throws InvalidEnvelopeException {
    return Envelope.parse(envelopes.getLast().bytes()).header();
  }

  @Override
  public void close() {
    store.close();
  }
}
