package dev.sorcha.peer.core.peers;

import dev.sorcha.peer.core.model.NetGroup;
import dev.sorcha.peer.core.model.PeerAddress;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.model.PeerInfo;
import java.time.Instant;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;

/**
 * The peers that this node knows, at most {@code maxPeers}, in two halves of buckets.
 *
 * <pre>
 *   heard of ──┐                    ┌──────── answers where it listens ───────┐
 *              ├──► NEW ────────────┤                                          ├──► TRIED
 *   claims ────┘   by teller's group └─ its bucket is full: the one there ─────┘   by own group
 *                                       longest unseen is checked, and stays if it answers
 * </pre>
 *
 * <p>A source that names many peers can fill only a few buckets of NEW. An attacker with many
 * addresses in few net groups can fill only a few of TRIED. No claim pushes a row out of TRIED.
 * Rows that cannot be dialled are in no bucket and last as long as their peer is there.
 */
final class PeerTable {

  /** Buckets of TRIED that one net group can reach. */
  static final int TRIED_PER_GROUP = 4;

  /** Buckets of NEW that hearsay from one net group can reach. */
  static final int NEW_PER_TELLER = 8;

  /**
   * Buckets of NEW that hearsay from a bootstrap node can reach: a quarter of the table. The node
   * knows most of a young network, and an operator has chosen it.
   */
  static final int NEW_PER_BOOTSTRAP = 32;

  private static final int NEW_SALT = 1;
  private static final int TRIED_SALT = 2;

  private final int maxPeers;
  private final PeerId self;
  private Buckets fresh;
  private Buckets tried;
  private final LinkedHashMap<PeerId, PeerRecord> rows = new LinkedHashMap<>();
  private final Map<NetGroup, Integer> bySource = new LinkedHashMap<>();

  /** The same rows, in the order left by the last random draws. */
  private final DrawList all = new DrawList(0);

  /** Rows that have answered at their own address: few, in a large network. */
  private final DrawList answered = new DrawList(1);

  private final LinkedHashSet<PeerId> changed = new LinkedHashSet<>();
  private final LinkedHashSet<PeerId> gone = new LinkedHashSet<>();

  PeerTable(int maxPeers, PeerId self) {
    this.maxPeers = maxPeers;
    this.self = self;
    useKey(0);
  }

  /**
   * Sets the secret of the buckets, before the first row.
   *
   * @throws IllegalStateException if there are rows
   */
  void useKey(long key) {
    if (!rows.isEmpty()) {
      throw new IllegalStateException("rows: " + rows.size() + " (expected: 0)");
    }
    BucketHash hash = new BucketHash(key);
    // Each half holds half of the rows, and a little more: 64 buckets for 1,000 rows.
    int min = Math.max(1, (maxPeers + 2 * Buckets.SLOTS - 1) / (2 * Buckets.SLOTS));
    int count = Integer.highestOneBit(2 * min - 1);
    fresh = new Buckets(count, hash, NEW_SALT);
    tried = new Buckets(count, hash, TRIED_SALT);
  }

  int size() {
    return rows.size();
  }

  boolean isFull() {
    return rows.size() >= maxPeers;
  }

  Collection<PeerRecord> rows() {
    return rows.values();
  }

  Optional<PeerRecord> find(PeerId id) {
    return Optional.ofNullable(rows.get(id));
  }

  List<PeerRecord> at(PeerAddress address) {
    NetGroup group = NetGroup.of(address);
    return rows.values().stream()
        .filter(row -> row.info.port() == address.port() && row.group().equals(group))
        .filter(row -> row.address().equals(Optional.of(address)))
        .toList();
  }

