package dev.sorcha.peer.topics.indexing;

import dev.sorcha.peer.base.facts.Gap;
import dev.sorcha.peer.base.facts.KnownGaps;
import dev.sorcha.peer.store.StoreException;
import dev.sorcha.peer.store.engine.TransactionStore;
import dev.sorcha.peer.store.log.Horizon;
import dev.sorcha.peer.topics.index.IndexProgress;
import dev.sorcha.peer.topics.index.IndexWriter;
import dev.sorcha.peer.topics.index.RescanState;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/** Turns each gap of the log into one notice for the readers of topics. */
final class GapNotices {
  private static final long NONE = Long.MAX_VALUE;

  /** The prime of the 64-bit FNV hash. */
  private static final long DIGEST_FACTOR = 0x100000001b3L;

  interface RebuildListener {
    void onRebuilt(long notice, long prunedThrough);
  }

  private final TransactionStore store;
  private final List<RescanState.Loss> losses;
  private Optional<Gap.Cause> due = Optional.empty();

  /** Is told the position of each notice of a new index, as long as all stand for pruning alone. */
  private Optional<RebuildListener> rebuildListener = Optional.empty();

  /** The last pruned sequence that those notices stand for. */
  private long prunedThrough;

  /** Whether the due notice is the one with which a new index begins. */
  private boolean beginsRebuild;

  private long scannedThrough;

  /** Whether the log is being read again for envelopes that have no row yet. */
  private boolean seeksEnvelopes;

  /** Where the log ended at the last notice about its end, and the store's count of gaps then. */
  private OptionalLong endNoticedAt;

  private long gapsAtEndNotice;

  /** The first damaged sequence that was passed, and the store's count of repairs by then. */
  private long damagedFrom = NONE;

  private long repairs;

  /** See {@link RescanState.PassedDamage}. */
  private long damageDigest;

  private boolean wasRepairedBeforeStart;

  GapNotices(TransactionStore store, IndexProgress saved) {
    this.store = store;
    this.losses = IndexStart.lossesOf(store);
    this.scannedThrough = saved.gapsThrough();
    this.endNoticedAt = saved.endNoticedAt();
    this.seeksEnvelopes = saved.rebuiltThrough() > 0 || !saved.rescan().followsRepair();
    // An earlier run may have passed damage that is still to be repaired.
    damagedIn(store.gaps())
        .filter(gap -> gap.after() < saved.indexedThrough())
        .forEach(this::noteDamage);
    // A repair may also have come with the start, or just before a crash.
    saved
        .rescan()
        .passed()
        .filter(it -> it.digest() != digestOf(store.gaps()))
        .ifPresent(it -> {
          damagedFrom = Math.min(damagedFrom, it.from());
          damageDigest = it.digest();
          wasRepairedBeforeStart = true;
        });
  }

  private static Stream<Gap> damagedIn(KnownGaps gaps) {
    return gaps.all().stream()
        .map(KnownGaps.Entry::gap)
        .filter(gap -> gap.cause() == Gap.Cause.DAMAGED);
  }

  private static long digestOf(KnownGaps gaps) {
    return damagedIn(gaps)
        .flatMapToLong(gap -> LongStream.of(gap.after(), gap.through()))
        .reduce(0, (digest, sequence) -> digest * DIGEST_FACTOR + sequence);
  }

  private void noteDamage(Gap gap) {
    if (gap.cause() == Gap.Cause.DAMAGED && damagedFrom == NONE) {
      KnownGaps gaps = store.gaps();
      damagedFrom = gap.after() + 1;
      repairs = gaps.repairs();
      damageDigest = digestOf(gaps);
    }
  }

  private boolean hasUnreadRepair(KnownGaps gaps) {
    return wasRepairedBeforeStart || gaps.repairs() != repairs;
  }

  /** The scan passes a gap. A second scan reports only what may have taken an envelope. */
  void onGap(Gap gap) {
    noteDamage(gap);
    boolean isNew = gap.through() > scannedThrough || gap.after() == scannedThrough;
    if (isNew && rebuildListener.isPresent() && gap.cause() == Gap.Cause.PRUNED) {
      due = Optional.of(Gap.Cause.PRUNED);
      prunedThrough = Math.max(prunedThrough, gap.through());
    } else if ((isNew && !wasNoticedAtEnd(gap)) || (seeksEnvelopes && gap.cause().isCertain())) {
      add(gap.cause());
    }
  }

