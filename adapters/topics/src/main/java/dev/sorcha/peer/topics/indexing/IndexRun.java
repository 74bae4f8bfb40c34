package dev.sorcha.peer.topics.indexing;

import dev.sorcha.peer.base.facts.Gap;
import dev.sorcha.peer.base.facts.Subscriber;
import dev.sorcha.peer.store.StoreException;
import dev.sorcha.peer.store.delivery.Bookmark;
import dev.sorcha.peer.store.engine.TransactionStore;
import dev.sorcha.peer.topics.context.MessageCounter;
import dev.sorcha.peer.topics.context.TopicContext;
import dev.sorcha.peer.topics.envelope.TopicLimits;
import dev.sorcha.peer.topics.index.EnvelopeCopies;
import dev.sorcha.peer.topics.index.HintRows;
import dev.sorcha.peer.topics.index.IndexFile;
import dev.sorcha.peer.topics.index.IndexProgress;
import dev.sorcha.peer.topics.index.IndexTables;
import dev.sorcha.peer.topics.index.IndexWriter;
import dev.sorcha.peer.topics.index.KeyBackfill;
import dev.sorcha.peer.topics.index.LeafRows;
import dev.sorcha.peer.topics.index.PostingBackfill;
import dev.sorcha.peer.topics.index.StrandTable;
import dev.sorcha.peer.topics.index.TopicIndex;
import dev.sorcha.peer.topics.index.WaitingTable;
import dev.sorcha.peer.topics.leaves.FloodWatch;
import dev.sorcha.peer.topics.leaves.HintListing;
import dev.sorcha.peer.topics.leaves.LeafAnswers;
import dev.sorcha.peer.topics.leaves.LeafReaders;
import dev.sorcha.peer.topics.leaves.StrandComparison;
import dev.sorcha.peer.topics.ordering.HoleJudge;
import dev.sorcha.peer.topics.ordering.MessageOrder;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Consumer;

/**
 * Gives each part of an open index its turn in the right order, from one start until an error or
 * the node's stop. {@link #work} explains the order.
 *
 * <p>Invariant: between two turns, every envelope up to the scanner's cursor has an entry or is
 * waiting, so any commit is a state to start from. The lifetime tests check the invariants of the
 * fields through {@link #brokenInvariants}.
 */
public final class IndexRun {

  /** More than a scan adds, so that freed envelopes leave faster than new ones queue up. */
  private static final int MAX_STEPS_PER_TURN = 1_024;

  /** Readers wait for a batch, which then takes about ten milliseconds. */
  private static final int MAX_STEPS_PER_BATCH = 128;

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
  private final EnvelopeIntake intake;
  private final StrangerAdoption adoption;
  private final IndexPruner pruner;
  private final FloodWatch floods;
  private final BookmarkSaver bookmarks;
  private final IndexStart start;

  /** Invariant: its {@code scannedThrough} covers the scanner's cursor and the saved progress. */
  private final GapNotices notices;

  /** Invariant: during a save, the index names no envelope beyond the flush of the log. */
  private final IndexSaver saver;

  /** Invariant: it saves cursors only at a pending bookmark. */
  private final CursorRebuild cursors;

  /** The end of the log when the run began. */
  private final long startSequence;