  /**
   * Adds a peer known by hearsay.
   *
   * @return the new row; empty if the peer was known or there is no slot for it
   */
  Optional<PeerRecord> heard(
      PeerInfo info, NetGroup teller, boolean fromBootstrap, Instant now, Instant checkAt) {
    if (info.id().equals(self) || rows.containsKey(info.id()) || isFull()) {
      return Optional.empty();
    }
    // Any source may fill at most a quarter of the table.
    if (bySource.getOrDefault(teller, 0) >= Math.max(1, maxPeers / 4)) {
      return Optional.empty();
    }
    PeerRecord row = new PeerRecord(info, teller, now, checkAt);
    row.fromBootstrap = fromBootstrap;
    return placed(row) ? Optional.of(row) : Optional.empty();
  }

  /**
   * Adds or updates a peer that described itself on a connection that proves its key.
   *
   * @return the row, unless there is no slot for it
   */
  Optional<PeerRecord> claimed(PeerInfo info, NetGroup from, Instant now, Instant checkAt) {
    PeerRecord known = rows.get(info.id());
    if (known != null) {
      known.firstHand = true;
      renew(known, info);
      return find(info.id());
    }
    if (info.id().equals(self) || (isFull() && !dropHearsay())) {
      return Optional.empty();
    }
    PeerRecord row = new PeerRecord(info, from, now, checkAt);
    row.firstHand = true;
    return placed(row) ? Optional.of(row) : Optional.empty();
  }

  /**
   * Adds or updates a peer that this node dialled. Its answer qualifies it for TRIED, so it needs
   * no slot in NEW.
   */
  Optional<PeerRecord> met(PeerInfo info, NetGroup from, Instant now, Instant checkAt) {
    Optional<PeerRecord> placed = claimed(info, from, now, checkAt);
    if (placed.isPresent() || info.id().equals(self) || isFull()) {
      return placed;
    }
    PeerRecord row = new PeerRecord(info, from, now, checkAt);
    if (Buckets.isFull(tried.of(row.group(), info.id().hex(), TRIED_PER_GROUP))) {
      return Optional.empty();
    }
    row.firstHand = true;
    include(row);
    var _ = reached(row);
    return Optional.of(row);
  }

  /** Updates a row. A peer that stops naming its address keeps the last one. */
  private void renew(PeerRecord row, PeerInfo info) {
    Optional<PeerAddress> before = row.address();
    if (info.address().isEmpty() && before.isPresent()) {
      row.renew(info.at(before.get()));
    } else {
      row.renew(info);
    }
    if (!row.address().equals(before)) {
      // Checks of the old address say nothing about the new one.
      leaveBucket(row);
      answered.remove(row);
      row.reachedAt = Optional.empty();
      if (!enterFresh(row)) {
        remove(row);
        return;
      }
    }
    touch(row);
  }

  private boolean placed(PeerRecord row) {
    if (!enterFresh(row)) {
      return false;
    }
    include(row);
    return true;
  }

  private void include(PeerRecord row) {
    all.add(row);
    rows.put(row.info.id(), row);
    bySource.merge(row.source, 1, Integer::sum);
    touch(row);
  }

  private boolean enterFresh(PeerRecord row) {
    if (!row.info.hasAddress()) {
      return true;
    }
    int max = row.fromBootstrap ? NEW_PER_BOOTSTRAP : NEW_PER_TELLER;
    List<List<PeerRecord>> both = fresh.bothOf(row.source, row.group().name(), max);
    List<PeerRecord> bucket = both.getFirst();
    if (Buckets.isFull(bucket)) {
      Optional<PeerRecord> worst =
          both.stream()
              .flatMap(List::stream)
              .filter(it -> isWorse(it, row))
              .reduce((a, b) -> isWorse(b, a) ? b : a);
      if (worst.isEmpty()) {
        return false;
      }
      bucket = Objects.requireNonNull(worst.get().bucket);
      remove(worst.get());
    }
    bucket.add(row);
    row.bucket = bucket;
    row.tried = false;
    return true;
  }

  /**
   * Whether one row must give way to another. Failing rows give way to others, and hearsay to a
   * peer's own claim.
   */
  private static boolean isWorse(PeerRecord one, PeerRecord other) {
    if (one.reachedAt.isPresent()) {
      return false;
    }
    return one.firstHand == other.firstHand ? one.failures > other.failures : other.firstHand;
  }

