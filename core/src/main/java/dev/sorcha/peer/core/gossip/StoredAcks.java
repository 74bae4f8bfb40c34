package dev.sorcha.peer.core.gossip;

import dev.sorcha.peer.core.model.CompactSet;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.model.TxId;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;

/**
 * Acknowledges copies to the peers that asked for it, only after the store's next fsync: a power
 * cut could undo a commit. Bounded by the bodies on their way to the disk and those committed
 * between two fsyncs, which are at most a second apart.
 */
public final class StoredAcks {

  /** As many of the smallest bodies as fill the credit of a peer. */
  private static final int MAX_URGENT = 8_192;

  private final Neighbours neighbours;
  private final Holdings holdings;

  /** On its way to the disk, with the peers that want an acknowledgement. */
  private final LinkedHashMap<TxId, CompactSet<PeerId>> uncommitted = new LinkedHashMap<>();

  /** Committed but not flushed, with the peers that want an acknowledgement. */
  private LinkedHashMap<TxId, CompactSet<PeerId>> unflushed = new LinkedHashMap<>();

  /**
   * Transactions whose submitter waits for an acknowledgement, until they have one; the oldest is
   * forgotten first.
   */
  private final LinkedHashSet<TxId> urgent = new LinkedHashSet<>();

  /** Whether the store flushes at once for an urgent body. */
  private boolean isUrgentFlushDue;

  StoredAcks(Neighbours neighbours, Holdings holdings) {
    this.neighbours = neighbours;
    this.holdings = holdings;
  }

  /**
   * A submitter waits for this node's acknowledgement of a transaction, which follows in this
   * batch.
   */
  public void onUrgent(TxId id) {
    urgent.add(id);
    if (urgent.size() > MAX_URGENT) {
      urgent.removeFirst();
    }
  }

  /** Notes that a body goes to the disk. Returns whether a submitter waits for its fsync. */
  boolean onSaving(TxId id) {
    boolean isUrgent = urgent.contains(id);
    isUrgentFlushDue |= isUrgent;
    return isUrgent;
  }

  /** Whether a flush is on its way that further urgent bodies can share. */
  public boolean isUrgentFlushDue() {
    return isUrgentFlushDue;
  }

  /**
   * Notes a commit.
   *
   * @param wantCustody the peers that asked before the body was here
   */
  void onKept(TxId id, Collection<PeerId> wantCustody) {
    CompactSet<PeerId> meanwhile = uncommitted.remove(id);
    CompactSet<PeerId> waiting = meanwhile == null ? new CompactSet<>() : meanwhile;
    wantCustody.forEach(waiting::add);
    CompactSet<PeerId> earlier = unflushed.put(id, waiting);
    if (earlier != null) {
      earlier.forEach(waiting::add);
    }
  }

  /** Acknowledges an own submission to the peers to which the same bytes were submitted. */
  void onOwnFlushed(TxId id) {
    CompactSet<PeerId> waiting = uncommitted.remove(id);
    if (waiting != null) {
      waiting.forEach(peer -> confirm(peer, id));
    }
  }

  /** Notes a failed save. Returns the peers that must ask for the acknowledgement again. */
  List<PeerId> onSaveFailed(TxId id) {
    List<PeerId> waiting = new ArrayList<>();
    Optional.ofNullable(uncommitted.remove(id)).ifPresent(peers -> peers.forEach(waiting::add));
    return waiting;
  }

  /** Notes an fsync: all waiting peers get their acknowledgement. */
  public void onFlushed() {
    isUrgentFlushDue = false;
    if (!unflushed.isEmpty()) {
      unflushed.forEach((id, waiting) -> waiting.forEach(peer -> confirm(peer, id)));
      urgent.removeAll(unflushed.keySet());
      // Clearing the table would take as long after a few bodies as after the most there ever were.
      unflushed = new LinkedHashMap<>();
    }
  }

  /**
   * A peer wants an acknowledgement.
   *
   * @return whether the bytes are being written, so that it follows their fsync
   */
  boolean onWanted(PeerId peer, TxId id) {
    CompactSet<PeerId> waiting = unflushed.get(id);
    if (waiting == null && holdings.isSaving(id)) {
      waiting = uncommitted.computeIfAbsent(id, _ -> new CompactSet<>());
    }
    if (waiting != null) {
      waiting.add(peer);
    }
    return waiting != null;
  }

  /** Whether bytes that the store has just verified are flushed. */
  public boolean mayConfirm(TxId id) {
    return !unflushed.containsKey(id) && !holdings.isSaving(id);
  }

  /** The store has verified bytes that were flushed earlier. */
  void onVerified(PeerId peer, TxId id) {
    confirm(peer, id);
    urgent.remove(id);
  }

  /** Acknowledges to a peer that a transaction is on the disk. */
  void confirm(PeerId peer, TxId id) {
    if (neighbours.contains(peer)) {
      neighbours.get(peer).acks().add(id, urgent.contains(id));
    }
  }
}
