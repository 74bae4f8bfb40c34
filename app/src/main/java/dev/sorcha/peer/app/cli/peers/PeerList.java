package dev.sorcha.peer.app.cli.peers;

import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * All pages of a node's peer list.
 *
 * @param failureThreshold consecutive failures after which a peer is removed
 * @param rows of the peer table
 * @param absent peers that left or were removed in the last days; some are also in the table
 */
record PeerList(int failureThreshold, List<PeerRow> rows, List<PeerRow> absent) {

  PeerList {
    rows = List.copyOf(rows);
    absent = List.copyOf(absent);
  }

  PeerList sorted(PeerRow.Sort sort) {
    return new PeerList(
        failureThreshold,
        rows.stream().sorted(PeerRow.order(sort)).toList(),
        absent.stream().sorted(PeerRow.order(sort)).toList());
  }

  /** Returns each peer once. */
  List<PeerRow> all() {
    Set<String> gone = absent.stream().map(PeerRow::id).collect(Collectors.toSet());
    return Stream.concat(rows.stream().filter(row -> !gone.contains(row.id())), absent.stream())
        .toList();
  }

  /** Returns the peers in this state. */
  PeerList in(String state) {
    return new PeerList(
        failureThreshold, all().stream().filter(row -> row.isIn(state)).toList(), List.of());
  }

  List<PeerTargets.Target> targets() {
    return all().stream().map(PeerRow::target).toList();
  }
}
