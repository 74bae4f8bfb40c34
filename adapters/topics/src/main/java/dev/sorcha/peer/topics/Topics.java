package dev.sorcha.peer.topics;

import dev.sorcha.peer.base.facts.MessageCounts;
import dev.sorcha.peer.base.facts.Resource;
import dev.sorcha.peer.base.facts.Subscriber;
import dev.sorcha.peer.base.worker.Turns;
import dev.sorcha.peer.base.worker.WorkerRunner;
import dev.sorcha.peer.core.boundary.Effect;
import dev.sorcha.peer.core.boundary.Frame;
import dev.sorcha.peer.core.boundary.Input;
import dev.sorcha.peer.core.boundary.Witness;
import dev.sorcha.peer.core.health.TopicFacts;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.model.StrandMark;
import dev.sorcha.peer.core.model.TopicPatterns;
import dev.sorcha.peer.core.model.Transaction;
import dev.sorcha.peer.core.model.TxId;
import dev.sorcha.peer.store.Delivery;
import dev.sorcha.peer.store.ReplayLimit;
import dev.sorcha.peer.store.StoreException;
import dev.sorcha.peer.store.delivery.Bookmark;
import dev.sorcha.peer.topics.context.AdmittedOrigins;
import dev.sorcha.peer.topics.context.MessageCounter;
import dev.sorcha.peer.topics.context.TopicContext;
import dev.sorcha.peer.topics.envelope.Envelope;
import dev.sorcha.peer.topics.envelope.MessageBatch;
import dev.sorcha.peer.topics.index.EnvelopeCount;
import dev.sorcha.peer.topics.index.IndexEntry;
import dev.sorcha.peer.topics.index.IndexFile;
import dev.sorcha.peer.topics.index.MessageSelection;
import dev.sorcha.peer.topics.index.TopicBacklog;
import dev.sorcha.peer.topics.index.TopicIndex;
import dev.sorcha.peer.topics.indexing.EnvelopeCheck;
import dev.sorcha.peer.topics.indexing.EnvelopeScanner;
import dev.sorcha.peer.topics.indexing.IndexLimits;
import dev.sorcha.peer.topics.indexing.IndexRun;
import dev.sorcha.peer.topics.indexing.Indexer;
import dev.sorcha.peer.topics.indexing.PositionLease;
import dev.sorcha.peer.topics.indexing.TopicStatus;
import dev.sorcha.peer.topics.leaves.LeafReaders;
import dev.sorcha.peer.topics.order.Origin;
import dev.sorcha.peer.topics.order.StrandKey;
import dev.sorcha.peer.topics.ordering.WaitingStrand;
import dev.sorcha.peer.topics.publishing.EnvelopeOutbox;
import dev.sorcha.peer.topics.publishing.PublishResult;
import dev.sorcha.peer.topics.publishing.Publisher;
import dev.sorcha.peer.topics.publishing.RequestChain;
import dev.sorcha.peer.topics.retry.RetryWindow;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Consumer;

/** The topics of one node. Any thread may use it. */
public final class Topics implements AutoCloseable {

  private static final Duration STOP_TIMEOUT = Duration.ofSeconds(3);

  private final TopicContext context;
  private final TopicIndex index;
  private final EnvelopeScanner scanner;
  private final EnvelopeCheck check;
  private final Indexer indexer;
  private final Publisher publisher;
  private final int maxStrands;
  private final MessageCounter counter = new MessageCounter();
  private final LeafReaders leaves = new LeafReaders();
  private final Turns indexing = new Turns();
  private final Turns publishing = new Turns();
  private volatile Consumer<List<String>> onPriorityIndexed = _ -> {};

  /** The store's commits must reach {@link #onCommitted} before {@link #start} is called. */
  public Topics(TopicContext context, EnvelopeOutbox outbox) {
    this(context, outbox, IndexLimits.DEFAULT);
  }

  Topics(TopicContext context, EnvelopeOutbox outbox, IndexLimits limits) {
    IndexFile file = new IndexFile(context.dataDir());
    this.context = context;
    this.maxStrands = limits.maxStrands();
    this.index = new TopicIndex(file, context.store(), context::resolve, indexing::wake);
    this.scanner = new EnvelopeScanner(context.store());
    this.check = new EnvelopeCheck(context);
    var lease = new PositionLease(context.store().subscribers(), indexing::wake);
    var shared =
        new IndexRun.Shared(
            context,
            file,
            index,
            scanner,
            check,
            lease,
            counter,
            leaves,
            topics -> onPriorityIndexed.accept(topics),
            indexing::wake);
    this.indexer = new Indexer(shared, limits);
    this.publisher =
        new Publisher(context, outbox, indexer.caughtUp(), indexer::ownHead, publishing, counter);
  }

