package dev.sorcha.peer.node.topics.indexing;

import dev.sorcha.peer.core.model.LeafRights;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.model.Transaction;
import dev.sorcha.peer.node.facts.Gap;
import dev.sorcha.peer.node.facts.Subscriber;
import dev.sorcha.peer.node.store.Delivery;
import dev.sorcha.peer.node.store.StoreException;
import dev.sorcha.peer.node.store.delivery.Bookmark;
import dev.sorcha.peer.node.store.engine.TransactionStore;
import dev.sorcha.peer.node.topics.context.MessageCounter;
import dev.sorcha.peer.node.topics.context.TopicContext;
import dev.sorcha.peer.node.topics.envelope.TopicLimits;
import dev.sorcha.peer.node.topics.index.EnvelopeCopies;
import dev.sorcha.peer.node.topics.index.HintRows;
import dev.sorcha.peer.node.topics.index.IndexFile;
import dev.sorcha.peer.node.topics.index.IndexProgress;
import dev.sorcha.peer.node.topics.index.IndexTables;
import dev.sorcha.peer.node.topics.index.IndexWriter;
import dev.sorcha.peer.node.topics.index.KeyBackfill;
import dev.sorcha.peer.node.topics.index.LeafRows;
import dev.sorcha.peer.node.topics.index.MessageSelection;
import dev.sorcha.peer.node.topics.index.PostingBackfill;
import dev.sorcha.peer.node.topics.index.StreamTable;
import dev.sorcha.peer.node.topics.index.TopicIndex;
import dev.sorcha.peer.node.topics.index.WaitingTable;
import dev.sorcha.peer.node.topics.leaves.HintListing;
import dev.sorcha.peer.node.topics.leaves.LeafAnswers;
import dev.sorcha.peer.node.topics.leaves.LeafReaders;
import dev.sorcha.peer.node.topics.leaves.StreamComparison;
import dev.sorcha.peer.node.topics.order.Origin;
import dev.sorcha.peer.node.topics.order.StreamKey;
import dev.sorcha.peer.node.topics.order.VerifiedEnvelope;
import dev.sorcha.peer.node.topics.ordering.HoleJudge;
import dev.sorcha.peer.node.topics.ordering.MessageOrder;
import java.io.IOException;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Consumer;

/**
 * The work on an open index, from one start until an error or the node's stop.
 *
 * <p>Invariant: between two turns, every envelope up to the scanner's cursor has an entry or is
 * waiting, so any commit is a state to start from.
 */
public final class IndexRun implements EnvelopeScanner.Listener {

  /** More than a scan adds, so that freed envelopes leave faster than new ones queue up. */
  private static final int MAX_STEPS_PER_TURN = 1_024;

  /** Readers wait for a batch, which then takes about ten milliseconds. */
  private static final int MAX_STEPS_PER_BATCH = 128;

  private static final int STRANGERS_PER_TICK = 64;

  /** What outlasts a run. */
  public record Shared(
      TopicContext context,
      IndexFile file,
      TopicIndex index,
      EnvelopeScanner scanner,
      EnvelopeCheck check,
      PositionLease lease,
      MessageCounter counter,
      LeafReaders leaves,
      Consumer<List<String>> onPriorityIndexed,
      Runnable wake) {}

  final IndexTables tables;
  public final MessageOrder order;
  public final HoleJudge judge;
  public final LeafRows leafRows;
  public final LeafAnswers leaves;
  public final HintListing hints;

  private final Shared shared;
  private final TopicContext context;
  private final EnvelopeScanner scanner;
  private final GapNotices notices;
  private final IndexSaver saver;
  private final IndexPruner pruner;
  private final BookmarkSaver bookmarks;
  private final CursorRebuild cursors;
  private final IndexStart start;
  private final long startSequence;

  /** The rights with which the strangers' streams of each leaf were last compared. */
  private final Map<PeerId, LeafRights> comparedRights = new HashMap<>();

  private String lastStranger = "";
  private boolean isPruning;
  private boolean isFinishing;

