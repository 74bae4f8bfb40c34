package dev.sorcha.peer.app.cli.transactions;

import dev.sorcha.peer.api.model.WhereJson;
import dev.sorcha.peer.app.cli.terminal.Cells;
import dev.sorcha.peer.app.cli.terminal.Formats;
import dev.sorcha.peer.core.model.PeerNames;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Formats where a transaction is, in the same words for every command. */
final class WhereRows {

  private WhereRows() {}

  /** Says whether this node has it, and why not. */
  static String here(WhereJson where) {
    String reason = Cells.text(where.reason());
    return (Cells.text(where.here()).equals("has") ? "on this node's disk" : "not held")
        + (reason.isEmpty() ? "" : ", " + reason);
  }

  /** Counts the holders among the linked nodes; empty if no node was asked. */
  static Optional<String> holders(WhereJson where) {
    List<WhereJson.Peer> linked = where.peers().stream().filter(WhereJson.Peer::linked).toList();
    List<String> shares = new ArrayList<>();
    addShare(linked.stream().filter(it -> !it.leaf()).toList(), "peer", "peers", shares);
    addShare(linked.stream().filter(WhereJson.Peer::leaf).toList(), "leaf", "leaves", shares);
    long unknown = count(linked, "unknown");
    return shares.isEmpty()
        ? Optional.empty()
        : Optional.of(
            "held by "
                + String.join(" and ", shares)
                + (unknown == 0 ? "" : " (" + unknown + " unknown)"));
  }

  private static void addShare(
      List<WhereJson.Peer> nodes, String one, String many, List<String> shares) {
    if (!nodes.isEmpty()) {
      shares.add(count(nodes, "has") + " of " + connected(nodes.size(), one, many));
    }
  }

  private static String connected(int count, String one, String many) {
    return count + " connected " + (count == 1 ? one : many);
  }

  private static long count(List<WhereJson.Peer> nodes, String state) {
    return nodes.stream().filter(it -> Cells.text(it.state()).equals(state)).count();
  }

  /** Returns an empty line and a row for each other node, or nothing if there is none. */
  static List<String> peers(WhereJson where, PeerNames names) {
    List<String> lines = new ArrayList<>();
    if (!where.peers().isEmpty()) {
      lines.addAll(
          Formats.table(
              List.of("PEER", "HAS IT", "REASON"),
              where.peers(),
              peer ->
                  List.of(Cells.peer(names, peer.id()), hasIt(peer), Cells.orDash(peer.reason()))));
    }
    if (where.otherLeaves() > 0) {
      String leaves = connected(where.otherLeaves(), "leaf", "leaves");
      if (!Cells.text(where.topic()).isEmpty()) {
        lines.add(leaves + " may not receive " + Cells.text(where.topic()));
      } else if (!Cells.text(where.here()).equals("has")) {
        lines.add("not asked, because this node does not know the topic: " + leaves);
      }
    }
    if (!lines.isEmpty()) {
      lines.addFirst("");
    }
    return lines;
  }

  private static String hasIt(WhereJson.Peer peer) {
    return switch (Cells.text(peer.state())) {
      case "has" -> "yes";
      case "lacks", "pruned", "invalid" -> "no";
      default -> "unknown";
    };
  }
}
