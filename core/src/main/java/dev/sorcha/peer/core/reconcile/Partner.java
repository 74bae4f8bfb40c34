package dev.sorcha.peer.core.reconcile;

import dev.sorcha.peer.core.boundary.Announcement;
import dev.sorcha.peer.core.boundary.Frame.Recon;
import dev.sorcha.peer.core.boundary.Held;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.model.TxId;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.SequencedSet;
import java.util.Set;

/**
 * The state of reconciliation with one peer: the last agreement, and the claims that the peer has
 * not kept.
 */
final class Partner {

  /** The number of samples that shows a common past: a quarter of those that a peer sends. */
  private static final int SHARED_SAMPLES = Recon.Memory.MAX_SAMPLES / 4;

  /** Broken claims that count as a protocol violation. A guess. */
  private static final int MAX_BROKEN = 32;

  /** Limit for remembered IDs that the peer refused to serve, and for those without an answer. */
  private static final int MAX_REFUSED = 4_096;

  /**
   * Time to serve a claimed transaction. The slowest honest peer needs a minute for the 4 MiB that
   * may be requested at once (64 KiB/s, threat U2), and another minute for requests of others.
   */
  private static final Duration LATEST = Duration.ofMinutes(2);

  /**
   * Limit for lists of claimed transactions that may arrive by themselves. The oldest is dropped,
   * and the next round finds its transactions again.
   */
  private static final int MAX_FOUND = 16;

  final PeerId id;
  Agreement base = Agreement.none();

  /** The last round. It becomes the base when both ends hold what they lacked. */
  Optional<Agreement> candidate = Optional.empty();

  boolean settledHere;
  boolean settledThere;

  /** When an extra round is due. */
  private Optional<Instant> due = Optional.empty();

  private final NextDue next;

  /** Where a partner registers once it claims a missing transaction. */
  private final Set<Partner> claimants;

  Instant lastRound = Instant.EPOCH;

  /**
   * A random part of a quiet interval, by which the round at the opening of the link counts as
   * older. Nodes that started together would otherwise all choose the same partner at the same
   * time.
   */
  Duration headStart = Duration.ZERO;

  /** Whether this end proposes an agreement without a round once it has read the peer's log. */
  boolean agreesAfterRead;

  /** The number of the last agreement that this end proposed without a round. */
  long proposed;

  /** The last round, until the reader of the peer's log has been told of it. */
  Optional<Agreement> unreported = Optional.empty();

  /** What this node compared in the last round, and named if the peer lacked it. */
  Optional<Snapshot.Compared> compared = Optional.empty();

  Optional<Serving> serving = Optional.empty();

  /** Claimed transactions that this node lacks. Bounded by the size of a round. */
  final LinkedHashSet<TxId> told = new LinkedHashSet<>();

  /** Claimed transactions that may arrive by themselves, oldest first. */
  private final ArrayDeque<Found> found = new ArrayDeque<>();

  private record Found(List<Announcement> entries, Instant at) {}

  /** Rounds that the peer began since the last tick. */
  int asked;

  /** The time at which the peer's memory begins, if it forgets IDs. */
  Optional<Instant> remembersSince = Optional.empty();

  /** The first position in this node's log that the peer can still recognise. */
  private long recognisesFrom;

  private final LinkedHashSet<TxId> refused = new LinkedHashSet<>();

  /** Claimed transactions that the peer did not answer for, with the time of the first request. */
  private final LinkedHashMap<TxId, Instant> silent = new LinkedHashMap<>();

  private int broken;
  private int kept;

  /** A round that the peer began. */
  record Serving(long round, Snapshot set, SequencedSet<TxId> claimed, Instant since) {}

  Partner(PeerId id, NextDue next, Set<Partner> claimants) {
    this.id = id;
    this.next = next;
    this.claimants = claimants;
  }

  /**
   * The peer says how far back it recognises transactions.
   *
   * <p>A peer's clock that is ahead moves the time back. One that is behind is not corrected,
   * because this node's clock may be the wrong one. Either error then offers too much, never too
   * little.
   *
   * <p>Either clock may also have been wrong when it dated a transaction. So if this node knows
   * {@value #SHARED_SAMPLES} consecutive samples, it offers everything after them, whatever its
   * date. Fewer may be old transactions that were submitted or imported again, whose successors the
   * peer has forgotten.
   */
  void onMemory(Recon.Memory memory, Held held, Instant now) {
    Duration ahead = Duration.between(now, memory.now());
    Instant since = ahead.isPositive() ? memory.since().minus(ahead) : memory.since();
    remembersSince = Optional.of(since);
    recognisesFrom = Math.min(held.firstSince(since), firstShared(memory.samples(), held));
  }

