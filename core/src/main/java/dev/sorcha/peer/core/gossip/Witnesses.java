package dev.sorcha.peer.core.gossip;

import dev.sorcha.peer.core.model.PeerId;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.random.RandomGenerator;

/**
 * Neighbours that get announcements of transactions that their origin should have pushed to all
 * peers: a uniform random sample.
 *
 * <p>Rationale: one announcement is enough where an origin has no link to a peer, or died in the
 * middle of its pushes. Announcements to all peers would cost a message on every link of the
 * network, whatever the load (design/adr/0035). With a sample of n, one node in e<sup>n</sup> gets
 * no announcement, and reconciliation finds the transaction.
 */
final class Witnesses {

  private final int max;
  private final RandomGenerator random;
  private final LinkedHashSet<PeerId> sample = new LinkedHashSet<>();

  /**
   * @param max size of the sample, given enough neighbours
   */
  Witnesses(int max, RandomGenerator random) {
    this.max = max;
    this.random = random;
  }

  /**
   * Reservoir sampling (Vitter 1985, algorithm R): late links are as likely in the sample as early
   * ones.
   *
   * @param neighbours number of neighbours, including this one
   */
  void onPeerUp(PeerId peer, int neighbours) {
    if (sample.size() < max) {
      sample.add(peer);
    } else if (random.nextInt(neighbours) < max) {
      sample.remove(List.copyOf(sample).get(random.nextInt(max)));
      sample.add(peer);
    }
  }

  /**
   * @param left the neighbours without this one
   */
  void onPeerDown(PeerId peer, Iterable<PeerId> left) {
    if (!sample.remove(peer)) {
      return;
    }
    List<PeerId> others = new ArrayList<>();
    for (PeerId other : left) {
      if (!sample.contains(other)) {
        others.add(other);
      }
    }
    if (!others.isEmpty()) {
      sample.add(others.get(random.nextInt(others.size())));
    }
  }

  /** The current sample. */
  Collection<PeerId> sample() {
    return sample;
  }
}