  IndexRun(Shared shared, IndexLimits limits, boolean followsError)
      throws StoreException, IOException {
    this.shared = shared;
    this.context = shared.context();
    this.scanner = shared.scanner();
    TransactionStore store = context.store();
    IndexFile file = shared.file();
    start = IndexStart.load(context, file, shared.index());
    IndexProgress progress = start.progress();
    new KeyBackfill(file, store, context.origins()).run(progress);
    PostingBackfill.run(file, progress);
    tables =
        new IndexTables(
            new IndexWriter(
                file, shared.index(), context.origins(), start.assigned(), followsError),
            new StreamTable(file, limits.maxStreams()),
            new WaitingTable(file),
            new EnvelopeCopies(file, limits.maxCopiedBytes()));
    order = new MessageOrder(tables, store, shared.counter(), this::knownSince);
    judge = new HoleJudge(context, tables, order, progress, shared.wake());
    Optional<IndexProgress> saved = Optional.of(progress).filter(_ -> start.isSaved());
    saver = new IndexSaver(store, file, tables, saved, shared.wake());
    if (!start.isSaved()) {
      // After a crash, an index without a commit would count as lost, which ends waits.
      saver.begin(true);
    }
    pruner = new IndexPruner(store, shared.index(), tables);
    bookmarks = new BookmarkSaver(shared);
    cursors = new CursorRebuild(shared, progress, order, judge, tables.entries());
    leafRows = new LeafRows(file, shared.index());
    var comparison =
        new StreamComparison(
            context, tables.streams(), leafRows, shared.leaves(), progress.knownSince());
    leaves =
        new LeafAnswers(context, shared.index(), tables, leafRows, shared.leaves(), comparison);
    hints =
        new HintListing(
            context,
            shared.index(),
            new HintRows(file, context.priority()),
            leafRows,
            leaves,
            shared.leaves());
    notices = new GapNotices(store, progress);
    if (start.mayLackMessages() && start.isNewHistory()) {
      notices.add(Gap.Cause.PRUNED);
    } else if (start.replacesLostIndex() && !start.isNewHistory()) {
      notices.beginRebuild(shared.leaves().evidence()::onRebuilt);
    }
    if (shared.index().newestEnvelope().isPresent()) {
      shared.check().onSeen();
    }
    scanner.start(progress.indexedThrough(), start.isSaved() ? 0 : progress.gapsThrough());
    startSequence = store.lastSequence();
  }

  /** Runs about once a second, before {@link #work}. */
  void onTick(long elapsedMillis) throws StoreException {
    notices.onScanned(scanner.cursor());
    rewindToRepairs();
    adoptAdmittedKeys();
    judge.onTick(elapsedMillis);
    bookmarks.onTick();
    saver.onTick(elapsedMillis, scanner.cursor());
    isPruning = true;
  }

  private void rewindToRepairs() {
    notices.takeRepaired().ifPresent(from -> scanner.rewind(from - 1));
  }

  /** Returns whether more work is due at once. */
  boolean work(boolean isTick) throws StoreException {
    boolean hasMore = scanner.scan(this);
    notices.onScanned(scanner.cursor());
    if ((notices.isDueForRebuild() || (notices.isDue() && cursors.admitsNotice()))
        && !cursors.isSaving()
        && hasPositions()) {
      notices.writeTo(tables.entries(), context.wallClock());
    }
    hasMore |= cursors.work(this::hasPositions);
    hasMore |= judge.prepare();
    hasMore |= !cursors.isSaving() && releaseWaiting();
    isPruning = isPruning && pruner.prune();
    if (!notices.isDue()) {
      if (shared.index().isSaveWanted() || (isTick && saver.isDue(progress()))) {
        saver.begin(isTick);
      }
      hasMore |= saver.finish(progress()) && !scanner.isAtEnd();
    }
    if (bookmarks.isDue() && servesLeaves()) {
      bookmarks.step(completeThrough());
      hasMore |= bookmarks.isDue();
    }
    shared.leaves().wake(shared.index(), leafRows);
    hints.reportNews(shared.onPriorityIndexed());
    if (isTick) {
      pruner.reviewSubscribers(Math.min(saver.savedThrough(), reviewLeaves()));
    }
    if (isTick && !order.mayHaveReady()) {
      shared
          .leaves()
          .unrecovered()
          .review(tables.streams(), scanner.cursor(), context.nanos().getAsLong());
    }
    return hasMore || isPruning;
  }

