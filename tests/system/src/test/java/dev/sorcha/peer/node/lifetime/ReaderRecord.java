package dev.sorcha.peer.node.lifetime;

import dev.sorcha.peer.base.facts.Gap;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * What one reader of topics has received and was told. A gap excuses nothing by itself: it needs a
 * cause among the positions that it covers, and so does each message that the reader passes.
 */
final class ReaderRecord {
  private final World world;
  private final Node node;
  private final ReaderFilter filter;
  private final IndexRecord index;
  private final String name;

  private final Set<Messaging.Sent> received = new HashSet<>();

  /** The received messages that came late or twice. */
  final Map<Messaging.Sent, MessageExcuse> irregular = new HashMap<>();

  final Set<Gap> gaps = new HashSet<>();

  /** The envelopes in those gaps, also from before a rollback. */
  private final Set<SignedEnvelope> inGaps = new HashSet<>();

  private long toldAt = -1;
  private long passed;

  /** The lost positions that the reader has passed, and that no gap has reached yet. */
  private final List<IndexRecord.Slot> untold = new ArrayList<>();

  /** Nothing up to this position may come again. */
  private long confirmed;

  /** Since when the node must keep the reader's unread messages beyond their age. */
  private long holdsSince = Holdings.NEVER;

  ReaderRecord(World world, Node node, ReaderFilter filter, String name) {
    this.world = world;
    this.node = node;
    this.filter = filter;
    this.index = world.messaging.indexOf(node);
    this.name = name;
  }

  /** The application's state went back with its machine. */
  void rollBack() {
    passed = 0;
    confirmed = 0;
    gaps.clear();
    untold.clear();
    onRefused();
  }

  /** A named subscriber holds retention back until it is suspended. */
  void onSubscribed() {
    holdsSince = Math.min(holdsSince, world.simulation.nanos());
  }

  void onRefused() {
    holdsSince = Holdings.NEVER;
  }

  /** Grows with each new message, acknowledgement or gap. */
  long progress() {
    return passed + confirmed + gaps.size();
  }

  void onConfirmed(long position) {
    confirmed = position;
  }

  void onGap(Gap gap) {
    if (!gaps.add(gap)) {
      return;
    }
    world.transcript.note("%s is told of %s", name, gap);
    toldAt = world.simulation.nanos();
    slotsBetween(gap.after(), gap.through()).forEach(it -> it.envelope.ifPresent(inGaps::add));
    boolean hasCause =
        slotsBetween(gap.after(), gap.through())
            .anyMatch(slot ->
                slot.envelope
                    .map(it -> isSelectedAndLost(it) && !hasExpiredDespiteTheHold(it))
                    .orElse(true));
    // An envelope that is pruned before its turn can lose its position as soon as it gets it.
    hasCause |=
        !index.slots.containsKey(gap.through())
            && world.messaging.signed().stream()
                .anyMatch(it ->
                    index.slotOf(it).filter(IndexRecord.Slot::isStanding).isEmpty()
                        && isSelectedAndLost(it));
    if (!hasCause) {
      world.transcript.warnedNeedlessly(
          "%s is told of %s, where its node had no reason to lose a message that it reads",
          name, gap);
    }
  }

  private boolean hasExpiredDespiteTheHold(SignedEnvelope envelope) {
    return !hasAll(envelope)
        && world.holdings.copies(node, envelope.tracked).stream()
            .allMatch(it -> it.fate == Holdings.Fate.EXPIRED && it.storedAt > holdsSince);
  }

  private boolean isSelectedAndLost(SignedEnvelope envelope) {
    return filter.selects(envelope.series) && index.holes.lossHere(envelope).isPresent();
  }

  private Stream<IndexRecord.Slot> slotsBetween(long after, long through) {
    return index.slots.tailMap(after, false).values().stream()
        .takeWhile(it -> Math.max(it.first, after + 1) <= through);
  }