  private boolean wasNoticedAtEnd(Gap gap) {
    return endNoticedAt.equals(OptionalLong.of(gap.after()))
        && gap.through() == gap.after()
        && gapsAtEndNotice == store.addedGaps();
  }

  /** The log is read again for envelopes that are no longer a stranger's. */
  void onAdopting() {
    seeksEnvelopes = true;
  }

  /** The scan has got this far. A gap there does not wait for a later transaction. */
  void onScanned(long cursor) {
    if (cursor < scannedThrough) {
      return;
    }
    scannedThrough = cursor;
    seeksEnvelopes = false;
    long added = store.addedGaps();
    Optional<Gap> atEnd = store.gaps().notice(cursor, cursor + 1);
    if (atEnd.isPresent() && !wasNoticedAtEnd(atEnd.get())) {
      endNoticedAt = OptionalLong.of(cursor);
      gapsAtEndNotice = added;
      add(atEnd.get().cause());
    }
  }

  /**
   * A new index cannot tell what the log has pruned, or prunes before the scan gets there. This
   * must precede any other cause.
   */
  void beginRebuild(RebuildListener onWrittenAlone) {
    prunedThrough = scannedThrough;
    beginsRebuild = prunedThrough > 0;
    due = Optional.of(Gap.Cause.PRUNED).filter(_ -> beginsRebuild);
    rebuildListener = Optional.of(onWrittenAlone);
  }

  void add(Gap.Cause cause) {
    rebuildListener = Optional.empty();
    due = due.filter(Gap.Cause::isCertain).or(() -> Optional.of(cause));
  }

  /** Whether the due notice stands only for what was pruned before a rebuild. */
  boolean isDueForRebuild() {
    return beginsRebuild && rebuildListener.isPresent();
  }

  boolean isDue() {
    return due.isPresent();
  }

  void writeTo(IndexWriter entries, InstantSource wallClock) throws StoreException {
    if (due.isPresent()) {
      write(due.get(), entries, wallClock);
      due = Optional.empty();
      beginsRebuild = false;
    }
  }

  /** Writes another notice of the pruning that the scan has passed. A due notice stays due. */
  void repeatPruning(IndexWriter entries, InstantSource wallClock) throws StoreException {
    write(Gap.Cause.PRUNED, entries, wallClock);
  }

  private void write(Gap.Cause cause, IndexWriter entries, InstantSource wallClock)
      throws StoreException {
    entries.addNotice(cause, wallClock.millis());
    rebuildListener.ifPresent(it -> it.onRebuilt(entries.last(), prunedThrough));
  }

  /** Returns the first sequence that has to be read again, if damage has been repaired. */
  OptionalLong takeRepaired() {
    if (damagedFrom == NONE || !hasUnreadRepair(store.gaps())) {
      return OptionalLong.empty();
    }
    long from = damagedFrom;
    damagedFrom = NONE;
    wasRepairedBeforeStart = false;
    return OptionalLong.of(from);
  }

  /** What the next start must know while the scan is at this sequence. */
  RescanState rescanState(long cursor) {
    Optional<RescanState.PassedDamage> passed = Optional.empty();
    if (damagedFrom != NONE) {
      KnownGaps gaps = store.gaps();
      damageDigest = hasUnreadRepair(gaps) ? damageDigest : digestOf(gaps);
      passed = Optional.of(new RescanState.PassedDamage(damagedFrom, damageDigest));
    }
    return new RescanState(passed, cursor < scannedThrough && !seeksEnvelopes, losses);
  }

  /** The sequence after which a repair may yet give the index an envelope that the scan passed. */
  long repairableAfter() {
    if (damagedFrom == NONE) {
      return NONE;
    }
    KnownGaps gaps = store.gaps();
    Horizon.Marks marks = store.pruningMarks();
    long pruned = Math.min(marks.own(), marks.peers());
    if (damagedFrom > pruned || hasUnreadRepair(gaps)) {
      return damagedFrom - 1;
    }
    return damagedIn(gaps)
        .filter(gap -> gap.through() > pruned)
        .mapToLong(Gap::after)
        .min()
        .orElse(NONE);
  }

  long scannedThrough() {
    return scannedThrough;
  }

  OptionalLong endNoticedAt() {
    return endNoticedAt;
  }
}