  /** Returns the bookmark that spares a save before a cursor is stored, if there is one. */
  public Map<Subscriber, Bookmark> bookmarkAt(String name, long position) throws StoreException {
    return servesLeaves() && !cursors.isPending() && !saver.isDue(progress())
        ? bookmarks.exactlyAt(name, position, completeThrough())
        : Map.of();
  }

  private long completeThrough() {
    return Math.min(scanner.cursor(), notices.repairableAfter());
  }

  /** Returns the sequence after which some leaf needs the log. */
  private long reviewLeaves() throws StoreException {
    OptionalLong settled =
        servesLeaves()
            ? OptionalLong.of(Math.min(scanner.cursor(), tables.waiting().firstSequence() - 1))
            : OptionalLong.empty();
    shared.leaves().wakeChanged();
    return shared.leaves().review(shared.index(), settled, context.store().firstSequence() - 1);
  }

  /** Whether the index has caught up, and has a notice for every gap that it has found. */
  public boolean servesLeaves() {
    return hasCaughtUp() && !notices.isDue();
  }

  /** A topic begins with this node's log, or with its grant if that was added to a leaf later. */
  private long knownSince(String topic) {
    Optional<Instant> added =
        shared.leaves().grantsOf(context.signer().id()).flatMap(it -> it.addedAt(topic));
    return Math.max(start.progress().knownSince(), added.map(Instant::toEpochMilli).orElse(0L));
  }

  /** Delivers what is ready, and only then judges the next hole. */
  private boolean releaseWaiting() throws StoreException {
    for (int steps = 0; steps < MAX_STEPS_PER_TURN; ) {
      if (tables.waiting().envelopes() > 0 && !hasPositions()) {
        return false;
      }
      if (order.mayHaveReady()) {
        steps += shared.file().batch(this::releaseReady);
      } else if (!cursors.isPending() && judge.isDue(scanner.cursor())) {
        judge.step();
        steps++;
      } else {
        return false;
      }
    }
    return true;
  }

  /** Returns the number of steps. */
  private int releaseReady() throws StoreException {
    int steps = 0;
    do {
      order.releaseReady();
    } while (++steps < MAX_STEPS_PER_BATCH && order.mayHaveReady() && hasPositions());
    return steps;
  }

  /** Whether there are positions for a notice and an envelope. */
  private boolean hasPositions() {
    long needed = tables.entries().last() + 1 + TopicLimits.MAX_MESSAGES;
    return shared.lease().covers(needed, context.nanos().getAsLong());
  }

  @Override
  public void onUpcoming(Delivery row, Transaction body) {
    // Earlier rows are usually in the index already.
    if (row.sequence() > notices.scannedThrough()) {
      shared.check().verifyAhead(row, body);
    }
  }

  @Override
  public boolean inOneBatch(IndexFile.Batch<Boolean> page) throws StoreException {
    return shared.file().batch(page);
  }

  @Override
  public boolean admits(Delivery row) {
    return cursors.admits(row.sequence()) && hasPositions() && saver.admit(row.sequence());
  }