  void onMessage(Messaging.Sent message, long position) {
    IndexRecord.Slot slot = slotsBetween(position - 1, position).findFirst().orElseThrow();
    if (slot.envelope.orElseThrow().messages.indexOf(message) != position - slot.first) {
      world.transcript.violated(
          Promise.ORDER_IS_KEPT,
          "%s gets %s at %d, which is not its position",
          name,
          message,
          position);
    }
    if (!filter.selects(message.series)) {
      world.transcript.violated(
          Promise.READERS_GET_ONLY_THEIR_SELECTION, "%s gets %s", name, message);
    }
    if (position <= confirmed) {
      world.transcript.violated(Promise.CURSOR_CONTINUES, "%s gets %d again", name, position);
    }
    passThrough(position - 1);
    requireToldBefore(message);
    boolean isRepeat = !received.add(message) && position > passed;
    passed = Math.max(passed, position);
    (isRepeat ? slot.repeatedBy : slot.delayedBy)
        .ifPresent(cause -> irregular.putIfAbsent(message, cause));
  }

  /** The reader gets nothing further up to this position. */
  private void passThrough(long position) {
    for (IndexRecord.Slot slot :
        slotsBetween(passed, position).filter(IndexRecord.Slot::isStanding).toList()) {
      if (slot.envelope.filter(it -> !filter.selects(it.series) || hasAll(it)).isPresent()) {
        continue;
      }
      if (slot.envelope.filter(it -> !isSelectedAndLost(it)).isPresent()) {
        world.transcript.violated(
            Promise.PUBLISHED_IS_DELIVERED,
            "%s passes %d without all of %s, which its node has",
            name,
            position,
            slot.envelope.get());
      }
      if (slot.restates.filter(cause -> isOldNews(cause, scannedAfter(slot))).isEmpty()
          && !wasToldAtAnEarlierPosition(slot)) {
        untold.add(slot);
      }
    }
  }

  /**
   * A rebuild need not tell a reader of a gap again, or of losses among what it has received. An
   * envelope that the node has stored again is no loss, even while it waits for a position.
   *
   * @param scanned a loss further on in the log gets a notice of its own
   */
  private boolean isOldNews(Gap.Cause cause, long scanned) {
    if (!cause.isCertain()) {
      return toldAt >= 0;
    }
    return owed()
        .filter(it -> node.history.hasStanding(it.tracked) && isSelectedAndLost(it))
        .filter(it -> !index.hasStanding(it) && !world.holdings.holds(node, it.tracked))
        .filter(it -> world.holdings.copies(node, it.tracked).getFirst().position <= scanned)
        .filter(it -> cause != Gap.Cause.PRUNED || !isOnlyDamaged(it))
        .allMatch(it -> hasAll(it) || excuseForLacking(it).isPresent());
  }

  /** A new index gives a repaired envelope its first place, which a subscriber may have passed. */
  private boolean wasToldAtAnEarlierPosition(IndexRecord.Slot slot) {
    return slot.envelope.filter(inGaps::contains).isPresent();
  }

  /** The place in the log of the first envelope that follows a notice. */
  private long scannedAfter(IndexRecord.Slot notice) {
    return index.slots.tailMap(notice.last, false).values().stream()
        .flatMap(it -> it.envelope.stream())
        .flatMap(it -> world.holdings.copies(node, it.tracked).reversed().stream())
        .mapToLong(it -> it.position)
        .findFirst()
        .orElse(Long.MAX_VALUE);
  }

  /** The scan has yet to repair such an envelope, or to give it a notice of its own. */
  private boolean isOnlyDamaged(SignedEnvelope envelope) {
    return world.holdings.copies(node, envelope.tracked).stream()
        .allMatch(it -> it.pruning.isEmpty() && it.forgottenAt == Holdings.NEVER);
  }