  /**
   * The highest position in the first long run of known samples; the end if there is none. Lower
   * ones may be old transactions that the peer fetched after newer ones, which it has forgotten.
   */
  private static long firstShared(List<TxId> samples, Held held) {
    long highest = -1;
    int known = 0;
    for (TxId sample : samples) {
      long position = held.positionOf(sample);
      known = position < 0 ? 0 : known + 1;
      highest = position < 0 ? -1 : Math.max(highest, position);
      if (known == SHARED_SAMPLES) {
        return highest;
      }
    }
    return held.end();
  }

  /** The first position in this node's log that may be named to the peer. */
  long offeredFrom(Held held) {
    return Math.max(recognisesFrom, Math.max(held.first(), held.offeredFrom()));
  }

  Agreement base() {
    return base;
  }

  Optional<Instant> due() {
    return due;
  }

  void dueAt(Instant at) {
    due = Optional.of(at);
    next.notLater(at);
  }

  void notDue() {
    due = Optional.empty();
  }

  /**
   * Whether both ends had the same in the last round, and nothing has arrived here since.
   *
   * @param end the end of this node's delivery log
   */
  boolean isAlike(long end) {
    return candidate
        .map(agreed -> settledHere && settledThere && agreed.cut() == end)
        .orElse(base.round() != Agreement.NO_ROUND && base.cut() == end);
  }

  /** Whether the peer has yet to confirm an agreement that this end proposed without a round. */
  boolean hasOpenProposal() {
    return !settledThere && candidate.filter(agreed -> agreed.round() == proposed).isPresent();
  }

  /** Forgets the agreement. */
  void reset() {
    base = Agreement.none();
    candidate = Optional.empty();
  }

  /** Makes the last round the base of the next one, because both ends hold what they lacked. */
  boolean promote() {
    if (candidate.isEmpty()) {
      return false;
    }
    base = candidate.get();
    candidate = Optional.empty();
    return true;
  }

  /** Moves the agreement forward: nothing has arrived since that only one end has. */
  void confirm(long cut) {
    base = new Agreement(base.round(), cut, base.theirs());
    candidate = Optional.empty();
  }

  void propose(Agreement agreement) {
    candidate = Optional.of(agreement);
    settledHere = false;
    settledThere = false;
  }

  /** The peer claims these transactions, which this node lacks. */
  void claims(List<TxId> ids) {
    claimants.add(this);
    for (TxId what : ids) {
      told.add(what);
      // The peer refused to serve it before.
      broken += refused.contains(what) ? 1 : 0;
    }
  }

  /** Delays requests for claimed transactions that may be on their way. */
  void awaits(List<Announcement> entries, Instant now) {
    found.add(new Found(entries, now));
    if (found.size() > MAX_FOUND) {
      found.removeFirst();
    }
  }

  /**
   * Takes the delayed transactions that have not arrived.
   *
   * @param pause how long a transaction may be on its way
   */
  List<Announcement> overdue(Held held, Duration pause, Instant now) {
    List<Announcement> overdue = new ArrayList<>();
    while (!found.isEmpty() && !found.getFirst().at().plus(pause).isAfter(now)) {
      for (Announcement entry : found.removeFirst().entries()) {
        if (!held.holds(entry.id())) {
          overdue.add(entry);
        }
      }
    }
    return overdue;
  }

  /** Whether the peer claims a transaction that this node lacks. */
  boolean claims() {
    return !told.isEmpty() || !silent.isEmpty();
  }

  /** A transaction is here, from any peer. Returns whether this peer claimed it. */
  boolean onKnown(TxId what) {
    boolean late = silent.remove(what) != null;
    boolean wasTold = told.remove(what);
    kept += late || wasTold ? 1 : 0;
    return wasTold;
  }

  /** The peer did not serve a transaction that it claims. */
  void onNotServed(TxId what, boolean isSilent, Instant now) {
    if (!told.contains(what)) {
      return;
    }
    if (isSilent) {
      if (silent.size() < MAX_REFUSED) {
        silent.putIfAbsent(what, now);
      }
    } else {
      told.remove(what);
      refused.add(what);
      if (refused.size() > MAX_REFUSED) {
        refused.removeFirst();
      }
    }
  }

  /** Counts claims that were not served in time as broken. */
  void onTick(Held held, Instant now) {
    while (!silent.isEmpty() && !silent.firstEntry().getValue().plus(LATEST).isAfter(now)) {
      broken += held.holds(silent.pollFirstEntry().getKey()) ? 0 : 1;
    }
  }

  /** Whether the peer broke many claims, and more than it kept. If so, the count starts again. */
  boolean takeOffence() {
    if (broken < MAX_BROKEN || broken <= kept) {
      return false;
    }
    broken = 0;
    kept = 0;
    return true;
  }
}
