package dev.sorcha.peer.core.outbox;

import dev.sorcha.peer.core.boundary.Holder;
import dev.sorcha.peer.core.boundary.Report;
import dev.sorcha.peer.core.model.NetGroup;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.outbox.ContactTimes.Fact;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The peers that are known to have one of this node's submissions. It grows by at most one row per
 * reachable peer.
 */
final class Holders {

  final Instant acceptedAt;
  Optional<Instant> releasedAt = Optional.empty();

  private final ContactTimes contacts = new ContactTimes();
  private int custody;
  private @Nullable NetGroup firstGroup;
  private boolean hasMoreGroups;
  private boolean hasEcho;
  private boolean wasAnnounced;

  Holders(Instant acceptedAt) {
    this.acceptedAt = acceptedAt;
  }

  void told(PeerId peer, Instant now) {
    int row = contacts.row(peer);
    if (!contacts.note(row, Fact.TOLD, now)) {
      contacts.note(row, Fact.TOLD_AGAIN, now);
    }
    wasAnnounced = true;
  }

  void fetched(PeerId peer, Instant now) {
    contacts.note(contacts.row(peer), Fact.FETCHED, now);
  }

  /** A peer has found the transaction invalid, and so has not kept what it fetched. */
  void rejected(PeerId peer) {
    if (isContact(peer)) {
      contacts.forget(peer, Fact.FETCHED);
    }
  }

  /** Notes an acknowledgement. Returns whether it is new. */
  boolean custody(PeerId peer, NetGroup group, Instant now) {
    if (!contacts.note(contacts.row(peer), Fact.CUSTODY, now)) {
      return false;
    }
    custody++;
    if (firstGroup == null) {
      firstGroup = group;
    } else if (!firstGroup.equals(group)) {
      hasMoreGroups = true;
    }
    return true;
  }

  /** A peer's acknowledgement does not count any more. */
  void withdraw(PeerId peer, Function<PeerId, NetGroup> groupOf) {
    if (!hasCustody(peer)) {
      return;
    }
    contacts.forget(peer, Fact.CUSTODY);
    List<NetGroup> groups =
        holders().stream().filter(this::hasCustody).map(groupOf).distinct().toList();
    custody--;
    firstGroup = groups.isEmpty() ? null : groups.getFirst();
    hasMoreGroups = groups.size() > 1;
  }

  /**
   * Notes an announcement by the peer. It shows that the transaction spreads only if the peer did
   * not get it from this node.
   */
  void announced(PeerId peer, Instant now) {
    boolean isUnheardOf =
        !contacts.is(peer, Fact.TOLD)
            && !contacts.is(peer, Fact.FETCHED)
            && !contacts.is(peer, Fact.CUSTODY);
    if (contacts.note(contacts.row(peer), Fact.ECHOED, now)) {
      hasEcho |= isUnheardOf;
    }
  }

  boolean wasAnnounced() {
    return wasAnnounced;
  }

  boolean isTold(PeerId peer) {
    return contacts.is(peer, Fact.TOLD);
  }

  /** Whether the peer was first notified before this time. */
  boolean wasToldBefore(PeerId peer, Instant time) {
    return isBefore(peer, Fact.TOLD, time);
  }

  /** Whether the peer acknowledged its copy before this time. */
  boolean acknowledgedBefore(PeerId peer, Instant time) {
    return isBefore(peer, Fact.CUSTODY, time);
  }

  private boolean isBefore(PeerId peer, Fact fact, Instant time) {
    int row = contacts.find(peer);
    Instant since = row == ContactTimes.NONE ? null : contacts.since(row, fact);
    return since != null && since.isBefore(time);
  }

  /** Whether the peer was notified more than once. */
  boolean isToldAgain(PeerId peer) {
    return contacts.is(peer, Fact.TOLD_AGAIN);
  }

  boolean hasCustody(PeerId peer) {
    return contacts.is(peer, Fact.CUSTODY);
  }

  /** Number of these peers that were notified, or showed that they have the transaction. */
  int contacts(Predicate<PeerId> which) {
    int count = 0;
    for (int row = 0; row < contacts.size(); row++) {
      count += which.test(contacts.peer(row)) ? 1 : 0;
    }
    return count;
  }

  boolean hasContacts() {
    return contacts.size() > 0;
  }

  boolean isFetched(PeerId peer) {
    return contacts.is(peer, Fact.FETCHED);
  }

  boolean isContact(PeerId peer) {
    return contacts.find(peer) != ContactTimes.NONE;
  }

  int custody() {
    return custody;
  }

  /** Peers that acknowledged a copy on disk. */
  List<PeerId> acknowledgers() {
    List<PeerId> acknowledgers = new ArrayList<>(custody);
    for (int row = 0; row < contacts.size(); row++) {
      if (contacts.since(row, Fact.CUSTODY) != null) {
        acknowledgers.add(contacts.peer(row));
      }
    }
    return acknowledgers;
  }

  /** The acknowledgements, for the store. */
  List<Holder> acknowledgements(Function<PeerId, NetGroup> groupOf) {
    List<Holder> found = new ArrayList<>(custody);
    for (int row = 0; row < contacts.size(); row++) {
      Instant since = contacts.since(row, Fact.CUSTODY);
      if (since != null) {
        PeerId peer = contacts.peer(row);
        // A peer that has gone since may have no known address.
        NetGroup group = hasMoreGroups || firstGroup == null ? groupOf.apply(peer) : firstGroup;
        found.add(new Holder(peer, group, since));
      }
    }
    return found;
  }

  /** Peers that fetched the transaction, or showed that they have it. */
  List<PeerId> holders() {
    List<PeerId> holders = new ArrayList<>();
    for (int row = 0; row < contacts.size(); row++) {
      if (contacts.since(row, Fact.FETCHED) != null
          || contacts.since(row, Fact.CUSTODY) != null
          || contacts.since(row, Fact.ECHOED) != null) {
        holders.add(contacts.peer(row));
      }
    }
    return holders;
  }

  /** Number of net groups with a peer that took custody, counted up to 2. */
  int custodyGroups() {
    return hasMoreGroups ? 2 : firstGroup == null ? 0 : 1;
  }

  boolean hasEcho() {
    return hasEcho;
  }

  List<Report.PeerTrace> traces() {
    List<Report.PeerTrace> traces = new ArrayList<>();
    for (int row = 0; row < contacts.size(); row++) {
      traces.add(
          new Report.PeerTrace(
              contacts.peer(row),
              since(row, Fact.TOLD),
              since(row, Fact.FETCHED),
              since(row, Fact.CUSTODY),
              since(row, Fact.ECHOED)));
    }
    return traces;
  }

  private Optional<Instant> since(int row, Fact fact) {
    return Optional.ofNullable(contacts.since(row, fact));
  }
}