  /** Each tick begins a round of pruning, which may take several turns. */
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
            new StrandTable(file, limits.maxStrands()),
            new WaitingTable(file, key -> shared.context().origins().apply(key).generation()),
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
    floods = new FloodWatch(context, shared.index(), shared.leaves());
    bookmarks = new BookmarkSaver(shared);
    notices = new GapNotices(store, progress);
    cursors = new CursorRebuild(shared, progress, order, judge, tables.entries(), notices);
    leafRows = new LeafRows(file, shared.index());
    var comparison =
        new StrandComparison(
            context, tables.strands(), leafRows, shared.leaves(), progress.knownSince());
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
    intake =
        new EnvelopeIntake(
            shared, tables, order, judge, notices, cursors, saver, this::hasPositions);
    adoption = new StrangerAdoption(shared, tables, notices);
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
    // The notices must see how far the scan has got before the next two steps rewind it.
    notices.onScanned(scanner.cursor());
    rewindToRepairs();
    adoption.onTick();
    judge.onTick(elapsedMillis, scanner.cursor());
    bookmarks.onTick();
    saver.onTick(elapsedMillis, scanner.cursor());
    isPruning = true;
  }

  private void rewindToRepairs() {
    notices.takeRepaired().ifPresent(from -> scanner.rewind(from - 1));
  }

  /**
   * Takes one turn, and returns whether more work is due at once. The order matters:
   *
   * <ol>
   *   <li>The scan comes first, because an envelope in the log may close a hole.
   *   <li>A gap gets its notice before anything else gets a position.
   *   <li>Rebuilt cursors move to the last position, so nothing is released while they are saved.
   *   <li>The judge takes in answers before waiting envelopes are released.
   *   <li>The save follows the changes of entries, which include pruning.
   *   <li>Bookmarks, leaves and retention come last, because they depend on the result.
   * </ol>
   */
  boolean work(boolean isTick) throws StoreException {
    if (!cursors.isSaving()) {
      tables.entries().skipThrough(context.store().jumps().through());
    }
    boolean hasMore = scanner.scan(intake);
    boolean isScanBehind = hasMore || (saver.isSaving() && !scanner.isAtEnd());
    noticeGaps();
    hasMore |= cursors.work(this::hasPositions);
    hasMore |= judge.prepare();
    hasMore |= !cursors.isSaving() && releaseWaiting();
    if (isPruning && !(isScanBehind && pruner.canWait())) {
      isPruning = pruner.prune();
      hasMore |= isPruning;
    }
    hasMore |= save(isTick);
    if (bookmarks.isDue() && servesLeaves()) {
      bookmarks.step(completeThrough());
      hasMore |= bookmarks.isDue();
    }
    shared.leaves().wake(shared.index(), leafRows);
    hints.reportNews(shared.onPriorityIndexed());
    if (isTick) {
      reviewReaders();
    }
    return hasMore;
  }

  /** The intake writes a due notice before the next envelope, but there may be none. */
  private void noticeGaps() throws StoreException {
    notices.onScanned(scanner.cursor());
    boolean isDue = notices.isDueForRebuild() || (notices.isDue() && cursors.admitsNotice());
    if (isDue && !cursors.isSaving() && hasPositions()) {
      notices.writeTo(tables.entries(), context.wallClock());
    }
  }

  /** Returns whether a save has ended that may have paused the scan. */
  private boolean save(boolean isTick) throws StoreException {
    if (notices.isDue()) {
      // The saved progress would claim that the gap has its notice.
      return false;
    }
    if (shared.index().isSaveWanted() || (isTick && saver.isDue(progress()))) {
      saver.begin(isTick);
    }
    return saver.finish(progress()) && !scanner.isAtEnd();
  }

  /** Holds retention back for subscribers and leaves, and notes what is still unrecovered. */
  private void reviewReaders() throws StoreException {
    pruner.reviewSubscribers(Math.min(saver.savedThrough(), reviewLeaves()));
    floods.onTick(tables.entries().totals().byOrigin());
    if (!order.mayHaveReady()) {
      long now = context.nanos().getAsLong();
      shared.leaves().unrecovered().review(tables.strands(), scanner.cursor(), now);
    }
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
    return shared
        .leaves()
        .review(
            shared.index(),
            settled,
            context.store().firstSequence() - 1,
            key -> context.origins().apply(key).id());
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

  private IndexProgress progress() {
    return new IndexProgress(
        Math.min(scanner.cursor(), cursors.nextSequence() - 1),
        Math.max(scanner.cursor(), notices.scannedThrough()),
        start.progress().knownSince(),
        notices.endNoticedAt(),
        judge.rebuiltThrough(),
        judge.importedThrough(),
        judge.now(),
        notices.rescanState(scanner.cursor()));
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

  /** Names the invariants of the fields that do not hold. The last turn must have succeeded. */
  List<String> brokenInvariants() {
    List<String> broken = new ArrayList<>();
    if (Math.max(scanner.cursor(), saver.savedThrough()) > notices.scannedThrough()) {
      broken.add("NOTICES_COVER_THE_SCAN");
    }
    if (saver.namesMoreThanItFlushes()) {
      broken.add("A_SAVE_FLUSHES_WHAT_IT_NAMES");
    }
    if (cursors.isSaving() && !cursors.isPending()) {
      broken.add("CURSORS_ARE_SAVED_AT_A_BOOKMARK");
    }
    return broken;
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