  /**
   * Moves a peer that answered at its own address into TRIED.
   *
   * @return if the bucket is full, the row to check; {@link #demote} it if it does not answer
   */
  Optional<PeerRecord> reached(PeerRecord row) {
    touch(row);
    answered.add(row);
    if (row.tried || !row.info.hasAddress()) {
      return Optional.empty();
    }
    NetGroup group = row.group();
    List<PeerRecord> bucket = tried.of(group, row.info.id().hex(), TRIED_PER_GROUP);
    if (Buckets.isFull(bucket)) {
      return bucket.stream()
          .min((a, b) -> a.lastSeen.orElse(Instant.MIN).compareTo(b.lastSeen.orElse(Instant.MIN)));
    }
    leaveBucket(row);
    bucket.add(row);
    row.bucket = bucket;
    row.tried = true;
    return Optional.empty();
  }

  /** Moves a row back to NEW, or out of the table if NEW has no slot. */
  void demote(PeerRecord row) {
    if (row.tried) {
      leaveBucket(row);
      if (!enterFresh(row)) {
        remove(row);
      }
      touch(row);
    }
  }

  private void leaveBucket(PeerRecord row) {
    if (row.bucket != null) {
      row.bucket.remove(row);
      row.bucket = null;
    }
    if (row.tried) {
      row.tried = false;
    }
  }

  void remove(PeerRecord row) {
    PeerId id = row.info.id();
    if (rows.get(id) != row) {
      return;
    }
    rows.remove(id);
    leaveBucket(row);
    all.remove(row);
    answered.remove(row);
    bySource.computeIfPresent(row.source, (group, count) -> count == 1 ? null : count - 1);
    changed.remove(id);
    gone.add(id);
  }

  private boolean dropHearsay() {
    for (PeerRecord row : rows.values()) {
      if (!row.firstHand && row.lastSeen.isEmpty()) {
        remove(row);
        return true;
      }
    }
    return false;
  }

  /** Marks a row as changed, to be saved. */
  void touch(PeerRecord row) {
    PeerId id = row.info.id();
    if (rows.get(id) == row) {
      // A row that was removed and is back stays among the gone ones, which are deleted first.
      // Without an address it is not written again.
      changed.add(id);
    }
  }

  boolean hasChanges() {
    return !changed.isEmpty() || !gone.isEmpty();
  }

  /** The rows that changed since the last call. */
  List<PeerRecord> takeChanged() {
    List<PeerRecord> taken = changed.stream().map(rows::get).toList();
    changed.clear();
    return taken;
  }

  /** The IDs of rows removed since the last call. */
  Set<PeerId> takeGone() {
    Set<PeerId> taken = new LinkedHashSet<>(gone);
    gone.clear();
    return taken;
  }

  /** Has rows deleted from disk that are not in the table. */
  void deleteFromDisk(Collection<PeerId> peers) {
    peers.stream().filter(peer -> !rows.containsKey(peer)).forEach(gone::add);
  }

  /**
   * Forgets changes, because the rows come from disk. Rows that gave way to others must still be
   * deleted there.
   */
  void forgetChanges() {
    changed.clear();
  }

  /** A random sample, for another node, of the peers that this node reached lately. */
  List<PeerInfo> sample(
      int max, Predicate<PeerId> isLeftOut, Instant since, RandomGenerator random) {
    return answered
        .draw(
            max,
            row ->
                row.failures == 0
                    && row.isReachedSince(since)
                    && row.info.hasAddress()
                    && !isLeftOut.test(row.info.id()),
            random)
        .stream()
        .map(row -> row.info)
        .toList();
  }

  /** Draws up to {@code max} random rows that match. */
  List<PeerRecord> draw(int max, Predicate<PeerRecord> wanted, RandomGenerator random) {
    return all.draw(max, wanted, random);
  }
}
