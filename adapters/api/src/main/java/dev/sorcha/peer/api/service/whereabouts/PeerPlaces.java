package dev.sorcha.peer.api.service.whereabouts;

import dev.sorcha.peer.api.service.whereabouts.Place.State;
import dev.sorcha.peer.base.facts.Trail;
import dev.sorcha.peer.core.boundary.NodeStatus;
import dev.sorcha.peer.core.boundary.NodeStatus.PeerView;
import dev.sorcha.peer.core.boundary.Report;
import dev.sorcha.peer.core.model.PeerId;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Turns the answers of peers into their places, and explains each one. */
final class PeerPlaces {

  /** The limit for the nodes without a link that an answer lists. */
  private static final int MAX_UNLINKED = 200;

  private static final String UNLINKED = "not linked to this node";

  private final Report.Traced answers;
  private final NodeStatus node;
  private final Trail trail;
  private final Instant now;
  private final Set<PeerId> leaves;
  private final Map<PeerId, Whereabouts.Peer> found = new LinkedHashMap<>();

  PeerPlaces(Report.Traced answers, NodeStatus node, Trail trail, Instant now) {
    this.answers = answers;
    this.node = node;
    this.trail = trail;
    this.now = now;
    this.leaves = new HashSet<>(node.leaves());
  }

  /** Returns the linked nodes first, in an order that does not depend on their answers. */
  List<Whereabouts.Peer> all() {
    answers.hops().forEach(hop -> addLinked(hop.peer(), placeOf(hop)));
    String unanswered = answers.wasSent() ? "did not answer" : "not asked";
    answers.silent().forEach(peer -> addLinked(peer, unknown(peer, unanswered)));
    for (PeerView view : node.peers()) {
      if (view.reachable()) {
        PeerId peer = view.info().id();
        addLinked(peer, unknown(peer, answers.wasSent() ? "cannot be asked" : "not asked"));
      }
    }
    Stream<Whereabouts.Peer> unlinked =
        Stream.concat(
            answers.absentLeaves().stream().map(leaf -> unlinked(leaf, true, UNLINKED)),
            node.peers().stream().map(view -> unlinked(view.info().id(), false, cutOff(view))));
    return Stream.concat(
            found.values().stream().sorted(Comparator.comparing(peer -> peer.id().hex())),
            unlinked.filter(peer -> !found.containsKey(peer.id())).limit(MAX_UNLINKED))
        .toList();
  }

  private void addLinked(PeerId peer, Place place) {
    found.putIfAbsent(peer, new Whereabouts.Peer(peer, leaves.contains(peer), true, place));
  }

  private Whereabouts.Peer unlinked(PeerId peer, boolean isLeaf, String reason) {
    return new Whereabouts.Peer(peer, isLeaf, false, unknown(peer, reason));
  }

  private Place placeOf(Report.Hop hop) {
    PeerId peer = hop.peer();
    return switch (hop.state()) {
      case HELD, FORGOTTEN ->
          new Place(State.HAS, proof(peer).map(PeerPlaces::describe).orElse(""));
      case LACKS -> new Place(State.LACKS, joined(hop.reason(), past(peer)));
      case PRUNED -> new Place(State.PRUNED, "has pruned it, or found it damaged");
      case INVALID ->
          new Place(
              State.INVALID,
              hop.reason().isEmpty()
                  ? joined("rejected it as invalid", past(peer))
                  : "rejected it as invalid: " + hop.reason());
      case UNSHARED -> unknown(peer, "does not say");
    };
  }

  private Place unknown(PeerId peer, String reason) {
    return new Place(State.UNKNOWN, joined(reason, past(peer)));
  }

  private static String joined(String first, String second) {
    return Stream.of(first, second).filter(it -> !it.isEmpty()).collect(Collectors.joining("; "));
  }

  private Stream<Trail.Step> stepsOf(PeerId peer) {
    return trail.steps().stream().filter(step -> step.peer().equals(Optional.of(peer)));
  }

  private Optional<Trail.Step> last(PeerId peer, Trail.What... kinds) {
    return stepsOf(peer).filter(it -> List.of(kinds).contains(it.what())).reduce((_, it) -> it);
  }

  private Optional<Trail.Step> proof(PeerId peer) {
    return last(peer, Trail.What.CUSTODY)
        .or(() -> stepsOf(peer).filter(step -> step.what().peerHasIt()).findFirst());
  }

  /** Describes the most telling step that this node remembers of a peer. */
  private String past(PeerId peer) {
    return last(peer, Trail.What.CUSTODY, Trail.What.DECLINED)
        .or(() -> proof(peer))
        .or(() ->
            last(peer, Trail.What.FAILED, Trail.What.TOLD, Trail.What.PUSHED, Trail.What.WANTED))
        .map(PeerPlaces::describe)
        .orElse("");
  }

  private static String describe(Trail.Step step) {
    return switch (step.what()) {
      case CUSTODY -> "acknowledged a copy on its disk";
      case SERVED -> "fetched it from this node";
      case ARRIVED, AGAIN -> "sent it";
      case DECLINED -> "refused it: " + step.detail();
      case TOLD -> "announced to it; no sign of a copy";
      case PUSHED -> "sent to it; not acknowledged";
      case WANTED -> "requested it; no sign of a copy";
      default -> step.detail().isEmpty() ? "announced it" : step.detail();
    };
  }

  private String cutOff(PeerView view) {
    String heard =
        view.lastSeen()
            .map(at -> ", last contact " + Duration.between(at, now).toSeconds() + " s ago")
            .orElse("");
    if (view.failures() == 0) {
      return UNLINKED + heard;
    }
    String times = view.failures() == 1 ? "once" : view.failures() + " times";
    return "unreachable" + heard + ", failed " + times + ": " + view.lastFailure();
  }
}