  /**
   * The index merges the pruned positions of a topic, so their gap may come with the last of them.
   */
  private void requireToldBefore(Messaging.Sent message) {
    untold.removeIf(slot -> gaps.stream().anyMatch(it -> slot.first <= it.through()));
    for (IndexRecord.Slot slot : untold) {
      if (slot.envelope.stream().allMatch(it -> it.series.topic().equals(message.series.topic()))) {
        world.transcript.violated(
            Promise.GAPS_ARE_REPORTED,
            "%s gets %s and is not told of the gap at %d",
            name,
            message,
            slot.last);
      }
    }
  }

  /** Whether waiting would bring the reader neither a message nor a gap that it is owed. */
  boolean isComplete() {
    return owed().allMatch(it -> hasAll(it) || excuseForLacking(it).isPresent());
  }

  /** Checks and counts every owed message, once the life has settled. */
  void audit() {
    Excuses tally = world.transcript.excuses;
    for (SignedEnvelope envelope : owed().toList()) {
      for (Messaging.Sent message : envelope.messages) {
        boolean isReceived = received.contains(message);
        Optional<MessageExcuse> excuse =
            isReceived ? Optional.ofNullable(irregular.get(message)) : excuseForLacking(envelope);
        if (excuse.isPresent()) {
          tally.excused(Excuses.Kind.MESSAGES, this, message, excuse.get());
        } else if (isReceived) {
          tally.delivered(Excuses.Kind.MESSAGES, this, message);
        } else {
          world.transcript.violated(
              Promise.PUBLISHED_IS_DELIVERED,
              "%s never gets %s; the copies of %s are %s; these streams wait: %s",
              name,
              message,
              envelope.tracked,
              world.holdings.copies(envelope.tracked),
              node.running().map(run -> run.topics.status().stalled()).orElse(List.of()));
        }
      }
    }
  }

  private Stream<SignedEnvelope> owed() {
    return world.messaging.signed().stream()
        .filter(it -> filter.selects(it.series))
        .filter(it ->
            node.history.hasStanding(it.tracked)
                || (node.isOwed(it.tracked) && it.tracked.acceptedAt >= node.history.joinedAt));
  }

  private boolean isInAGap(IndexRecord.Slot slot) {
    return gaps.stream().anyMatch(it -> it.after() < slot.last && slot.last <= it.through());
  }

  private boolean hasAll(SignedEnvelope envelope) {
    return received.containsAll(envelope.messages);
  }

  /** A loss is an excuse only if the reader was told of it, as the readers of the log are. */
  private Optional<MessageExcuse> excuseForLacking(SignedEnvelope envelope) {
    Tracked tracked = envelope.tracked;
    if (!node.history.hasStanding(tracked)) {
      boolean isUntold =
          index.hasLogAddedAGapSince(tracked.acceptedAt) && toldAt < tracked.acceptedAt;
      return isUntold
          ? Optional.empty()
          : index.holes.lossHere(envelope).or(() -> Optional.of(MessageExcuse.NEVER_STORED_HERE));
    }
    if (world.contacts.isForgottenMember(envelope.origin())) {
      return Optional.of(MessageExcuse.ADMISSION_LOST);
    }
    if (index.holes.awaitsALostOrigin(envelope) && !index.hasStanding(envelope)) {
      return Optional.of(MessageExcuse.AWAITS_A_LOST_ORIGIN);
    }
    if (!index.hasStanding(envelope) && index.holes.awaitsAWitness(envelope)) {
      return Optional.of(MessageExcuse.AWAITS_A_WITNESS);
    }
    if (!node.isOwed(tracked)
        && !index.hasStanding(envelope)
        && index.holes.followsAHole(envelope)) {
      return Optional.of(MessageExcuse.RIGHT_TO_RECEIVE_WITHDRAWN);
    }
    boolean isTold =
        world.holdings.copies(node, tracked).stream().anyMatch(it -> it.endedAt <= toldAt)
            || inGaps.contains(envelope)
            || index.slotOf(envelope).filter(this::isInAGap).isPresent();
    return index.holes.lossHere(envelope).filter(_ -> isTold);
  }
}
