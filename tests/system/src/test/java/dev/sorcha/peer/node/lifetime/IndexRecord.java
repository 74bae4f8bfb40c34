package dev.sorcha.peer.node.lifetime;

import dev.sorcha.peer.base.facts.Gap;
import dev.sorcha.peer.base.facts.KnownGaps;
import dev.sorcha.peer.base.facts.StoreStatus;
import dev.sorcha.peer.store.ReplayLimit;
import dev.sorcha.peer.store.StoreException;
import dev.sorcha.peer.store.engine.TransactionStore;
import dev.sorcha.peer.topics.envelope.TopicFilter;
import dev.sorcha.peer.topics.index.IndexEntry;
import dev.sorcha.peer.topics.index.MessageSelection;
import dev.sorcha.peer.topics.index.TopicIndex;
import dev.sorcha.peer.topics.order.Placement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The positions that one node has given to envelopes and to notices of gaps. The test looks after
 * each time slice of the indexer, so it judges each position by the facts of that moment, whether
 * or not a reader ever gets there.
 */
final class IndexRecord {
  private static final MessageSelection ALL = new MessageSelection(TopicFilter.ALL, false);

  /** An undisturbed node indexes what its log has, and saves what readers got, within this time. */
  private static final Duration SAVE_TIME = Duration.ofSeconds(3);

  /** A check of the invariants reads whole tables, and a broken one stays broken. */
  private static final Duration CHECK_INTERVAL = Duration.ofSeconds(5);

  private static final Duration SAMPLED_CHECK_INTERVAL = Duration.ofSeconds(80);

  /** The positions of an envelope's messages, or the position of a notice. */
  static final class Slot {
    final long first;
    final long last;
    final Optional<SignedEnvelope> envelope;
    final long indexedAt;

    /** Why the envelope is late here, and why it has had other positions before. */
    Optional<MessageExcuse> delayedBy = Optional.empty();

    Optional<MessageExcuse> repeatedBy = Optional.empty();

    /** Present if a fault may have taken this slot from the index, which excuses a repeat. */
    Optional<MessageExcuse> undoneBy = Optional.empty();

    /** The cause of a notice that a rebuild, or a replay after a crash, has written. */
    Optional<Gap.Cause> restates = Optional.empty();

    /** When a reader without a name first got this position or a later one. */
    long handedOutAt = Long.MAX_VALUE;

    /** Whether a crash took the slot while it waited for the {@link ReplayLimit}. */
    boolean isReplayed;

    /** The count of lost indexes when the subscriber acknowledged the envelope; otherwise -1. */
    int acknowledgedIn = -1;

    private Slot(long last, Optional<SignedEnvelope> envelope, long indexedAt) {
      this.first = last + 1 - envelope.map(it -> it.messages.size()).orElse(1);
      this.last = last;
      this.envelope = envelope;
      this.indexedAt = indexedAt;
    }

    boolean isStanding() {
      return undoneBy.isEmpty();
    }
  }

  /** By their last positions. */
  final NavigableMap<Long, Slot> slots = new TreeMap<>();

  final HoleCauses holes;

  /** How often a fault has cost the node its index. */
  int losses;

  /** Whether the index has had cause for a notice of pruned records, envelopes or not. */
  boolean hasPassedPruned;

  private final World world;
  private final Node node;
  private final Map<SignedEnvelope, Slot> latest = new LinkedHashMap<>();
  private long observedThrough;

  /** The slots that the node has yet to call saved. Its word only narrows what a crash excuses. */
  private final List<Slot> unsaved = new ArrayList<>();

  /** The last position of a slot since the latest rollback. */
  private long assignedThrough;

  private int rollbacks;
  private boolean hasFoundDamage;

  /** The process that was last observed, and when that was first done. */
  private @Nullable NodeRun observed;

  private long firstObservedAt = -1;
  private boolean mayBeDamaged;
  private boolean isRebuilding;
  private long checkedAt;
  private boolean canSave = true;

  /** When the log last could not be flushed or awaited a repair, or the index was found lost. */
  private long hinderedAt;

  /** What the log had before this time is indexed, and saved unless it is replayable. */
  private long savedUntil = -1;

  /** The gaps of the log, how many the process has added, and when each of the two last changed. */
  private List<KnownGaps.Entry> logGaps = List.of();

