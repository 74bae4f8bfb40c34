package dev.sorcha.peer.app.cli.transactions;

import dev.sorcha.peer.api.model.HopsJson;
import dev.sorcha.peer.api.model.TraceJson;
import dev.sorcha.peer.app.cli.terminal.Cells;
import dev.sorcha.peer.core.model.PeerNames;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Converts what peers report about a transaction to parts of its tree. */
final class TraceHops {

  private final HopsJson response;
  private final PeerNames names;

  TraceHops(HopsJson response, PeerNames names) {
    this.names = names;
    this.response = response;
  }

  /** Returns a part per peer that reported whether it has the transaction. */
  List<TraceTree.Part> parts() {
    List<TraceTree.Part> parts = new ArrayList<>();
    for (HopsJson.Hop hop : response.hops()) {
      String peer = Cells.text(hop.peer());
      switch (Cells.text(hop.state())) {
        case "held" -> parts.add(holding(peer, arrival(hop)));
        case "forgotten" -> parts.add(holding(peer, null));
        case "lacks" -> parts.add(TraceTree.Part.lacking(peer, Cells.peer(names, peer)));
        default -> {}
      }
    }
    return parts;
  }

  private TraceTree.Part holding(String peer, TraceJson.@Nullable Arrival arrival) {
    return new TraceTree.Part(peer, Cells.peer(names, peer), true, arrival, List.of());
  }

  /** Describes a hop in the way in which a node describes its own arrival. */
  private static TraceJson.Arrival arrival(HopsJson.Hop hop) {
    String from = Cells.text(hop.from());
    double at = Objects.requireNonNullElse(hop.at(), 0.0);
    String how =
        (from.isEmpty() ? "submitted" : "received")
            + " (± "
            + TraceRows.millis(hop.withinMs())
            + ")";
    return new TraceJson.Arrival(at, how, from, at);
  }

  /** Returns lines about the other peers. */
  List<String> rest() {
    List<String> lines = new ArrayList<>();
    List<String> unshared = new ArrayList<>();
    for (HopsJson.Hop hop : response.hops()) {
      if (Cells.text(hop.state()).equals("unshared")) {
        unshared.add(Cells.text(hop.peer()));
      }
    }
    if (!unshared.isEmpty()) {
      lines.add("not shared by " + names(unshared));
    }
    List<String> silent = response.silent();
    if (!silent.isEmpty()) {
      lines.add("no answer from " + names(silent));
    }
    return lines;
  }

  private String names(List<String> peers) {
    return peers.stream().map(peer -> Cells.peer(names, peer)).collect(Collectors.joining(", "));
  }
}
