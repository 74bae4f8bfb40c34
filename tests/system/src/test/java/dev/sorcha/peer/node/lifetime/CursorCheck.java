package dev.sorcha.peer.node.lifetime;

import dev.sorcha.peer.core.boundary.CatchUpState;
import dev.sorcha.peer.core.boundary.Effect;
import dev.sorcha.peer.core.boundary.Frame;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/**
 * Checks the cursors that members report to each other. They hold retention back and show operators
 * what a member lacks, so a cursor must never pass a transaction that its owner has not dealt with.
 */
final class CursorCheck {

  private final World world;

  /** The run that each process has named on its pages. It ignores cursors of any other. */
  private final Map<Optional<NodeRun>, Long> runs = new HashMap<>();

  /** A node's recorded losses, and when they last changed. They excuse nothing accepted later. */
  private record Losses(List<CatchUpState.RecordedLoss> all, long changedAt) {
    static final Losses NONE = new Losses(List.of(), -1);
  }

  private final Map<Node, Losses> losses = new HashMap<>();

  CursorCheck(World world) {
    this.world = world;
  }

  void stepped(Node node, List<Effect> effects) {
    for (Effect effect : effects) {
      if (effect instanceof Effect.SaveCatchUp save
          && !lossesOf(node).all().containsAll(save.state().losses())) {
        losses.put(node, new Losses(save.state().losses(), world.simulation.nanos()));
      }
    }
  }

  private Losses lossesOf(Node node) {
    return losses.getOrDefault(node, Losses.NONE);
  }

  void onSent(Node from, Node to, Frame frame) {
    if (from.isLeaf || to.isLeaf) {
      // A leaf's cursors are positions of the topic index.
      return;
    }
    if (frame instanceof Frame.History.Page page) {
      runs.put(from.running(), page.details().run());
    } else if (frame instanceof Frame.History.Ack(var cursor)
        && Objects.equals(runs.get(to.running()), cursor.run())) {
      check(from, to, cursor.position());
    }
  }

  /** Checks that one node has dealt with everything up to a position in the log of another. */
  void check(Node from, Node to, long position) {
    to.history.bySequence.headMap(position, true).values().stream()
        .filter(it ->
            !it.isUndone && !it.tracked.isForged && it.tracked.acceptedAt > from.history.joinedAt)
        .filter(it ->
            !from.history.latest.containsKey(it.tracked.id())
                && !to.history.destroyedAt.containsKey(it.tracked.id()))
        .filter(it -> !isGivenUp(from, it.tracked))
        .findFirst()
        .ifPresent(it ->
            world.transcript.violated(
                Promise.CURSOR_IS_TRUE,
                "%s has read %s through %d without %d, %s",
                from,
                to,
                position,
                it.sequence,
                it.tracked));
  }

  /** A log no longer lists an entry of the outbox once it has forgotten a later record. */
  private boolean isUnlisted(Holdings.Copy copy) {
    return world.holdings.copies(copy.node).stream()
        .anyMatch(it ->
            it.position > copy.position && it.forgottenAt != Holdings.NEVER && !it.isDestroyed());
  }

  /** A recorded loss covers only a transaction that some log could really not supply. */
  private boolean isGivenUp(Node node, Tracked tracked) {
    return tracked.acceptedAt <= lossesOf(node).changedAt()
        && (world.holdings.copies(tracked).stream().anyMatch(it -> !it.isHeld() || isUnlisted(it))
            || world.everyNode.stream()
                .filter(it -> !it.isLeaf && !it.history.hasStanding(tracked))
                .anyMatch(it ->
                    it.history.joinedAt > tracked.acceptedAt
                        || world.lossCauses.maySeemTooOld(it, tracked, world.simulation.nanos())));
  }
}