  private long addedGaps;
  private long gapsChangedAt = -1;
  private long gapAddedAt = -1;

  /** Notices have reported the gaps that the log had before this time. */
  private long noticedUntil = -1;

  IndexRecord(World world, Node node) {
    this.world = world;
    this.node = node;
    this.holes = new HoleCauses(world, node, this);
  }

  Optional<Slot> slotOf(SignedEnvelope envelope) {
    return Optional.ofNullable(latest.get(envelope));
  }

  boolean hasStanding(SignedEnvelope envelope) {
    return slotOf(envelope).filter(Slot::isStanding).isPresent();
  }

  /** The envelopes that have ever had a position here. */
  Stream<SignedEnvelope> envelopes() {
    return latest.keySet().stream();
  }

  boolean wasHinderedWithin(Duration time) {
    return world.simulation.since(hinderedAt).compareTo(time) < 0;
  }

  boolean hasLogAddedAGapSince(long nanos) {
    return gapAddedAt > nanos;
  }

  void onStarting(boolean hasIndex) {
    addedGaps = 0;
    hasFoundDamage = false;
    mayBeDamaged |= node.history.isDatabaseDamaged;
    if (rollbacks != node.history.rollbacks) {
      rollbacks = node.history.rollbacks;
      assignedThrough = 0;
      gapAddedAt = -1;
      onIndexLost();
    } else if (!hasIndex) {
      onIndexLost();
    } else if (node.history.wasKilled || !canSave) {
      undoReplayable();
      undoUnsaved(MessageExcuse.REPEATED_AFTER_A_CRASH);
    }
    unsaved.clear();
    // Until a restored node has assigned a position, each start takes the first one from the clock.
    observedThrough = assignedThrough;
  }

  void onIndexLost() {
    losses++;
    isRebuilding = true;
    savedUntil = -1;
    hinderedAt = now();
    undoUnsaved(MessageExcuse.REPEATED_BY_A_NEW_INDEX);
    holes.onIndexLost();
  }

  void onHandedOut(long position) {
    unsaved.stream()
        .filter(it -> it.first <= position)
        .forEach(it -> it.handedOutAt = Math.min(it.handedOutAt, now()));
  }

  /** Positions that a crash has taken may lie between those that the subscriber got. */
  void onAcknowledged(long position) {
    Optional.ofNullable(slots.get(position)).ifPresent(it -> it.acknowledgedIn = losses);
  }

  /** Whether only a crash has given this position to an envelope that was acknowledged. */
  boolean repeatsAcknowledged(long position) {
    Map.Entry<Long, Slot> slot = slots.ceilingEntry(position);
    return slot != null && !mayBeDamaged && slot.getValue().acknowledgedIn == losses;
  }

  /** A few envelopes of the last minute may get new positions, if no reader relies on the old. */
  private void undoReplayable() {
    unsaved.stream()
        .filter(it ->
            it.envelope.isPresent() && it.indexedAt <= savedUntil && it.handedOutAt > savedUntil)
        .filter(it -> it.indexedAt > savedUntil - ReplayLimit.TIME.toNanos())
        .limit(ReplayLimit.COUNT)
        .forEach(it -> {
          it.isReplayed = true;
          it.undoneBy = Optional.of(MessageExcuse.REPEATED_AFTER_A_CRASH);
        });
  }

  private void undoUnsaved(MessageExcuse fault) {
    noticedUntil = -1;
    slots.values().stream()
        .filter(it -> it.indexedAt > savedUntil)
        .forEach(it -> it.undoneBy = Optional.of(fault));
  }

  /** An envelope whose predecessor has a position must get its own at once. */
  void onStored(SignedEnvelope envelope) {
    long storedAt = now();
    if (envelope.header.firstNumber() == 1) {
      // Its key may be new, and the node may have yet to learn of the admission.
      return;
    }
    Optional<Slot> before = envelope.predecessor.flatMap(this::slotOf);
    world.simulation.after(
        SAVE_TIME.multipliedBy(2),
        () -> {
          if (savedUntil > storedAt
              && before.filter(Slot::isStanding).isPresent()
              && !latest.containsKey(envelope)
              && holes.lossHere(envelope).isEmpty()) {
            world.transcript.violated(
                Promise.PUBLISHED_IS_DELIVERED,
                "%s withholds %s, which waits for nothing",
                node,
                envelope);
          }
        });
  }

