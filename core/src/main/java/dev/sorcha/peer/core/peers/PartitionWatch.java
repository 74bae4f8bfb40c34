package dev.sorcha.peer.core.peers;

import dev.sorcha.peer.core.boundary.Effects;
import dev.sorcha.peer.core.boundary.NodeEvent;
import dev.sorcha.peer.core.model.NetGroup;
import dev.sorcha.peer.core.model.PeerId;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Suspects a partition when two signs hold. The suspicion ends when fewer hold and most of the
 * silent peers have answered.
 */
final class PartitionWatch {

  /** While at least this share of the verified peers is silent, none is removed. */
  private static final double HELD_SHARE = 0.3;

  private static final int MIN_HELD = 3;

  private final PeerTable table;
  private final PartitionSigns signs = new PartitionSigns();
  private List<String> suspicion = List.of();
  private Optional<Instant> since = Optional.empty();

  PartitionWatch(PeerTable table) {
    this.table = table;
  }

  PartitionSigns signs() {
    return signs;
  }

  /** The signs behind the suspicion; empty if no partition is suspected. */
  List<String> suspicion() {
    return suspicion;
  }

  Optional<Instant> since() {
    return since;
  }

  /**
   * Whether so many verified peers are silent that the cause may be the network. Only peers that
   * answered or failed since the given time count.
   */
  boolean areManySilent(Collection<PeerId> up, Instant since) {
    int silent = 0;
    int answered = 0;
    for (PeerRecord row : table.rows()) {
      if (row.tried && row.failures > 0 && row.silent) {
        silent++;
      } else if (row.tried && (row.isReachedSince(since) || up.contains(row.info.id()))) {
        answered++;
      }
    }
    return silent >= MIN_HELD && silent >= HELD_SHARE * (silent + answered);
  }

  /** Evaluates the signs. Returns whether a new suspicion began. */
  boolean look(Collection<PeerId> up, Instant now, Effects out) {
    Set<NetGroup> linked =
        groups(up.stream().flatMap(peer -> table.find(peer).stream()), Long.MAX_VALUE);
    // Counting beyond this limit changes nothing.
    Set<NetGroup> known = groups(table.rows().stream(), 2L * linked.size() + 1);
    List<String> found = signs.signs(up, linked.size(), known.size(), now);
    if (found.size() >= 2) {
      boolean isNew = suspicion.isEmpty();
      suspicion = found;
      if (isNew) {
        since = Optional.of(now);
        out.publish(new NodeEvent.PartitionSuspected(found));
      }
      return isNew;
    }
    if (!suspicion.isEmpty() && !areManySilent(up, since.orElse(now))) {
      out.publish(new NodeEvent.PartitionOver(Duration.between(since.orElse(now), now)));
      suspicion = List.of();
      since = Optional.empty();
    }
    return false;
  }

  private static Set<NetGroup> groups(Stream<PeerRecord> rows, long max) {
    return rows.filter(row -> row.info.hasAddress())
        .map(PeerRecord::group)
        .distinct()
        .limit(max)
        .collect(Collectors.toCollection(LinkedHashSet::new));
  }
}
