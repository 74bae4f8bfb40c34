package dev.sorcha.peer.core.gossip;

import dev.sorcha.peer.core.boundary.Announcement;
import dev.sorcha.peer.core.boundary.Frame;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.model.TxId;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;

/**
 * Announcements of transactions that their origin has just pushed to all peers. They are needed
 * only if the origin died in the middle of its pushes. Then its link ends at once, and they are
 * sent. Otherwise they are dropped (design/adr/0022).
 */
final class DeferredAnnouncements {

  private final Duration soon;
  private List<Deferred> young = new ArrayList<>();
  private List<Deferred> old = new ArrayList<>();
  private Instant agedAt = Instant.EPOCH;

  private record Deferred(TxId id, long sizeBytes, Collection<PeerId> informed) {}

  /**
   * @param soon least time that an announcement is kept, unless younger ones fill two frames; at
   *     most twice as long
   */
  DeferredAnnouncements(Duration soon) {
    this.soon = soon;
  }

  /**
   * @param informed the peers that have it, including its origin
   */
  void add(Announcement what, Collection<PeerId> informed) {
    if (young.size() >= Frame.MAX_ANNOUNCED) {
      turn();
    }
    young.add(new Deferred(what.id(), what.sizeBytes(), informed));
  }

  /** Drops the announcement of this transaction. */
  void withdraw(TxId id) {
    young.removeIf(deferred -> deferred.id().equals(id));
    old.removeIf(deferred -> deferred.id().equals(id));
  }

  /** Drops old announcements. */
  void age(Instant now) {
    if (!now.isBefore(agedAt.plus(soon))) {
      agedAt = now;
      turn();
    }
  }

  private void turn() {
    old = young;
    young = new ArrayList<>();
  }

  /**
   * Takes the announcements of transactions that a disconnected peer may have pushed to only some
   * peers.
   */
  List<Announcement> take(PeerId gone) {
    List<Announcement> taken = new ArrayList<>();
    for (List<Deferred> entries : List.of(old, young)) {
      entries.stream()
          .filter(deferred -> deferred.informed().contains(gone))
          .forEach(deferred -> taken.add(new Announcement(deferred.id(), deferred.sizeBytes())));
      entries.removeIf(deferred -> deferred.informed().contains(gone));
    }
    return taken;
  }
}