  /** Starts the two workers. The indexer waits for the disk, so they should not share a thread. */
  public void start(WorkerRunner forIndexer, WorkerRunner forPublisher) {
    context.store().holdForTopics(0);
    forIndexer.begin(indexing, indexer);
    forPublisher.begin(publishing, publisher);
  }

  /** Takes the store's new deliveries, on its thread. */
  public void onCommitted(List<Delivery> rows) {
    if (scanner.onCommitted(rows)) {
      indexing.wake();
    }
  }

  /**
   * Publishes messages, all or none, after those of earlier calls. Does not block. The future may
   * complete on a thread of the node.
   *
   * @param isUrgent whether the caller will wait for the copies of peers
   * @throws IllegalArgumentException if the topic's name is invalid
   */
  public CompletableFuture<PublishResult> publish(
      String topic, MessageBatch batch, boolean isUrgent, RequestChain chain) {
    return publisher.publish(TopicPatterns.requireTopic(topic), batch, isUrgent, chain);
  }

  /**
   * Like {@link #publish}, for several requests in order. None is published after one that fails.
   *
   * @return their results, which may end early with a refusal
   */
  public List<CompletableFuture<PublishResult>> publishAll(
      String topic, List<MessageBatch> batches, boolean isUrgent) {
    return publisher.publishAll(TopicPatterns.requireTopic(topic), batches, isUrgent);
  }

  /**
   * Tells a neighbour, for each mark, a number up to which this node has delivered or given up that
   * epoch. Does not block.
   */
  public CompletableFuture<List<Long>> passed(List<StrandMark> marks) {
    return indexer.request(run -> {
      PeerId own = context.ownId();
      boolean knowsOwn =
          marks.stream().anyMatch(mark -> mark.origin().equals(own))
              && context.neighbours().now().isUpToDate();
      List<Long> answers = new ArrayList<>();
      for (StrandMark mark : marks) {
        answers.add(run.order.passed(mark, knowsOwn && mark.origin().equals(own)));
      }
      return answers;
    });
  }

  /**
   * The same for a leaf, whose log nobody reads: it answers only for its own strands, and only up
   * to their first envelope that may still be in its outbox.
   *
   * @param firstPending the sequence of the oldest entry of the outbox
   */
  CompletableFuture<List<Long>> sent(List<StrandMark> marks, long firstPending) {
    return indexer.request(run -> {
      List<Long> answers = new ArrayList<>();
      for (StrandMark mark : marks) {
        if (mark.origin().equals(context.ownId()) && run.hasCaughtUp() && scanner.isAtEnd()) {
          long limit =
              run.leafRows
                  .firstFrom(firstPending, mark.origin(), mark.topic())
                  .map(first -> first.epoch() == mark.epoch() ? first.firstNumber() : 0)
                  .orElse(Long.MAX_VALUE);
          answers.add(Math.min(limit, run.order.passed(mark, true)));
        } else {
          answers.add(0L);
        }
      }
      return answers;
    });
  }

  /** The leaves that read from this node. */
  public LeafReaders leaves() {
    return leaves;
  }

  /** Lists, looks up or compares envelopes for a leaf. Does not block, and never fails. */
  public CompletableFuture<Input> answer(Effect.OfLeafIndex request) {
    return indexer
        .request(run -> run.servesLeaves() ? run.leaves.answer(request) : request.refusal())
        .exceptionally(_ -> request.refusal());
  }

  /** Sets who is told, on the indexer's thread, of the priority topics that have new envelopes. */
  public void watchPriority(Consumer<List<String>> listener) {
    onPriorityIndexed = listener;
  }

  /**
   * Lists envelopes of priority topics. Does not block, and never fails.
   *
   * @param logCursor how far the peer has read this node's log, if that is known
   */
  public CompletableFuture<Input.HintsListed> listHints(
      Effect.ListHints request, OptionalLong logCursor) {
    return indexer
        .request(run ->
            run.servesLeaves()
                ? new Input.HintsListed(request, run.hints.list(request, logCursor))
                : request.refusal())
        .exceptionally(_ -> request.refusal());
  }

  /** Answers even before the index has caught up, because that may be waiting for the repair. */
  public CompletableFuture<Input.OriginsFound> findOrigins(Effect.FindOrigins request) {
    return indexer
        .request(run -> run.leaves.originsOf(request.ids()))
        .exceptionally(_ -> request.refusal());
  }