  /** Records and judges the positions that are new since the last call. */
  void observe(NodeRun run) {
    if (run != observed) {
      if (hasLostTheIdOfItsNewestEnvelope()) {
        onIndexLost();
      }
      observed = run;
      firstObservedAt = now();
    }
    if (rollbacks > 0 && !hasFoundDamage && !run.topics.status().damage().isEmpty()) {
      // The damage that a fault did to the file can show at any later time.
      hasFoundDamage = true;
      onIndexLost();
    }
    observeLogGaps(run.store);
    try {
      readNewPositions(run.topics.index().resultNow());
    } catch (StoreException damaged) {
      // The indexer opens the file again, and the next call continues here.
      return;
    }
    isRebuilding = run.topics.status().isRebuilding();
    unsaved.removeIf(it -> run.topics.index().resultNow().isSaved(it.last));
    Duration interval = world.samplesInvariants ? SAMPLED_CHECK_INTERVAL : CHECK_INTERVAL;
    if (world.simulation.since(checkedAt).compareTo(interval) >= 0) {
      checkInvariants(run);
    }
    StoreStatus store = run.store.status();
    canSave = node.isHealthy() && !store.failed();
    if (!canSave || store.awaitingRepair() > 0) {
      hinderedAt = now();
    }
    long calmSince = now() - SAVE_TIME.toNanos();
    if (Math.max(node.disturbedAt, hinderedAt) < calmSince) {
      savedUntil = calmSince;
    }
  }

  /**
   * An index cannot tell such a log from another one, and so is rebuilt at the next start. Any of
   * the envelopes from the last surely saved one on can be the newest in the file.
   */
  private boolean hasLostTheIdOfItsNewestEnvelope() {
    for (Slot slot : slots.descendingMap().values()) {
      if (slot.envelope.isPresent()) {
        Tracked tracked = slot.envelope.get().tracked;
        if (node.history.destroyedAt.getOrDefault(tracked.id(), -1L) > firstObservedAt
            && world.holdings.copies(node, tracked).stream()
                .allMatch(it -> it.isDestroyed() && it.forgottenAt != Holdings.NEVER)) {
          return true;
        }
        if (slot.isStanding()) {
          break;
        }
      }
    }
    return false;
  }

  void checkInvariants(NodeRun run) {
    if (mayBeDamaged) {
      return;
    }
    checkedAt = now();
    try {
      run.topics
          .brokenInvariants()
          .forEach(it ->
              world.transcript.violated(Promise.INDEX_IS_CONSISTENT, "%s breaks %s", node, it));
    } catch (StoreException e) {
      world.transcript.violated(
          Promise.INDEX_IS_CONSISTENT, "%s cannot read its index: %s", node, e);
    }
  }

  private void observeLogGaps(TransactionStore store) {
    if (addedGaps != store.addedGaps()) {
      addedGaps = store.addedGaps();
      gapAddedAt = now();
      gapsChangedAt = now();
    }
    if (!logGaps.equals(store.gaps().all())) {
      logGaps = store.gaps().all();
      gapsChangedAt = now();
    }
  }

  private void readNewPositions(TopicIndex index) throws StoreException {
    while (observedThrough < index.last()) {
      TopicIndex.Page page = index.read(ALL, observedThrough);
      for (IndexEntry entry : page.entries()) {
        readNoticesThrough(index, entry.last());
        world
            .messaging
            .envelopeOf(entry.hash())
            .ifPresentOrElse(
                envelope ->
                    add(entry.last(), Optional.of(envelope))
                        .ifPresent(slot -> judge(slot, envelope, entry.placement())),
                () ->
                    world.transcript.violated(
                        Promise.ORIGIN_IS_TRUE, "%s delivers the forged %s", node, entry));
      }
      readNoticesThrough(index, page.scannedThrough());
    }
  }

  /** A rebuild can end before its notices are committed, so the status alone would miss them. */
  private void readNoticesThrough(TopicIndex index, long position) {
    for (Gap notice : index.notices()) {
      if (observedThrough < notice.through() && notice.through() <= position) {
        add(notice.through(), Optional.empty())
            .ifPresent(slot -> {
              judge(notice);
              slot.restates =
                  Optional.of(notice.cause())
                      .filter(it ->
                          isRebuilding
                              || (!it.isCertain() && holes.wasIndexLostAfter(gapsChangedAt))
                              || (it == Gap.Cause.DAMAGED && isReadAgain(slot)));
            });
      }
    }
    observedThrough = position;
  }