  @Override
  public void onCandidate(Delivery row, Transaction body) throws StoreException {
    notices.writeTo(tables.entries(), context.wallClock());
    if (row.sequence() <= notices.scannedThrough() && isIndexed(row.sequence())) {
      return;
    }
    Optional<VerifiedEnvelope> envelope = shared.check().verify(row, body, judge.now());
    if (envelope.isPresent()) {
      Origin signer = context.origins().apply(envelope.get().key());
      if (signer.isReplaced()) {
        tables.streams().noteReplaced(envelope.get().stream(), signer);
      }
      long last = tables.entries().last();
      long changes = shared.file().changeCount();
      // During a rebuild, the rest of the log may still have its predecessors.
      order.offer(
          envelope.get(), judge.isLocal(envelope.get()) && row.sequence() > judge.rebuiltThrough());
      if (tables.waiting().envelopes() == 0 && row.sequence() > notices.scannedThrough()) {
        saver.onAddedInOrder(tables.entries().last() - last, shared.file().changeCount() - changes);
      }
    }
  }

  /** A stranger's entry does not count, because its key may have been admitted since. */
  private boolean isIndexed(long sequence) throws StoreException {
    return tables.waiting().after(sequence - 1).filter(it -> it.sequence() == sequence).isPresent()
        || tables.entries().inLog(sequence - 1, sequence, 1).stream()
            .anyMatch(entry -> !MessageSelection.isOfStrangers(entry.listing()));
  }

  @Override
  public void onGap(Gap gap) {
    notices.onGap(gap);
  }

  /** Reads the envelopes of a key again, as its member's, once its admission has arrived. */
  private void adoptAdmittedKeys() throws StoreException {
    var strangers = tables.streams().strangersAfter(lastStranger, STRANGERS_PER_TICK);
    lastStranger = strangers.size() < STRANGERS_PER_TICK ? "" : strangers.getLast().key().hex();
    for (StreamTable.Stranger stranger : strangers) {
      if (forgetAdmitted(stranger.key())) {
        scanner.rewind(stranger.firstSequence() - 1);
        if (stranger.firstSequence() < context.store().firstSequence()) {
          notices.add(Gap.Cause.PRUNED);
        }
      }
    }
  }

  /** Forgets a stranger's streams in the topics that are now its own. Returns whether any are. */
  private boolean forgetAdmitted(PeerId key) throws StoreException {
    Origin origin = context.origins().apply(key);
    if (!origin.isTrusted()) {
      return false;
    }
    if (origin.leaf().isPresent()) {
      LeafRights rights = origin.leaf().get();
      if (rights.equals(comparedRights.put(key, rights))) {
        return false;
      }
      List<StreamKey> all = tables.streams().ofStranger(key);
      List<StreamKey> granted =
          all.stream().filter(it -> rights.mayHavePublished(it.topic())).toList();
      if (granted.size() < all.size()) {
        for (StreamKey stream : granted) {
          tables.waiting().forget(stream);
          tables.streams().forget(stream);
        }
        return !granted.isEmpty();
      }
    }
    tables.waiting().forgetStranger(key);
    tables.streams().forgetStranger(key);
    return true;
  }

  private IndexProgress progress() {
    return new IndexProgress(
        Math.min(scanner.cursor(), cursors.nextSequence() - 1),
        Math.max(scanner.cursor(), notices.scannedThrough()),
        start.progress().knownSince(),
        notices.endNoticedAt(),
        judge.rebuiltThrough(),
        judge.importedThrough(),
        judge.now());
  }

  /** Whether the index has all that the log had at the start. */
  public boolean hasCaughtUp() {
    return scanner.cursor() >= startSequence && judge.rebuiltThrough() == 0;
  }

  boolean isSavedThrough(long sequence) {
    return saver.savedThrough() >= sequence;
  }

  /** The first index of a node is no rebuild, because no reader waits for it. */
  boolean isRebuilding() {
    return judge.rebuiltThrough() > 0 && start.assigned() > 0;
  }

  /** Saves everything, so that the next start repeats nothing. Returns whether that has ended. */
  boolean finish() throws StoreException {
    rewindToRepairs();
    if (!isFinishing && servesLeaves()) {
      bookmarks.finish(completeThrough());
    }
    isFinishing = true;
    shared.leaves().evidence().save();
    saver.begin(true);
    return (notices.isDue() || saver.finish(progress()))
        && shared.lease().release(tables.entries().last());
  }
}
