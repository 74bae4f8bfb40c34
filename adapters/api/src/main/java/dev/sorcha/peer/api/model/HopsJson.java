package dev.sorcha.peer.api.model;

import dev.sorcha.peer.api.service.whereabouts.Whereabouts;
import dev.sorcha.peer.core.boundary.Report;
import dev.sorcha.peer.core.model.PeerId;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Answers of linked peers about a transaction, schema {@code hops/v1}.
 *
 * @param hops answers in the order of arrival
 * @param silent peers that did not answer in time
 * @param where the conclusion for this node and each peer
 */
public record HopsJson(
    String schema, String hash, List<Hop> hops, List<String> silent, WhereJson where) {

  private static final String SCHEMA = "hops/v1";

  /**
   * Answer of one peer.
   *
   * @param state held, forgotten, lacks, pruned, invalid or unshared
   * @param at time of arrival at the peer, in Unix milliseconds by this node's clock, or null
   * @param withinMs error bound of {@code at}
   * @param from sender, or null for a submission and if the peer does not share it
   */
  public record Hop(
      String peer, String state, @Nullable Double at, double withinMs, @Nullable String from) {}

  public static HopsJson of(Whereabouts where) {
    Report.Traced traced = where.answers();
    return new HopsJson(
        SCHEMA,
        traced.id().hex(),
        traced.hops().stream().map(HopsJson::hop).toList(),
        traced.silent().stream().map(PeerId::hex).toList(),
        WhereJson.of(where));
  }

  private static Hop hop(Report.Hop hop) {
    return new Hop(
        hop.peer().hex(),
        hop.state().word(),
        hop.at().isPresent() ? TraceJson.millis(hop.at().get()) : null,
        Math.round(hop.within().toNanos() / 1e3) / 1e3,
        hop.from().isPresent() ? hop.from().get().hex() : null);
  }
}