  /**
   * A scan that went back for a repair may pass damage to envelopes that it had indexed intact.
   * Each reader is then judged by their positions.
   */
  private boolean isReadAgain(Slot notice) {
    return replacesAnAcknowledgedSlot(notice)
        || world.messaging.signed().stream()
            .filter(it -> world.holdings.wasDestroyed(node, it.tracked))
            .allMatch(it -> latest.containsKey(it) || world.holdings.holds(node, it.tracked));
  }

  /** After a crash, the index reads its unsaved end again, and may find that damaged. */
  private boolean replacesAnAcknowledgedSlot(Slot notice) {
    Map.Entry<Long, Slot> before = slots.lowerEntry(notice.first);
    return before != null
        && !before.getValue().isStanding()
        && before.getValue().acknowledgedIn == losses;
  }

  /** Returns the slot if it is new. After a rollback, it replaces the later ones. */
  private Optional<Slot> add(long last, Optional<SignedEnvelope> envelope) {
    assignedThrough = last;
    Slot known = slots.get(last);
    if (known != null && known.envelope.equals(envelope)) {
      return Optional.empty();
    }
    Slot slot = new Slot(last, envelope, now());
    slots.tailMap(slot.first).clear();
    slots.put(last, slot);
    unsaved.add(slot);
    return Optional.of(slot);
  }

  private void judge(Slot slot, SignedEnvelope envelope, Placement placement) {
    Optional<Slot> earlier = slotOf(envelope);
    boolean isStoredAgain = world.holdings.copies(node, envelope.tracked).size() > 1;
    switch (placement.kind()) {
      case NEXT -> holes.onNext(envelope, placement);
      case LATE -> slot.delayedBy = holes.onLate(envelope);
      case REUSED -> {
        // No life clones a machine with its memory, so only a replay reuses a number.
        if (!isStoredAgain) {
          world.transcript.violated(
              Promise.ORDER_IS_KEPT, "%s calls %s reused, but has stored it once", node, envelope);
        }
      }
    }
    if (earlier.isPresent()) {
      slot.acknowledgedIn = isStoredAgain ? -1 : earlier.get().acknowledgedIn;
      slot.repeatedBy =
          earlier
              .get()
              .undoneBy
              .or(() -> Optional.of(MessageExcuse.REPEATED_IN_THE_LOG).filter(_ -> isStoredAgain));
      if (slot.repeatedBy.isEmpty()) {
        world.transcript.violated(
            Promise.OLD_IS_NEVER_NEW,
            "%s delivers %s at %d and again at %d",
            node,
            envelope,
            earlier.get().first,
            slot.first);
      }
    }
    latest.put(envelope, slot);
    world.leafChecks.onIndexed(node, envelope);
  }

  /** A notice passes on a gap of the log, whose own cause {@link GapCauses} demands. */
  private void judge(Gap notice) {
    boolean isGapOfLog =
        gapsChangedAt > noticedUntil
            && logGaps.stream().anyMatch(it -> it.gap().cause() == notice.cause());
    boolean hasCause =
        switch (notice.cause()) {
          case PRUNED -> unindexedCopies().anyMatch(it -> !it.isHeld());
          case DAMAGED -> isGapOfLog || unindexedCopies().anyMatch(it -> !it.isHeld());
          case LOST, RESTORED, ABSENT, TOO_LARGE -> isGapOfLog;
        };
    hasPassedPruned |= hasCause && notice.cause() == Gap.Cause.PRUNED;
    if (!hasCause) {
      world.transcript.warnedNeedlessly(
          "%s tells the readers of all topics of %s; its log has %s", node, notice, logGaps);
    }
    noticedUntil = savedUntil;
  }

  /** The copies whose topics the index may not know. */
  private Stream<Holdings.Copy> unindexedCopies() {
    return world.holdings.copies(node).stream()
        .filter(copy ->
            copy.storedAt > savedUntil
                || world
                    .messaging
                    .envelopeOf(copy.tracked.id())
                    .filter(it -> slotOf(it).filter(slot -> !slot.isReplayed).isEmpty())
                    .isPresent());
  }

  private long now() {
    return world.simulation.nanos();
  }
}
