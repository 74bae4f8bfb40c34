package dev.sorcha.peer.api.service.admin;

import dev.sorcha.peer.core.boundary.Limit;
import dev.sorcha.peer.core.boundary.NodeStatus;
import dev.sorcha.peer.core.boundary.NodeStatus.PeerView;
import dev.sorcha.peer.core.model.PeerId;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * A page of the peer table in the order of IDs. The table may change between two pages; a peer that
 * stays in the table is on exactly one page.
 *
 * @param total number of matching peers on all pages
 * @param next cursor of the next page, if there is one
 * @param absent lost peers that are not in the table; only on the first page of an unfiltered list
 */
public record PeerPage(
    int total, List<Entry> entries, Optional<PeerId> next, List<NodeStatus.Absent> absent) {

  /** A peer, its current state, and the limits that it met in the last minute. */
  public record Entry(PeerView peer, PeerState state, List<Limit> limits) {

    public static Entry of(PeerView peer, Instant startedAt, NodeStatus now) {
      return new Entry(peer, PeerState.of(peer, startedAt), now.limitsOf(peer.info().id()));
    }

    public PeerId id() {
      return peer.info().id();
    }
  }

  /**
   * Selects a page of the peer table.
   *
   * @param startedAt start time of the node
   */
  public static PeerPage of(NodeStatus now, Instant startedAt, PeerQuery query) {
    List<PeerView> table = now.peers();
    List<Entry> wanted =
        table.stream()
            .map(peer -> Entry.of(peer, startedAt, now))
            .filter(entry -> query.state().map(entry.state()::equals).orElse(true))
            .toList();
    List<Entry> rest =
        wanted.stream()
            .filter(entry -> query.after().map(last -> entry.id().compareTo(last) > 0).orElse(true))
            .sorted(Comparator.comparing(Entry::id))
            .limit(query.limit() + 1L)
            .toList();
    boolean more = rest.size() > query.limit();
    List<Entry> page = more ? rest.subList(0, query.limit()) : rest;
    return new PeerPage(
        wanted.size(),
        page,
        more ? Optional.of(page.getLast().id()) : Optional.empty(),
        query.isFirstOfAll() ? absent(now) : List.of());
  }

  /** Returns the peers lost within the last 72 hours, without those in the table. */
  public static List<NodeStatus.Absent> absent(NodeStatus now) {
    Set<PeerId> listed =
        now.peers().stream().map(peer -> peer.info().id()).collect(Collectors.toSet());
    return now.network().absent().stream()
        .filter(peer -> !listed.contains(peer.info().id()))
        .toList();
  }
}
