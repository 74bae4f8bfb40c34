package dev.sorcha.peer.core.gossip;

import dev.sorcha.peer.core.boundary.Effects;
import dev.sorcha.peer.core.model.Check;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.model.TxId;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.function.IntSupplier;
import java.util.function.ToLongFunction;

/**
 * The reachable peers, one per link or route. Decides when collected messages go out: at the end of
 * the batch, or with a list that is due later.
 *
 * <p>Invariant: the subsets and the count of those that take pushes match the neighbours.
 */
final class Neighbours {

  private final PushConfig config;
  private final IntSupplier known;
  private final DeferredAnnouncements deferred;
  private final LinkedHashMap<PeerId, Neighbour> neighbours = new LinkedHashMap<>();

  /** Leaves are found by their IDs, but they are neither counted nor offered anything. */
  private final LinkedHashMap<PeerId, Neighbour> leaves = new LinkedHashMap<>();

  /** Neighbours that want every new body pushed at once. */
  private final LinkedHashSet<Neighbour> wantingAll = new LinkedHashSet<>();

  private boolean pushing = true;

  /** Number of neighbours that take pushes. */
  private int takers;

  /** Neighbours that the end of this batch flushes. */
  private final List<Neighbour> marked = new ArrayList<>();

  /** Neighbours with a list that waits. */
  private final LinkedHashSet<Neighbour> listing = new LinkedHashSet<>();

  /** When the first of those lists is due. */
  private Instant listsDueAt = Instant.MAX;

  /** Peers with dropped announcements, see {@link #takeOverflowed}. */
  private final LinkedHashSet<PeerId> overflowed = new LinkedHashSet<>();

  /**
   * @param known number of known peers, reachable or not
   */
  Neighbours(PushConfig config, IntSupplier known) {
    this.config = config;
    this.known = known;
    this.deferred = new DeferredAnnouncements(config.spareTime());
  }

  /** Whether this node pushes bodies to neighbours that grant credit. */
  void setPushing(boolean on) {
    pushing = on;
    neighbours.values().forEach(neighbour -> neighbour.pushes().setEnabled(on));
    takers = (int) neighbours.values().stream().filter(Neighbour::takesPushes).count();
  }

  /** Adds a reachable peer with a fresh state. Returns whether it was unreachable before. */
  boolean add(PeerId peer, boolean streams) {
    Neighbour added = new Neighbour(peer, streams, config, marked::add);
    added.pushes().setEnabled(pushing);
    Neighbour before = neighbours.put(peer, added);
    if (before != null) {
      forget(before);
    }
    return before == null;
  }

  void addLeaf(PeerId leaf) {
    remove(leaf);
    leaves.put(leaf, new Neighbour(leaf, true, config, marked::add));
  }

  /** Removes an unreachable peer. Returns its state if it was reachable and is not a leaf. */
  Optional<Neighbour> remove(PeerId peer) {
    Optional.ofNullable(leaves.remove(peer)).ifPresent(this::forget);
    Neighbour gone = neighbours.remove(peer);
    if (gone != null) {
      forget(gone);
    }
    return Optional.ofNullable(gone);
  }

  private void forget(Neighbour gone) {

    listing.remove(gone);
    wantingAll.remove(gone);
    takers -= gone.takesPushes() ? 1 : 0;
  }

  /** A peer grants credit for pushes. */
  void onCredit(PeerId peer, boolean eager, long bytes) {
    Neighbour neighbour = neighbours.get(peer);
    if (neighbour == null) {
      return;
    }
    boolean took = neighbour.takesPushes();
    neighbour.pushes().onCredit(eager, bytes);
    takers += !took && neighbour.takesPushes() ? 1 : 0;
    if (eager) {
      wantingAll.add(neighbour);
    } else {
      wantingAll.remove(neighbour);
    }
  }

  boolean contains(PeerId peer) {
    return neighbours.containsKey(peer) || leaves.containsKey(peer);
  }

  boolean isLeaf(PeerId peer) {
    return leaves.containsKey(peer);
  }

