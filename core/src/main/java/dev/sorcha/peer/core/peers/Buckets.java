package dev.sorcha.peer.core.peers;

import dev.sorcha.peer.core.model.NetGroup;
import java.util.ArrayList;
import java.util.List;

/**
 * One half of the peer table: buckets of {@value #SLOTS} rows. A secret key decides the bucket of a
 * row. An owner, such as a net group, can reach only a few buckets, which bounds its part of the
 * table (Heilman and others 2015).
 */
final class Buckets {

  static final int SLOTS = 8;

  /** Attempts to find a second bucket that differs from the first. */
  private static final int MAX_DRAWS = 5;

  private final List<List<PeerRecord>> buckets = new ArrayList<>();
  private final BucketHash hash;
  private final int salt;

  /**
   * @param count number of buckets
   * @param salt gives the halves of a table different buckets
   */
  Buckets(int count, BucketHash hash, int salt) {
    this.hash = hash;
    this.salt = salt;
    for (int i = 0; i < count; i++) {
      buckets.add(new ArrayList<>(0));
    }
  }

  /**
   * The bucket for a row of this owner. The bucket may be full.
   *
   * @param perOwner number of buckets that this owner can reach
   */
  List<PeerRecord> of(NetGroup owner, String member, int perOwner) {
    return buckets.get(bucketIndex(owner, member, perOwner));
  }

  private int bucketIndex(NetGroup owner, String member, int perOwner) {
    int which = hash.of(owner.name() + '|' + member, salt, perOwner);
    return hash.of(owner.name() + '#' + which, salt, buckets.size());
  }

  /**
   * The two buckets for a row, the emptier one first. Both are the same only if the owner can reach
   * hardly any other.
   *
   * <p>Rationale: with one choice, a few buckets are full long before the rest, and 3 of 100 peers
   * of a young network found no slot. The second choice does not extend the reach of an owner (Azar
   * and others 1999).
   */
  List<List<PeerRecord>> bothOf(NetGroup owner, String member, int perOwner) {
    int first = bucketIndex(owner, member, perOwner);
    int second = first;
    // Of 64 buckets and 32 names for them, one row in 20 would have a single choice.
    for (int draw = 1; second == first && draw <= MAX_DRAWS; draw++) {
      second = bucketIndex(owner, member + "'".repeat(draw), perOwner);
    }
    List<PeerRecord> one = buckets.get(first);
    List<PeerRecord> other = buckets.get(second);
    return other.size() < one.size() ? List.of(other, one) : List.of(one, other);
  }

  static boolean isFull(List<PeerRecord> bucket) {
    return bucket.size() >= SLOTS;
  }
}
