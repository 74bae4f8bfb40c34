package dev.sorcha.peer.app.cli.transactions;

import dev.sorcha.peer.api.model.TraceJson;
import dev.sorcha.peer.app.cli.terminal.Cells;
import dev.sorcha.peer.app.cli.terminal.Formats;
import dev.sorcha.peer.core.model.TxId;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Joins the records of several nodes to a tree: the sender of each node, and the duration of each
 * hop.
 */
final class TraceTree {

  private final Map<String, Part> byId = new LinkedHashMap<>();
  private final Set<String> shown = new LinkedHashSet<>();
  private final List<List<String>> rows = new ArrayList<>();

  /** Time of the origin: the earliest node whose sender is not among these nodes. */
  private final double began;

  /**
   * What one node knows about the transaction.
   *
   * @param here its arrival at the node, or null if the node does not remember it
   * @param peers what the node knows about its peers
   */
  record Part(
      String node,
      String name,
      boolean hasIt,
      TraceJson.@Nullable Arrival here,
      List<TraceJson.Peer> peers) {

    static Part of(String node, String name, TraceJson trace) {
      return new Part(node, name, trace.held(), trace.here(), trace.peers());
    }

    private Part withIdInName() {
      return new Part(node, name + " " + Formats.shortId(node), hasIt, here, peers);
    }

    /** Returns the part of a node that does not know the transaction. */
    static Part lacking(String node, String name) {
      return new Part(node, name, false, null, List.of());
    }

    private boolean hasArrival() {
      return here != null;
    }

    private TraceJson.Arrival arrival() {
      return Objects.requireNonNull(here);
    }

    private double at() {
      return arrival().at();
    }

    private String from() {
      return Objects.requireNonNullElse(arrival().from(), "");
    }
  }

  private TraceTree(List<Part> parts) {
    parts.stream()
        .filter(part -> !part.node().isEmpty())
        .forEach(part -> byId.put(part.node(), part));
    this.began =
        parts.stream()
            .filter(Part::hasArrival)
            .min(
                Comparator.<Part, Boolean>comparing(part -> byId.containsKey(part.from()))
                    .thenComparingDouble(Part::at))
            .map(Part::at)
            .orElse(0.0);
  }

  /** Returns the hash, the tree, and a line per node without the transaction. */
  static List<String> lines(TxId id, List<Part> parts) {
    List<String> lines = new ArrayList<>();
    lines.add("hash  " + id.hex());
    lines.addAll(rows(parts.stream().map(it -> distinguished(it, parts)).toList()));
    return lines;
  }

  /** Nodes on one machine have the same name by default. */
  private static Part distinguished(Part part, List<Part> all) {
    boolean isShared =
        all.stream()
            .anyMatch(it -> it.name().equals(part.name()) && !it.node().equals(part.node()));
    return isShared ? part.withIdInName() : part;
  }

  /** Returns the same lines without the hash. */
  static List<String> rows(List<Part> parts) {
    TraceTree tree = new TraceTree(parts);
    tree.rows.add(List.of("NODE", "AFTER", "HOP", "HOW"));
    parts.stream()
        .filter(Part::hasArrival)
        .sorted(Comparator.comparingDouble(Part::at))
        .filter(part -> !tree.byId.containsKey(part.from()))
        .forEach(root -> tree.show(root, 0, Optional.empty()));
    // Peers may claim anything, even to have it from each other: the earliest becomes the root.
    parts.stream()
        .filter(Part::hasArrival)
        .sorted(Comparator.comparingDouble(Part::at))
        .forEach(left -> tree.show(left, 0, Optional.empty()));
    List<String> lines = new ArrayList<>(Formats.table(tree.rows));
    for (Part part : parts) {
      if (!tree.shown.contains(part.node())) {
        lines.add(
            part.name()
                + (part.hasIt()
                    ? " has it, but does not remember its arrival"
                    : part.node().isEmpty()
                        ? " did not answer"
                        : " does not have it: " + tree.why(part)));
      }
    }
    return lines;
  }

  /**
   * @param given time at which the sender had it. Clocks are compared to within some milliseconds,
   *     and no node is shown earlier than its sender
   */
  private void show(Part part, int depth, Optional<Double> given) {
    if (!shown.add(part.node())) {
      return;
    }
    double at = Math.max(part.at(), given.orElse(part.at()));
    Part parent = byId.get(part.from());
    String from =
        parent != null
            ? parent.name()
            : part.from().isEmpty() ? "" : Formats.shortId(part.from()) + ", which is not shown";
    rows.add(
        List.of(
            "  ".repeat(depth) + part.name(),
            TraceRows.millis(at - began),
            given.map(before -> TraceRows.millis(at - before)).orElse("-"),
            Cells.text(part.arrival().how()) + (from.isEmpty() ? "" : " via " + from)));
    byId.values().stream()
        .filter(Part::hasArrival)
        .filter(child -> child.from().equals(part.node()))
        .sorted(Comparator.comparingDouble(Part::at))
        .forEach(child -> show(child, depth + 1, Optional.of(at)));
  }

  /** Returns what the nodes that have the transaction report about this one. */
  private String why(Part missing) {
    List<String> reasons = new ArrayList<>();
    for (Part part : byId.values()) {
      for (TraceJson.Peer peer : part.peers()) {
        if (peer.id().equals(missing.node())) {
          String why = Cells.text(peer.why());
          reasons.add(part.name() + ": " + (why.isEmpty() ? "linked to it" : why));
        }
      }
    }
    return reasons.isEmpty() ? "no node that has it knows this one" : String.join("; ", reasons);
  }
}
