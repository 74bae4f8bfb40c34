package dev.sorcha.peer.api.model;

import dev.sorcha.peer.base.facts.Trail;
import dev.sorcha.peer.base.loop.NodeClock;
import dev.sorcha.peer.core.boundary.NodeStatus;
import dev.sorcha.peer.core.boundary.NodeStatus.PeerView;
import dev.sorcha.peer.core.model.PeerId;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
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
 * @param peers known peers, at most {@value #MAX_PEERS}, with their copies
 * @param partitionSigns reasons to suspect a network partition; empty if there are none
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
    List<String> partitionSigns) {

  private static final String SCHEMA = "trace/v1";
  static final int MAX_PEERS = 200;

  /** Facts of a trace besides its steps. */
  public record Facts(
      String hash, PeerId node, String name, boolean held, NodeStatus status, Instant now) {}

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
   * @param has whether the peer has shown that it has the bytes
   * @param since time of that proof, or null
   * @param why the proof, or the reason why the peer may lack the transaction
   */
  public record Peer(
      String id, boolean reachable, boolean has, @Nullable Double since, String why) {}

  public static TraceJson of(Facts facts, Trail trace) {
    return new TraceJson(
        SCHEMA,
        facts.hash(),
        facts.node().hex(),
        facts.name(),
        facts.held(),
        arrival(trace.steps()),
        trace.steps().stream().map(TraceJson::step).toList(),
        trace.more(),
        facts.status().peers().stream()
            .limit(MAX_PEERS)
            .map(peer -> peer(peer, trace.steps(), facts))
            .toList(),
        facts.status().network().partitionSigns());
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

  private static Peer peer(PeerView view, List<Trail.Step> all, Facts facts) {
    PeerId id = view.info().id();
    List<Trail.Step> steps = new ArrayList<>();
    for (Trail.Step step : all) {
      if (step.peer().equals(Optional.of(id))) {
        steps.add(step);
      }
    }
    for (Trail.Step step : steps) {
      if (step.what().peerHasIt()) {
        return new Peer(id.hex(), view.reachable(), true, millis(step.at()), shown(step));
      }
    }
    return new Peer(id.hex(), view.reachable(), false, null, why(view, steps, facts));
  }

  private static String shown(Trail.Step step) {
    return switch (step.what()) {
      case CUSTODY -> "acknowledged a copy on its disk";
      case SERVED -> "fetched it from this node";
      case ARRIVED, AGAIN -> "sent it";
      default -> step.detail().isEmpty() ? "announced it" : step.detail();
    };
  }

  private static String why(PeerView view, List<Trail.Step> steps, Facts facts) {
    String past = "";
    for (Trail.Step step : steps) {
      past =
          switch (step.what()) {
            case DECLINED -> "refused it: " + step.detail();
            case FAILED -> step.detail();
            case TOLD -> "announced to it; no sign of a copy";
            case PUSHED -> "sent to it; not acknowledged";
            case WANTED -> "requested it; no sign of a copy";
            default -> past;
          };
    }
    if (view.reachable()) {
      return past.isEmpty() ? "linked; not announced to it" : past;
    }
    String cut = cutOff(view, facts.now());
    return past.isEmpty() ? cut : past + "; now " + cut;
  }

  private static String cutOff(PeerView view, Instant now) {
    String heard =
        view.lastSeen()
            .map(at -> ", last contact " + Duration.between(at, now).toSeconds() + " s ago")
            .orElse("");
    if (view.failures() == 0) {
      return "not linked to this node" + heard;
    }
    String times = view.failures() == 1 ? "once" : view.failures() + " times";
    return "unreachable" + heard + ", failed " + times + ": " + view.lastFailure();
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