  /** Answers once the index has all that the log has now. Does not block, and never fails. */
  public CompletableFuture<Input.EndsFound> findEnds(Effect.FindEnds request) {
    long stored = context.store().lastSequence();
    PeerId member = request.member();
    return indexer
        .request(run ->
            run.hasCaughtUp() && (scanner.cursor() >= stored || scanner.hasNothingUnread(stored))
                ? new Input.EndsFound(
                    request, run.order.endsOf(originOf(member).id(), request.topic()))
                : request.refusal())
        .exceptionally(_ -> request.refusal());
  }

  /**
   * Compares this node's own strand in a topic with those of some members. One call may be open at
   * a time. It does not block, and never fails.
   *
   * @param obsoleteBefore messages that were signed before this time do not matter
   * @return for each member that could be compared, whether this node has all that it has
   */
  public CompletableFuture<Map<PeerId, Boolean>> compareOwn(
      String topic, List<PeerId> members, long obsoleteBefore) {
    StrandKey own = new StrandKey(context.ownId(), topic, true);
    return context
        .neighbours()
        .witnesses(topic, members)
        .thenCompose(witnesses ->
            indexer.request(run -> {
              Map<PeerId, Boolean> results = new LinkedHashMap<>();
              for (Witness witness : witnesses) {
                results.merge(
                    originOf(witness.key()).id(),
                    run.order.hasReached(own, witness.ends(), obsoleteBefore),
                    Boolean::logicalAnd);
              }
              return results;
            }))
        .exceptionally(_ -> Map.of());
  }

  /**
   * Completes the bodies that were read for a leaf with the index's copies. If the index fails, the
   * result is that of a failed read, because the leaf would take an absent body for a loss.
   */
  public CompletableFuture<Input.LogBodiesLoaded> withCopies(Input.LogBodiesLoaded loaded) {
    if (loaded.bodies().size() == loaded.ids().size()
        || leaves().rightsOf(loaded.request().reader()).isEmpty()) {
      return CompletableFuture.completedFuture(loaded);
    }
    return indexer
        .request(run -> run.leaves.withCopies(loaded))
        .exceptionally(_ -> loaded.request().refusal());
  }

  /** A whole file was imported, and all its transactions are stored. */
  public void onImported() {
    var _ =
        indexer.request(run -> {
          run.judge.onImported();
          return true;
        });
  }

  /** Lists the selected strands that wait for messages, the longest without progress first. */
  public CompletableFuture<List<WaitingStrand>> waiting(MessageSelection selection, int max) {
    return indexer.request(run -> run.judge.longest(selection, max));
  }

  /**
   * Stops waiting for what the selected strands lack by now. Returns the messages that it frees.
   */
  public CompletableFuture<Long> release(MessageSelection selection, Optional<PeerId> origin) {
    return release(selection, origin, Long.MAX_VALUE);
  }

  /**
   * The same for the envelopes up to a sequence. It still counts all that wait in those strands.
   */
  public CompletableFuture<Long> release(
      MessageSelection selection, Optional<PeerId> origin, long through) {
    return indexer.request(run -> run.judge.release(selection, origin, through));
  }

  /** See {@link TopicIndex#copyOf}. */
  public Optional<Transaction> copyOf(IndexEntry entry) throws StoreException {
    return index.copyOf(entry);
  }

  /** See {@link TopicIndex#partOfCopy}. */
  public Optional<byte[]> partOfCopy(IndexEntry entry, int offset, int length)
      throws StoreException {
    return index.partOfCopy(entry, offset, length);
  }

  /** Completes with the index, shortly after the start. */
  public CompletableFuture<TopicIndex> index() {
    return indexer.opened().thenApply(_ -> index);
  }

  /** Completes when the index has all that the log had at the start. */
  public CompletableFuture<Void> caughtUp() {
    return indexer.caughtUp();
  }

  /** Sets who is told, on the indexer's thread, that the index is open or has grown. */
  public void watchIndex(Runnable listener) {
    index.watch(listener);
    var _ = indexer.opened().thenRun(listener);
  }

  public TopicContext context() {
    return context;
  }

  /** The limit for one request of this node, with its headers. */
  public int maxMessageBytes() {
    int envelope = context.maxTransactionBytes();
    return (context.ownRights().isPresent() ? Math.min(envelope, Frame.MAX_WHOLE) : envelope)
        - Envelope.MAX_OVERHEAD_BYTES;
  }

  public boolean isOpen() {
    return indexer.opened().isDone();
  }

  /** The newest position; 0 before the index is open. */
  public long lastPosition() {
    return index.last();
  }

