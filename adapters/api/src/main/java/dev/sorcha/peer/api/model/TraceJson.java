package dev.sorcha.peer.api.model;

import dev.sorcha.peer.api.service.whereabouts.Place;
import dev.sorcha.peer.api.service.whereabouts.Whereabouts;
import dev.sorcha.peer.base.facts.Trail;
import dev.sorcha.peer.base.loop.NodeClock;
import dev.sorcha.peer.core.model.PeerId;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The route of a transaction as this node recorded it, schema {@code trace/v1}. Times are Unix
 * milliseconds with three decimals.
 *
 * @param node ID of this node
 * @param held whether this node has a verified copy
 * @param here arrival at this node, or null
 * @param more number of steps that were not kept
 * @param peers other nodes, with their copies
 * @param partitionSigns reasons to suspect a network partition; empty if there are none
 * @param hops the answers of the linked peers
 */
public record TraceJson(
    String schema,
    String hash,
    String node,
    String name,
    boolean held,
    @Nullable Arrival here,
    List<Step> steps,
    int more,
    List<Peer> peers,
    List<String> partitionSigns,
    HopsJson hops) {

  private static final String SCHEMA = "trace/v1";

  /**
   * Arrival of the transaction.
   *
   * @param how submitted, pushed or asked
   * @param from sending peer, or null
   * @param firstHeard time of the first announcement or copy
   */
  public record Arrival(double at, String how, @Nullable String from, double firstHeard) {}

  public record Step(double at, String what, @Nullable String peer, String detail) {}

  /**
   * One peer and its copy.
   *
   * @param has whether the peer answers that it has the bytes
   * @param since time at which it first showed a copy to this node, or null
   * @param why an explanation, or empty
   */
  public record Peer(
      String id, boolean reachable, boolean has, @Nullable Double since, String why) {}

  public static TraceJson of(PeerId node, String name, Whereabouts where) {
    Trail trail = where.trail();
    return new TraceJson(
        SCHEMA,
        where.answers().id().hex(),
        node.hex(),
        name,
        where.here().state() == Place.State.HAS,
        arrival(trail.steps()),
        trail.steps().stream().map(TraceJson::step).toList(),
        trail.more(),
        where.peers().stream().map(peer -> peer(peer, trail)).toList(),
        where.partitionSigns(),
        HopsJson.of(where));
  }

  private static @Nullable Arrival arrival(List<Trail.Step> steps) {
    for (Trail.Step step : steps) {
      double heard = millis(steps.getFirst().at());
      if (step.what() == Trail.What.ACCEPTED) {
        return new Arrival(millis(step.at()), "submitted", null, heard);
      }
      if (step.what() == Trail.What.ARRIVED) {
        return new Arrival(millis(step.at()), how(steps, step), hex(step.peer()), heard);
      }
    }
    return null;
  }

  /** Returns how the body arrived: requested, or sent unasked. */
  private static String how(List<Trail.Step> steps, Trail.Step arrived) {
    for (Trail.Step step : steps) {
      boolean before = !step.at().isAfter(arrived.at()) && step.peer().equals(arrived.peer());
      if (before && step.what() == Trail.What.ASKED) {
        return "asked";
      }
    }
    return "pushed";
  }

  private static Step step(Trail.Step step) {
    return new Step(millis(step.at()), step.what().word(), hex(step.peer()), step.detail());
  }

  private static Peer peer(Whereabouts.Peer peer, Trail trail) {
    Double since =
        trail.steps().stream()
            .filter(step -> step.what().peerHasIt() && step.peer().equals(Optional.of(peer.id())))
            .findFirst()
            .map(step -> millis(step.at()))
            .orElse(null);
    Place place = peer.place();
    return new Peer(
        peer.id().hex(), peer.isLinked(), place.state() == Place.State.HAS, since, place.reason());
  }

  private static @Nullable String hex(Optional<PeerId> peer) {
    return peer.isPresent() ? peer.get().hex() : null;
  }

  static double millis(Instant at) {
    double micros =
        Math.floorDiv(Duration.between(Instant.EPOCH, NodeClock.shown(at)).toNanos(), 1_000L);
    return micros / 1e3;
  }
}
