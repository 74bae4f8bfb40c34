package dev.sorcha.peer.node.topics.indexing;

import dev.sorcha.peer.node.facts.Gap;
import dev.sorcha.peer.node.facts.KnownGaps;
import dev.sorcha.peer.node.store.StoreException;
import dev.sorcha.peer.node.store.engine.TransactionStore;
import dev.sorcha.peer.node.store.log.Horizon;
import dev.sorcha.peer.node.topics.index.IndexProgress;
import dev.sorcha.peer.node.topics.index.IndexWriter;
import java.time.InstantSource;
import java.util.Optional;
import java.util.OptionalLong;

/** Turns each gap of the log into one notice for the readers of topics. */
final class GapNotices {
  private static final long NONE = Long.MAX_VALUE;

  interface RebuildListener {
    void onRebuilt(long notice, long prunedThrough);
  }

  private final TransactionStore store;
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

  GapNotices(TransactionStore store, IndexProgress saved) {
    this.store = store;
    this.scannedThrough = saved.gapsThrough();
    this.endNoticedAt = saved.endNoticedAt();
    // An earlier run may have passed damage that is still to be repaired.
    store.gaps().all().stream()
        .map(KnownGaps.Entry::gap)
        .filter(gap -> gap.after() < saved.indexedThrough())
        .forEach(this::noteDamage);
    this.seeksEnvelopes = saved.rebuiltThrough() > 0 || !isAtDamage(saved.indexedThrough());
  }

  /** A second scan that has stopped there follows a repair, and so has had all intact envelopes. */
  private boolean isAtDamage(long cursor) {
    return store.gaps().all().stream()
        .map(KnownGaps.Entry::gap)
        .anyMatch(
            it -> it.cause() == Gap.Cause.DAMAGED && it.after() <= cursor && cursor < it.through());
  }

  private void noteDamage(Gap gap) {
    if (gap.cause() == Gap.Cause.DAMAGED && damagedFrom == NONE) {
      damagedFrom = gap.after() + 1;
      repairs = store.gaps().repairs();
    }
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
      entries.addNotice(due.get(), wallClock.millis());
      due = Optional.empty();
      beginsRebuild = false;
      rebuildListener.ifPresent(it -> it.onRebuilt(entries.last(), prunedThrough));
    }
  }

  /** Returns the first sequence that has to be read again, if damage has been repaired. */
  OptionalLong takeRepaired() {
    if (damagedFrom == NONE || store.gaps().repairs() == repairs) {
      return OptionalLong.empty();
    }
    long from = damagedFrom;
    damagedFrom = NONE;
    return OptionalLong.of(from);
  }

  /** The sequence after which a repair may yet give the index an envelope that the scan passed. */
  long repairableAfter() {
    if (damagedFrom == NONE) {
      return NONE;
    }
    KnownGaps gaps = store.gaps();
    Horizon.Marks marks = store.pruningMarks();
    long pruned = Math.min(marks.own(), marks.peers());
    if (damagedFrom > pruned || gaps.repairs() != repairs) {
      return damagedFrom - 1;
    }
    return gaps.all().stream()
        .map(KnownGaps.Entry::gap)
        .filter(gap -> gap.cause() == Gap.Cause.DAMAGED && gap.through() > pruned)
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
