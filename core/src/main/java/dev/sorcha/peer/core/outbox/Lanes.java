package dev.sorcha.peer.core.outbox;

import dev.sorcha.peer.core.boundary.Frame;
import dev.sorcha.peer.core.model.Check;
import dev.sorcha.peer.core.model.PeerId;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.SequencedCollection;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Decides in which order, and how many at a time, the entries of the outbox are offered.
 *
 * <p>Spreading and custody have separate lanes. An entry leaves the window of new entries with its
 * first acknowledgement, so a slow or missing peer delays custody, but no delivery to other peers.
 * Large bodies have lanes of their own, because each takes seconds to send.
 *
 * <p>A stuck transaction does not block the ones behind it: it occupies the window only during an
 * attempt, and pauses outside of it.
 *
 * <p>Invariant: an entry is in the one queue that its phase names, and in none during a pause or
 * while it is confirming. It has an attempt exactly while it is offered.
 */
final class Lanes {

  /** Entries that wait in order, and those in flight. */
  private record Lane(EntryQueue ready, InFlight window) {
    Lane(OutboxConfig config) {
      this(new EntryQueue(), new InFlight(config.maxInFlight(), config.maxInFlightBytes()));
    }
  }

  private final Duration attemptTime;

  private final Lane small;
  private final Lane large;

  /** For entries that a peer has stored, and that need further copies. */
  private final Lane smallCopies;

  private final Lane largeCopies;

  /** Attempts of these may last until their timeout, because no peer gets a body. */
  private final Lane damaged;

  /** In the order in which they are served. */
  private final List<Lane> all;

  /** Entries that every reachable peer has. */
  private final EntryQueue waiting = new EntryQueue();

  /** Entries that must not be offered yet, by sequence. */
  private final TreeMap<Long, Entry> heldBack = new TreeMap<>();

  Lanes(OutboxConfig config) {
    this.attemptTime = config.attemptTime();
    this.small = new Lane(config);
    this.large = new Lane(config);
    this.smallCopies = new Lane(config);
    this.largeCopies = new Lane(config);
    this.damaged = new Lane(config);
    this.all = List.of(small, large, smallCopies, largeCopies, damaged);
  }

  private Lane laneOf(Entry entry) {
    if (entry.wasDamaged) {
      return damaged;
    }
    if (entry.sizeBytes > Frame.MAX_WHOLE) {
      return entry.hasSpread ? largeCopies : large;
    }
    return entry.hasSpread ? smallCopies : small;
  }

  /** Queues an entry for its next attempt. */
  void ready(Entry entry) {
    if (!laneOf(entry).ready.contains(entry)) {
      remove(entry);
    }
    entry.phase = Entry.Phase.READY;
    entry.attempt = Optional.empty();
    laneOf(entry).ready.add(entry);
  }

  /** Restores the order of acceptance after interrupted entries were queued behind later ones. */
  void sortReady() {
    for (Lane lane : all) {
      List<Entry> entries = lane.ready.toList();
      entries.sort(Comparator.comparingLong(it -> it.isDurable() ? it.sequence : Long.MAX_VALUE));
      entries.forEach(lane.ready::remove);
      entries.forEach(lane.ready::add);
    }
  }

  /** Sets an entry aside until there is a peer that lacks it. */
  void waitForPeer(Entry entry) {
    remove(entry);
    entry.phase = Entry.Phase.WAITING;
    entry.attempt = Optional.empty();
    waiting.add(entry);
  }

  /** Keeps a new, durable entry out of the lanes until {@link #ready} is called for it. */
  void holdBack(Entry entry) {
    entry.phase = Entry.Phase.HELD_BACK;
    entry.hasWaited = true;
    heldBack.put(entry.sequence, entry);
  }

  /** A view of the entries that are held back, in order of sequence. */
  SequencedCollection<Entry> heldBack() {
    return heldBack.sequencedValues();
  }

  /** A copy of the entries that wait for a peer. */
  List<Entry> waiting() {
    return waiting.toList();
  }

  int waitingCount() {
    return waiting.size();
  }

  /** The number of entries that are ready or offered, and that no peer has stored. */
  int unsent() {
    return small.ready.size() + small.window.size() + large.ready.size() + large.window.size();
  }

  /**
   * Whether small entries that have waited for a peer are still in line for their first attempt.
   */
  boolean hasUnofferedBacklog() {
    Entry next = small.ready.peek();
    return !heldBack.isEmpty() || (next != null && next.hasWaited && next.attempts == 0);
  }

  boolean isAnyReady() {
    for (Lane lane : all) {
      if (!lane.ready.isEmpty()) {
        return true;
      }
    }
    return false;
  }

