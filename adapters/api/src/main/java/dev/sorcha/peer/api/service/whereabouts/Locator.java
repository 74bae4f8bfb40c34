package dev.sorcha.peer.api.service.whereabouts;

import dev.sorcha.peer.api.service.Backend;
import dev.sorcha.peer.api.service.admin.NodeMonitor;
import dev.sorcha.peer.api.service.reading.MessageReader;
import dev.sorcha.peer.api.service.validation.Validation;
import dev.sorcha.peer.api.service.whereabouts.Place.State;
import dev.sorcha.peer.base.facts.Trail;
import dev.sorcha.peer.base.loop.NodeClock;
import dev.sorcha.peer.core.boundary.Input;
import dev.sorcha.peer.core.boundary.NodeStatus;
import dev.sorcha.peer.core.boundary.Report;
import dev.sorcha.peer.core.model.TxId;
import java.util.List;
import java.util.Optional;

/**
 * Answers "where is it, and why not here?" for every command, route and page. A node's state comes
 * only from its own answer. What this node remembers merely adds to the reasons.
 */
public final class Locator {

  private final Backend backend;
  private final MessageReader messages;
  private final Optional<Validation> validation;
  private final NodeMonitor monitor;

  public Locator(
      Backend backend,
      MessageReader messages,
      Optional<Validation> validation,
      NodeMonitor monitor) {
    this.backend = backend;
    this.messages = messages;
    this.validation = validation;
    this.monitor = monitor;
  }

  /** Returns this node's own record of any transaction, also one that it has never heard of. */
  public Report.TransactionStatus statusOf(TxId id) {
    return backend.call(replyTo -> new Input.StatusAsked(id, replyTo));
  }

  /**
   * Locates a transaction.
   *
   * @param asksPeers whether to ask, which takes up to two seconds; otherwise all peers are unknown
   */
  public Whereabouts locate(Report.TransactionStatus status, boolean asksPeers) {
    TxId id = status.id();
    Optional<String> topic = status.held() ? messages.topicOf(id) : Optional.empty();
    Report.Traced answers =
        asksPeers
            ? backend.call(replyTo -> new Input.TraceAsked(id, topic, replyTo))
            : new Report.Traced(id, List.of(), List.of(), List.of(), false);
    NodeStatus node = backend.<Report.Status>call(Input.NodeAsked::new).status();
    Trail trail = monitor.trace(id);
    List<Whereabouts.Peer> peers =
        new PeerPlaces(answers, node, trail, NodeClock.PROCESS.instant()).all();
    long askedLeaves = peers.stream().filter(it -> it.isLeaf() && it.isLinked()).count();
    return new Whereabouts(
        here(status, trail),
        peers,
        topic,
        node.leaves().size() - (int) askedLeaves,
        answers,
        trail,
        node.network().partitionSigns());
  }

  private Place here(Report.TransactionStatus status, Trail trail) {
    TxId id = status.id();
    if (status.held()) {
      return new Place(
          State.HAS,
          Backend.read(() -> backend.store().deliveryOf(id))
              .map(it -> it.from().isEmpty() ? "submitted here" : "received from a peer")
              .orElse(""));
    }
    Optional<Validation.Invalid> invalid =
        validation.stream()
            .flatMap(it -> it.invalid().stream())
            .filter(it -> it.id().equals(id))
            .findFirst();
    if (invalid.isPresent()) {
      return new Place(State.INVALID, "rejected as invalid: " + invalid.get().reason());
    }
    if (status.transfer().isPresent()) {
      return new Place(State.LACKS, "being fetched");
    }
    if (Backend.read(() -> backend.store().isKnown(id))) {
      return new Place(State.PRUNED, "pruned, or found damaged");
    }
    return new Place(State.LACKS, lastObstacle(trail));
  }

  private static String lastObstacle(Trail trail) {
    String obstacle = "";
    for (Trail.Step step : trail.steps()) {
      obstacle =
          switch (step.what()) {
            case ASKED -> "requested from a peer";
            case ARRIVED -> "it has arrived, but is not stored";
            case FAILED -> "a request for it failed: " + step.detail();
            case PASSED_OVER -> "an announcement was ignored: " + step.detail();
            default -> obstacle;
          };
    }
    return obstacle;
  }
}