  Optional<Neighbour> find(PeerId peer) {
    Neighbour found = neighbours.get(peer);
    return Optional.ofNullable(found == null ? leaves.get(peer) : found);
  }

  /** The neighbour, which must be present. */
  Neighbour get(PeerId peer) {
    return find(peer).orElseThrow();
  }

  /** All neighbours, in order of arrival. */
  Collection<Neighbour> all() {
    return neighbours.values();
  }

  Collection<PeerId> ids() {
    return neighbours.keySet();
  }

  /** Neighbours that want every new body pushed at once. */
  Collection<Neighbour> wantingAll() {
    return wantingAll;
  }

  int size() {
    return neighbours.size();
  }

  /** Number of known peers, reachable or not. */
  int known() {
    return known.getAsInt();
  }

  /** Number of the other nodes, as far as this node can tell. */
  int others() {
    return Math.max(size(), known());
  }

  /** Whether nearly all known peers are neighbours. */
  boolean areNearlyAll() {
    return isNearlyAll(size(), known());
  }

  /**
   * Whether these are at least nine tenths. A guess: one unreachable peer must not change how all
   * others behave.
   */
  static boolean isNearlyAll(int some, int all) {
    return some * 10 >= all * 9;
  }

  boolean allTakePushes() {
    return takers == neighbours.size();
  }

  /** Announcements held back, sent only if the origin disconnects. */
  DeferredAnnouncements deferred() {
    return deferred;
  }

  /** Withdraws all messages about a transaction that have not gone out. */
  void withdraw(TxId id) {
    deferred.withdraw(id);
    neighbours.values().forEach(neighbour -> neighbour.withdraw(id));
  }

  /**
   * Sends collected messages, and the lists that are due.
   *
   * @return the transactions announced or pushed by that, per peer
   */
  List<Told> flush(Instant now, Effects out) {
    if (!listsDueAt.isAfter(now)) {
      listing.forEach(Neighbour::mark);
      listing.clear();
      listsDueAt = Instant.MAX;
    }
    List<Told> told = new ArrayList<>();
    List<Neighbour> due = List.copyOf(marked);
    marked.clear();
    for (Neighbour neighbour : due) {
      if (!neighbour.equals(find(neighbour.id()).orElse(null))) {
        continue;
      }
      List<TxId> ids = neighbour.flush(neighbours.size(), now, out);
      if (!ids.isEmpty()) {
        told.add(new Told(neighbour.id(), ids));
      }
      Instant next = neighbour.dueAt(neighbours.size());
      if (next.isAfter(now) && next.isBefore(Instant.MAX)) {
        listing.add(neighbour);
        listsDueAt = next.isBefore(listsDueAt) ? next : listsDueAt;
      }
      if (neighbour.takeDropped()) {
        overflowed.add(neighbour.id());
      }
    }
    return told;
  }

  /** When the next list is due; {@link Instant#MAX} if none waits. */
  Instant listsDueAt() {
    return listsDueAt;
  }

  /** An announcement of a peer was dropped. */
  void onLeftOut(PeerId peer) {
    overflowed.add(peer);
  }

  /**
   * Takes the peers with which announcements were dropped since the last call, because a bound was
   * reached. This node must reconcile with them.
   */
  List<PeerId> takeOverflowed() {
    List<PeerId> taken = List.copyOf(overflowed);
    overflowed.clear();
    return taken;
  }

  /**
   * @param saving gives the cost of a peer's pushed bodies that are on their way to the disk
   */
  void checkInvariants(ToLongFunction<Neighbour> saving) {
    int open = 0;
    for (Neighbour neighbour : neighbours.values()) {
      neighbour.checkInvariants(saving.applyAsLong(neighbour), listing.contains(neighbour));
      open += neighbour.takesPushes() ? 1 : 0;
      Check.invariant(
          wantingAll.contains(neighbour) == neighbour.pushes().wantsAll(),
          "the eager neighbours are known");
    }
    Check.invariant(takers == open, "the neighbours that take pushes are counted");
  }
}