  /** Counts the messages that a subscriber of topics has not acknowledged. */
  public TopicBacklog backlog(Subscriber subscriber) throws StoreException {
    if (!isOpen()) {
      return TopicBacklog.NONE;
    }
    Subscriber.Handled handled = subscriber.handled();
    TopicBacklog after =
        index.backlog(
            subscriber.name(),
            MessageSelection.parse(subscriber.topics()),
            Math.max(subscriber.acknowledged(), handled.through()));
    long open = handled.except().stream().filter(it -> it > subscriber.acknowledged()).count();
    return new TopicBacklog(
        after.messages() + open,
        after.total(),
        after.needsFrom(),
        after.prunedThrough(),
        after.firstSequence());
  }

  /** See {@link TopicIndex#countAfter}. Blocks neither the caller nor the indexer. */
  public CompletableFuture<Map<Long, EnvelopeCount>> countAfter(Collection<Long> sequences) {
    return index()
        .thenApplyAsync(
            opened -> {
              try {
                return opened.countAfter(sequences);
              } catch (StoreException failure) {
                throw new CompletionException(failure);
              }
            },
            Thread::startVirtualThread);
  }

  /** See {@link TopicIndex#countAt}. Does not block. */
  public CompletableFuture<EnvelopeCount> countAt(Collection<Long> sequences) {
    return indexer.request(_ -> index.countAt(sequences));
  }

  /**
   * Completes when a subscriber's cursor may be stored at a position, together with the result.
   * That is its bookmark, by which a start finds the place again, or nothing if the index is saved.
   */
  public CompletableFuture<Map<Subscriber, Bookmark>> secureCursor(String subscriber, long asked) {
    long position = Math.min(asked, index.last());
    if (index.isSaved(position) || !index.isSaved(index.last() - ReplayLimit.COUNT)) {
      return index.saved(position).thenApply(_ -> Map.of());
    }
    return indexer
        .request(run -> run.bookmarkAt(subscriber, position))
        .thenCompose(exact ->
            exact.isEmpty()
                ? index.saved(position).thenApply(_ -> exact)
                : context.store().flushLog().thenApply(_ -> exact))
        .exceptionallyCompose(_ -> index.saved(position).thenApply(_ -> Map.of()));
  }

  /** What this node has published since its start. */
  public EnvelopeCount published() {
    return counter.published();
  }

  public AdmittedOrigins admitted() {
    return context.admitted();
  }

  public Origin originOf(PeerId key) {
    return context.origins().apply(key);
  }

  /** Whether a transaction of the log begins like an envelope. It may read the disk. */
  public boolean isEnvelope(long sequence, TxId id) throws StoreException {
    // The indexer notes an envelope before its cursor passes it, so the order of these matters.
    if (scanner.followsAllEnvelopes(sequence)
        || (scanner.hasNothingUnread(sequence) && !check.hasSeenAny())) {
      return false;
    }
    Optional<Transaction> recent = context.store().findInMemory(id);
    return recent.isPresent()
        ? Envelope.hasPrefix(recent.get().bytes())
        : context.store().chunk(id, 0).filter(it -> Envelope.hasPrefix(it.toBytes())).isPresent();
  }

  /** For tests that drive the indexer themselves, and call this between two of its turns. */
  public List<String> brokenInvariants() throws StoreException {
    return indexer.brokenInvariants();
  }

  public TopicStatus status() {
    return indexer.status();
  }

  /** What health checks need to know. Does not block. */
  public TopicFacts facts() {
    TopicStatus status = status();
    return new TopicFacts(
        status.problem(),
        status.isRebuilding(),
        status.damage(),
        status.stalled().stream().findFirst().map(WaitingStrand::asStall),
        status.waitingStrands(),
        (double) status.strands() / maxStrands,
        (double) publisher.windowSize() / RetryWindow.MAX_KEYS,
        indexer.origins(),
        leaves.unrecovered().reported());
  }

  public MessageCounts counts() {
    return counter.counts(status().invalid());
  }

  public List<Resource> resources() {
    return List.of(
        new Resource(
            "topic_waiting_envelopes", () -> status().waiting(), context.store().maxRecords()),
        new Resource("topic_streams", () -> status().strands(), maxStrands),
        new Resource("topic_request_ids", publisher::windowSize, RetryWindow.MAX_KEYS),
        new Resource("topic_publish_bytes", publisher::waitingBytes, Publisher.MAX_WAITING_BYTES));
  }

  /** Ends open requests and saves the index. The store must still be open. */
  @Override
  public void close() {
    publisher.stop();
    indexer.stop();
    try {
      var _ = indexing.join(STOP_TIMEOUT);
    } catch (InterruptedException interruption) {
      Thread.currentThread().interrupt();
    }
  }
}
