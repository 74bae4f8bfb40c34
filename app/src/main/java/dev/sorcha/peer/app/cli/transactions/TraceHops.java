package dev.sorcha.peer.app.cli.transactions;

import dev.sorcha.peer.api.model.HopsJson;
import dev.sorcha.peer.api.model.TraceJson;
import dev.sorcha.peer.app.cli.terminal.Cells;
import dev.sorcha.peer.core.model.PeerNames;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Converts what peers report about a transaction to parts of its tree. */
final class TraceHops {

  private final HopsJson response;
  private final PeerNames names;

  TraceHops(HopsJson response, PeerNames names) {
    this.names = names;
    this.response = response;
  }

  /** Returns a part per peer that reported when the transaction arrived. */
  List<TraceTree.Part> parts() {
    return inState("held").map(hop -> holding(Cells.text(hop.peer()), arrival(hop))).toList();
  }

  private Stream<HopsJson.Hop> inState(String state) {
    return response.hops().stream().filter(hop -> Cells.text(hop.state()).equals(state));
  }

  private TraceTree.Part holding(String peer, TraceJson.Arrival arrival) {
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

  /** Names the holders that the tree leaves out, if there are any. */
  Optional<String> untimed() {
    String peers =
        inState("forgotten")
            .map(hop -> Cells.peer(names, Cells.text(hop.peer())))
            .collect(Collectors.joining(", "));
    return peers.isEmpty() ? Optional.empty() : Optional.of("no time of arrival from " + peers);
  }
}
