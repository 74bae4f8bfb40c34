package dev.sorcha.peer.core.peers;

import dev.sorcha.peer.core.model.NetGroup;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.model.PeerInfo;
import dev.sorcha.peer.core.model.Times;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.random.RandomGenerator;

/**
 * Peers that left the table because they stopped answering. The node retries them for 30 days, with
 * a pause that doubles from a minute to six hours. After a long partition both sides must still
 * know each other. Hearsay usually only brings the next try forward.
 */
final class Departed {

  private static final Duration FIRST_PAUSE = Duration.ofMinutes(1);
  private static final Duration MAX_PAUSE = Duration.ofHours(6);

  /** Least time between two tries caused by hearsay, which may be false. A guess. */
  private static final Duration HINTS_APART = Duration.ofMinutes(5);

  private final Duration keptFor;
  private final int max;
  private final boolean believesHearsay;
  private final LinkedHashMap<PeerId, Entry> entries = new LinkedHashMap<>();
  private final LinkedHashSet<PeerId> changed = new LinkedHashSet<>();
  private final LinkedHashSet<PeerId> gone = new LinkedHashSet<>();

  /** A departed peer. */
  static final class Entry {
    final PeerInfo info;
    final NetGroup source;
    final Instant firstSeen;
    final Optional<Instant> lastSeen;
    final boolean bootstrap;

    /** Whether the peer had a link and should get one again; not kept on disk. */
    final boolean wasLost;

    /** Whether the peer had said goodbye. */
    final boolean hasLeft;

    /** Why the last attempt failed; not kept on disk. */
    String lastFailure = "";

    int attempts;
    Instant triedAt;
    Instant nextTry;

    /** Brings the next try forward, but keeps it this far from the last one. */
    void expedite(Duration interval, Instant now) {
      Instant soonest = triedAt.plus(interval);
      nextTry = Times.earlier(nextTry, soonest.isAfter(now) ? soonest : now);
    }

    /** An entry for a row that leaves the table. */
    Entry(PeerRecord row, boolean wasLost, boolean hasLeft, Instant now) {
      this(row.info, row.source, row.firstSeen, row.lastSeen, row.bootstrap, wasLost, hasLeft, now);
      lastFailure = row.lastFailure;
    }

    Entry(
        PeerInfo info,
        NetGroup source,
        Instant firstSeen,
        Optional<Instant> lastSeen,
        boolean bootstrap,
        boolean wasLost,
        boolean hasLeft,
        Instant now) {
      this.info = info;
      this.source = source;
      this.firstSeen = firstSeen;
      this.lastSeen = lastSeen;
      this.bootstrap = bootstrap;
      this.wasLost = wasLost;
      this.hasLeft = hasLeft;
      this.triedAt = now;
      this.nextTry = now;
    }
  }

  /**
   * @param believesHearsay whether only members name peers, and none of them dials this node
   */
  Departed(Duration keptFor, int max, boolean believesHearsay) {
    this.believesHearsay = believesHearsay;
    this.keptFor = keptFor;
    this.max = max;
  }

  /**
   * Whether the node retries a peer. One that it knows only by hearsay may be invented, and is
   * merely remembered, so that more hearsay cannot bring it back for 30 days. A real one would dial
   * this node, but no hub dials a leaf.
   */
  boolean isTried(Entry entry) {
    return believesHearsay || entry.lastSeen.isPresent();
  }

  int size() {
    return entries.size();
  }

  Collection<Entry> entries() {
    return entries.values();
  }

  Optional<Entry> find(PeerId peer) {
    return Optional.ofNullable(entries.get(peer));
  }

  /**
   * Restores an entry from disk. The next try is capped, because the clock may have been set back.
   */
  boolean restore(Entry entry, Instant now) {
    if (entries.size() < max) {
      entry.nextTry = Times.earlier(entry.nextTry, now.plus(MAX_PAUSE));
      entries.put(entry.info.id(), entry);
      return true;
    }
    return false;
  }

  /**
   * Adds a peer that was just removed from the table. At the bound, the oldest entry that was never
   * seen alive makes room, and otherwise the oldest of all. Invented peers must not push out real
   * ones.
   */
  void add(Entry entry, Instant now, RandomGenerator random) {
    if (entries.size() >= max) {
      entries.values().stream()
          .filter(it -> it.lastSeen.isEmpty())
          .findFirst()
          .or(() -> Optional.of(entries.firstEntry().getValue()))
          .ifPresent(it -> forget(it.info.id()));
    }
    entries.put(entry.info.id(), entry);
    pause(entry, now, random);
  }

  /**
   * The peer did not answer a retry.
   *
   * @param isAlone whether the node knows no other peers; then it gives up none that it has met
   */
  void onFailed(PeerId peer, boolean isAlone, Instant now, RandomGenerator random) {
    Entry entry = entries.get(peer);
    if (entry == null) {
      return;
    }
    Instant last = entry.lastSeen.orElse(entry.firstSeen);
    if (last.plus(keptFor).isBefore(now) && !(isAlone && entry.lastSeen.isPresent())) {
      forget(peer);
      return;
    }
    entry.attempts++;
    pause(entry, now, random);
  }

  private void pause(Entry entry, Instant now, RandomGenerator random) {
    entry.triedAt = now;
    entry.nextTry =
        now.plus(Jitter.around(Jitter.doubled(FIRST_PAUSE, entry.attempts, MAX_PAUSE), random));
    changed.add(entry.info.id());
    gone.remove(entry.info.id());
  }

  /** Hearsay names a peer. Returns whether that peer stays departed. */
  boolean onHearsay(PeerInfo peer, Instant now) {
    Entry entry = entries.get(peer.id());
    if (entry == null) {
      return false;
    }
    if (believesHearsay && !entry.info.address().equals(peer.address())) {
      forget(peer.id());
      return false;
    }
    entry.expedite(HINTS_APART, now);
    return true;
  }

  /** Makes all entries due, because a partition may be over. */
  void allDue(Instant now) {
    entries.values().forEach(entry -> entry.nextTry = now);
  }

  /** Removes a peer that is back in the table or that the operator removed. */
  boolean forget(PeerId peer) {
    if (entries.remove(peer) == null) {
      return false;
    }
    changed.remove(peer);
    gone.add(peer);
    return true;
  }

  /** The entries to retry, the longest overdue first. */
  List<Entry> due(int timeout, Instant now) {
    return timeout <= 0
        ? List.of()
        : entries.values().stream()
            .filter(entry -> isTried(entry) && !entry.nextTry.isAfter(now))
            .sorted((a, b) -> a.nextTry.compareTo(b.nextTry))
            .limit(timeout)
            .toList();
  }

  /** The time of the next retry. */
  Optional<Instant> nextDue() {
    return entries.values().stream()
        .filter(this::isTried)
        .map(entry -> entry.nextTry)
        .min(Instant::compareTo);
  }

  boolean hasChanges() {
    return !changed.isEmpty() || !gone.isEmpty();
  }

  List<Entry> takeChanged() {
    List<Entry> taken = new ArrayList<>();
    changed.forEach(peer -> taken.add(entries.get(peer)));
    changed.clear();
    return taken;
  }

  Set<PeerId> takeGone() {
    Set<PeerId> taken = new LinkedHashSet<>(gone);
    gone.clear();
    return taken;
  }
}