  /**
   * Fills the windows.
   *
   * @param isUnwanted whether every reachable peer already has an entry
   * @param pacer tells whether there is credit to push a new small body; other bodies are fetched
   * @param quorum draws the peers that must flush the urgent entries of this batch at once
   */
  List<Outbox.Offer> offer(
      Predicate<Entry> isUnwanted, Outbox.Pacer pacer, Supplier<List<PeerId>> quorum, Instant now) {
    List<Outbox.Offer> offers = new ArrayList<>();
    // The time that a peer needs for the bytes in this lane and the ones before it.
    Duration ahead = Duration.ZERO;
    List<PeerId> drawn = List.of();
    for (Lane lane : all) {
      for (Entry entry = lane.ready.peek(); entry != null; entry = lane.ready.peek()) {
        if (isUnwanted.test(entry)) {
          waitForPeer(entry);
          continue;
        }
        // A peer that has an entry without having been notified found it by reconciliation.
        boolean first = !entry.receipt.wasAnnounced() && entry.receipt.custody() == 0;
        int backlog = entry.hasWaited ? lane.ready.size() : 0;
        if (!lane.window.hasRoomFor(entry, now)
            || (first && lane.equals(small) && !pacer.mayOffer(entry.announcement(), backlog))) {
          break;
        }
        beginAttempt(lane, entry, ahead, now);
        // A peer flushes a large body at once anyway.
        boolean isUrgent =
            entry.urgent || (lane.equals(small) && lane.window.needsUrgentFlush(entry));
        drawn = first && isUrgent && drawn.isEmpty() ? quorum.get() : drawn;
        offers.add(
            new Outbox.Offer(
                entry.announcement(),
                first,
                entry.wasDamaged,
                first && isUrgent ? drawn : List.of()));
      }
      ahead = ahead.plus(lane.window.time());
    }
    return offers;
  }

  private void beginAttempt(Lane lane, Entry entry, Duration ahead, Instant now) {
    lane.ready.remove(entry);
    entry.phase = Entry.Phase.OFFERED;
    lane.window.add(entry, now);
    Duration time = attemptTime.plus(ahead).plus(lane.window.time());
    entry.attempt = Optional.of(new Attempt(now, now.plus(time)));
  }

  /** A peer has stored an entry. If it is the first, the entry makes room for the next new one. */
  void onSpread(Entry entry, Instant now) {
    if (entry.hasSpread) {
      return;
    }
    leave(entry, now);
    entry.hasSpread = true;
    switch (entry.phase) {
      case OFFERED -> laneOf(entry).window.add(entry, now);
      case HELD_BACK, READY -> ready(entry);
      case WAITING -> waiting.add(entry);
      case BACKOFF, CONFIRMING -> {}
    }
  }

  /** Takes an entry out of its lane after an acknowledgement, whose delay paces the window. */
  void leave(Entry entry, Instant now) {
    entry.attempt.ifPresent(
        attempt -> laneOf(entry).window.onAcknowledged(Duration.between(attempt.since, now), now));
    remove(entry);
  }

  /** Takes an entry out of its queue. The caller gives it a new phase, or drops it. */
  void remove(Entry entry) {
    laneOf(entry).ready.remove(entry);
    laneOf(entry).window.remove(entry);
    waiting.remove(entry);
    if (entry.phase == Entry.Phase.HELD_BACK) {
      heldBack.remove(entry.sequence);
    }
  }

  /** A copy of the entries that are in an attempt. */
  List<Entry> offered() {
    return all.stream().flatMap(lane -> lane.window.all().stream()).toList();
  }

  int inFlight() {
    return all.stream().mapToInt(lane -> lane.window.size()).sum();
  }

  void checkInvariants(Collection<Entry> entries) {
    int queued = 0;
    for (Entry entry : entries) {
      boolean isQueued =
          switch (entry.phase) {
            case HELD_BACK -> heldBack.containsKey(entry.sequence) && !entry.hasSpread;
            case READY -> laneOf(entry).ready.contains(entry);
            case OFFERED -> laneOf(entry).window.contains(entry);
            case WAITING -> waiting.contains(entry);
            case BACKOFF, CONFIRMING -> false;
          };
      boolean isTimed = entry.phase == Entry.Phase.BACKOFF || entry.phase == Entry.Phase.CONFIRMING;
      Check.invariant(isQueued || isTimed, "an entry is in the queue of its phase");
      Check.invariant(
          entry.attempt.isPresent() == (entry.phase == Entry.Phase.OFFERED),
          "an entry has an attempt exactly while it is offered");
      queued += isQueued ? 1 : 0;
    }
    int ready = all.stream().mapToInt(lane -> lane.ready.size()).sum();
    Check.invariant(
        queued == ready + inFlight() + waiting.size() + heldBack.size(),
        "the queues have no other entries");
    all.forEach(lane -> lane.window.checkInvariants());
  }
}
