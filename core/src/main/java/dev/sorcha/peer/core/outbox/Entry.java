package dev.sorcha.peer.core.outbox;

import dev.sorcha.peer.core.boundary.Announcement;
import dev.sorcha.peer.core.boundary.DeadLetter;
import dev.sorcha.peer.core.boundary.Holder;
import dev.sorcha.peer.core.boundary.OutboxAccount;
import dev.sorcha.peer.core.boundary.Report;
import dev.sorcha.peer.core.boundary.StoredState;
import dev.sorcha.peer.core.model.NetGroup;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.model.TxId;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;

/** One accepted transaction that is not yet in custody. */
final class Entry {

  /** State of an entry. */
  enum Phase {
    /** Waiting behind older entries that are on disk, or for room in the window in memory. */
    HELD_BACK,
    /** Waiting for a peer, or for room among the entries in flight. */
    READY,
    /** Waiting for another peer: all reachable ones hold it, but they are not enough. */
    WAITING,
    /** Announced to peers. */
    OFFERED,
    /** Pausing after an attempt. */
    BACKOFF,
    /** Held by enough peers, and waiting for a sign that it spreads. */
    CONFIRMING
  }

  /** The sequence of an entry whose fsync has not returned. */
  static final long NOT_DURABLE = 0;

  final TxId id;
  final int sizeBytes;
  long sequence;

  /** How often an operator returned it to the outbox. */
  final int retried;

  final OutboxAccount account;

  final Holders receipt;
  final EntryQueue.Place place = new EntryQueue.Place();

  /** Whether its submitter waits for copies of peers. */
  boolean urgent;

  /** A strict wait keeps it in the outbox until then, unless two peers have it. */
  Optional<Instant> strictUntil = Optional.empty();

  /** The number of batches whose submitters wait for its copies. */
  int waitingBatches;

  /** Whether the store has refused it for the spill. */
  boolean staysInMemory;

  /** Whether it could not be offered when it was accepted. Such entries keep their order. */
  boolean hasWaited;

  /** Whether it was read from the disk, and so may have been announced to any peer before. */
  boolean restored;

  /** Whether it has left the outbox, and so gets no further attempts. */
  boolean hasLeft;

  /** Whether some peer has stored it, which decides its lane. */
  boolean hasSpread;

  /** Whether the store has lacked its body, which decides its lane too. */
  boolean wasDamaged;

  /** The highest chunk that a peer has fetched. */
  int furthestChunk = -1;

  Phase phase = Phase.READY;

  /** Failed attempts. */
  int attempts;

  Optional<Instant> firstAttempt = Optional.empty();
  String lastReason = "";

  /** The current attempt, while OFFERED. */
  Optional<Attempt> attempt = Optional.empty();

  /** When BACKOFF or CONFIRMING ends. */
  Instant dueAt;

  /** Shared while it is empty, as it is for nearly all entries. */
  private Set<PeerId> refusers = Collections.emptySet();

  /** Acknowledgements that are not on disk. */
  final List<Holder> unsaved = new ArrayList<>();

  Entry(TxId id, int sizeBytes, long sequence, int retried, Instant acceptedAt) {
    this(id, sizeBytes, sequence, retried, acceptedAt, OutboxAccount.NONE);
  }

  Entry(
      TxId id,
      int sizeBytes,
      long sequence,
      int retried,
      Instant acceptedAt,
      OutboxAccount account) {
    this.account = account;
    this.id = id;
    this.sizeBytes = sizeBytes;
    this.sequence = sequence;
    this.retried = retried;
    this.receipt = new Holders(acceptedAt);
    this.dueAt = acceptedAt;
  }

  /** Restores an entry with those of its acknowledgements that still count. */
  static Entry of(StoredState.OutboxRow row, List<Holder> holders) {
    Entry entry =
        new Entry(
            row.id(),
            row.sizeBytes(),
            row.sequence(),
            row.retried(),
            row.acceptedAt(),
            row.account());
    entry.restored = true;
    entry.hasWaited = true;
    entry.hasSpread = !holders.isEmpty();
    entry.attempts = row.attempts();
    entry.firstAttempt = row.firstAttempt();
    entry.lastReason = row.lastReason();
    holders.forEach(holder -> entry.receipt.custody(holder.peer(), holder.group(), holder.since()));
    return entry;
  }

  /** Whether the spill can describe it, and no caller holds on to this object. */
  boolean isDeferrable() {
    return isDurable()
        && attempts == 0
        && retried == 0
        && waitingBatches == 0
        && strictUntil.isEmpty()
        && !staysInMemory;
  }

  /** Describes a {@link #isDeferrable deferrable} entry for the store. */
  StoredState.OutboxRow asRow(Function<PeerId, NetGroup> groupOf) {
    return new StoredState.OutboxRow(
        id,
        sizeBytes,
        sequence,
        receipt.acceptedAt,
        0,
        Optional.empty(),
        Optional.empty(),
        "",
        0,
        receipt.acknowledgements(groupOf),
        account);
  }

  Report.WaitingRow asWaitingRow(PeerSnapshot peers) {
    return new Report.WaitingRow(
        id,
        sizeBytes,
        sequence,
        receipt.acceptedAt,
        stage(),
        attempts,
        receipt.custody(),
        nextAttempt(),
        reason(peers));
  }

  boolean isDurable() {
    return sequence != NOT_DURABLE;
  }

  Announcement announcement() {
    return new Announcement(id, sizeBytes);
  }

  DeadLetter dead(Instant now) {
    return new DeadLetter(
        id,
        sizeBytes,
        sequence,
        receipt.acceptedAt,
        attempts,
        firstAttempt.orElse(now),
        now,
        lastReason,
        retried);
  }

  void refusedBy(PeerId peer) {
    refusers = refusers.isEmpty() ? new LinkedHashSet<>() : refusers;
    refusers.add(peer);
  }

  /** A peer that refused it has it now, or has left. */
  void notRefusedBy(PeerId peer) {
    if (!refusers.isEmpty()) {
      refusers.remove(peer);
    }
  }

  /** Peers that ever refused it: they do not count as peers that could hold it. */
  Set<PeerId> refusers() {
    return refusers;
  }

  /** Whether it only waits for a peer or for room, without a deadline. */
  boolean isIdle() {
    return phase == Phase.HELD_BACK || phase == Phase.READY || phase == Phase.WAITING;
  }

  /** Whether it waits for a peer that neither a link nor a relay reaches. */
  boolean isPeerMissing(PeerSnapshot peers) {
    return phase == Phase.WAITING
        && peers.behindRelays().stream()
            .filter(peers::countsForCustody)
            .allMatch(member -> receipt.hasCustody(member) || refusers.contains(member));
  }

  /** Why it is still in the outbox, as text; empty during a first attempt. */
  String reason(PeerSnapshot peers) {
    if (phase != Phase.WAITING || receipt.custody() == 0) {
      return lastReason;
    }
    String holders = receipt.custody() == 1 ? "1 peer" : receipt.custody() + " peers";
    return "stored by "
        + holders
        + (isPeerMissing(peers)
            ? "; waiting for a missing peer"
            : "; waiting for another to confirm its copy");
  }

  Report.Stage stage() {
    return switch (phase) {
      case HELD_BACK, READY, WAITING, BACKOFF -> Report.Stage.QUEUED;
      case OFFERED -> Report.Stage.OFFERED;
      case CONFIRMING -> Report.Stage.CONFIRMING;
    };
  }

  Optional<Instant> nextAttempt() {
    return phase == Phase.BACKOFF ? Optional.of(dueAt) : Optional.empty();
  }
}
