package dev.sorcha.peer.core.peers;

import dev.sorcha.peer.core.boundary.Change;
import dev.sorcha.peer.core.boundary.StoredPeer;
import dev.sorcha.peer.core.model.NetGroup;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.model.Times;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.random.RandomGenerator;

/** Converts the peer table to and from its rows on disk. */
final class TableFile {

  private TableFile() {}

  /** The rows that changed since the last call; empty if there are none. */
  static Optional<Change.Peers> changes(PeerTable table, Departed departed) {
    List<StoredPeer> put = new ArrayList<>();
    List<PeerId> gone = new ArrayList<>(departed.takeGone());
    // Rows that came back or departed are written again below.
    gone.addAll(table.takeGone());
    for (PeerRecord row : table.takeChanged()) {
      if (row.info.hasAddress()) {
        row.savedSeen = row.lastSeen.orElse(Instant.MIN);
        put.add(stored(row));
      }
    }
    departed.takeChanged().forEach(entry -> put.add(stored(entry)));
    return put.isEmpty() && gone.isEmpty()
        ? Optional.empty()
        : Optional.of(new Change.Peers(gone, put));
  }

  private static StoredPeer stored(PeerRecord row) {
    return new StoredPeer(
        row.info,
        row.tried ? StoredPeer.Standing.TRIED : StoredPeer.Standing.NEW,
        row.firstHand,
        row.source.name(),
        row.firstSeen,
        row.lastSeen,
        row.reachedAt,
        row.failures,
        row.bootstrap,
        row.anchor,
        Optional.empty(),
        row.transport);
  }

  private static StoredPeer stored(Departed.Entry entry) {
    return new StoredPeer(
        entry.info,
        StoredPeer.Standing.DEPARTED,
        entry.hasLeft,
        entry.source.name(),
        entry.firstSeen,
        entry.lastSeen,
        Optional.empty(),
        entry.attempts,
        entry.bootstrap,
        0,
        Optional.of(entry.nextTry));
  }

  /**
   * Fills a new table. Times are capped at the present, because the clock may have been set back.
   *
   * @param spread the first checks are spread over this time
   */
  static void load(
      List<StoredPeer> stored,
      PeerTable table,
      Departed departed,
      Duration spread,
      Instant now,
      RandomGenerator random) {
    // A row enters TRIED through NEW. TRIED rows go first, while NEW still has room.
    // Rows compete for buckets, so the others follow in their original order and not the store's.
    List<StoredPeer> triedFirst = new ArrayList<>(stored);
    triedFirst.sort(
        Comparator.comparing((StoredPeer peer) -> peer.standing() != StoredPeer.Standing.TRIED)
            .thenComparing(StoredPeer::firstSeen)
            .thenComparing(peer -> peer.info().id().hex()));
    List<PeerId> leftOut = new ArrayList<>();
    for (StoredPeer peer : triedFirst) {
      NetGroup source = new NetGroup(peer.source());
      Instant firstSeen = Times.earlier(peer.firstSeen(), now);
      if (peer.standing() == StoredPeer.Standing.DEPARTED) {
        Optional<Instant> lastSeen = peer.lastSeen().map(at -> Times.earlier(at, now));
        Departed.Entry entry =
            new Departed.Entry(
                peer.info(),
                source,
                firstSeen,
                lastSeen,
                peer.bootstrap(),
                false,
                peer.firstHand(),
                now);
        entry.attempts = peer.failures();
        entry.nextTry = peer.nextTry().orElse(now);
        if (!departed.restore(entry, now)) {
          leftOut.add(peer.info().id());
        }
        continue;
      }
      Instant checkAt = now.plus(Jitter.within(spread, random));
      Optional<PeerRecord> placed =
          peer.firstHand()
              ? table.claimed(peer.info(), source, firstSeen, checkAt)
              : table.heard(peer.info(), source, false, firstSeen, checkAt);
      if (placed.isEmpty()) {
        leftOut.add(peer.info().id());
      }
      placed.ifPresent(row -> {
        row.restore(peer, now);
        if (row.reachedAt.isPresent()) {
          var _ = table.reached(row);
        }
      });
    }
    table.forgetChanges();
    // Rows without a slot, such as under a smaller bound, leave the disk as well.
    table.deleteFromDisk(leftOut);
  }
}
