package dev.sorcha.peer.core.outbox;

import dev.sorcha.peer.core.model.NetGroup;
import dev.sorcha.peer.core.model.PeerId;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

/** Decides when enough peers hold a transaction. */
final class CustodyRule {

  private final int wantedPeers;
  private final PeerSnapshot knownPeers;

  CustodyRule(int wantedPeers, PeerSnapshot knownPeers) {
    this.wantedPeers = wantedPeers;
    this.knownPeers = knownPeers;
  }

  /**
   * Two peers are enough, in two net groups if there are two. If fewer peers could hold it, all of
   * them must.
   */
  boolean isHeldByEnough(Holders receipt, Set<PeerId> refusers) {
    int custody = receipt.custody();
    if (custody == 0) {
      return false;
    }
    int wanted =
        custody >= wantedPeers ? wantedPeers : Math.min(wantedPeers, possible(receipt, refusers));
    int groups = Math.min(wanted, knownPeers.groups());
    return custody >= wanted && (groups < 2 || receipt.custodyGroups() >= 2);
  }

  /** Whether too few peers have it, and the reachable ones cannot make up the number. */
  boolean needsMoreHolders(Holders receipt, Set<PeerId> refusers) {
    int custody = receipt.custody();
    return custody > 0 && custody < wantedPeers && custody + open(receipt, refusers) < wantedPeers;
  }

  /**
   * Peers whose copies a submitter waits for: twice as many as are enough, at random, and half of
   * them from other net groups than the first. All others flush in their own time, because many
   * nodes may share a disk.
   */
  List<PeerId> quorum(RandomGenerator random) {
    List<PeerId> peers =
        new ArrayList<>(
            knownPeers.reachable().stream().filter(knownPeers::countsForCustody).toList());
    int max = 2 * wantedPeers;
    if (peers.size() <= max) {
      return peers;
    }
    Collections.shuffle(peers, random);
    NetGroup first = knownPeers.groupOf(peers.getFirst());
    List<PeerId> quorum = new ArrayList<>(max);
    peers.stream()
        .filter(peer -> !knownPeers.groupOf(peer).equals(first))
        .limit(wantedPeers)
        .forEach(quorum::add);
    peers.removeAll(quorum);
    quorum.addAll(peers.subList(0, max - quorum.size()));
    return quorum;
  }

  /**
   * Number of peers that could hold it, counted up to those that are wanted. A node without known
   * peers cannot tell, and assumes enough.
   */
  private int possible(Holders receipt, Set<PeerId> refusers) {
    int peers = knownPeers.peers();
    if (peers == 0 || peers - refusers.size() >= wantedPeers) {
      return wantedPeers;
    }
    // A peer that holds or has refused it may have been evicted since.
    long answered =
        Stream.concat(receipt.acknowledgers().stream(), refusers.stream())
            .filter(knownPeers::isCounted)
            .count();
    return receipt.custody() + Math.max(peers - (int) answered, open(receipt, refusers));
  }

  /** Number of reachable peers that may still take it, counted up to those that are wanted. */
  private int open(Holders receipt, Set<PeerId> refusers) {
    return (int)
        knownPeers.reachable().stream()
            .filter(peer -> !receipt.hasCustody(peer) && !refusers.contains(peer))
            .filter(knownPeers::countsForCustody)
            .limit(wantedPeers)
            .count();
  }

  /**
   * If the network has more peers than were notified, another peer must announce the transaction.
   * If every reachable peer was notified, custody of most of them is enough.
   */
  boolean isConfirmed(Holders receipt) {
    if (receipt.hasEcho() || knownPeers.peers() <= receipt.contacts(knownPeers::countsForCustody)) {
      return true;
    }
    List<PeerId> reachable =
        knownPeers.reachable().stream().filter(knownPeers::countsForCustody).toList();
    return reachable.stream().allMatch(receipt::isContact)
        && 2 * reachable.stream().filter(receipt::hasCustody).count() > reachable.size();
  }
}
