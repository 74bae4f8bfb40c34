package dev.sorcha.peer.node.lifetime;

import dev.sorcha.peer.core.boundary.CatchUpState;
import dev.sorcha.peer.core.boundary.Effect;
import dev.sorcha.peer.core.boundary.Input;
import dev.sorcha.peer.core.model.PeerId;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * Checks that one node starts with the losses and holds that its core was told are saved. Times and
 * a leaf's progress may wait for a later write, but a crash must never take these facts.
 */
final class SavedStateCheck {

  private record Facts(List<Long> losses, Map<PeerId, Long> readers, Map<PeerId, Long> leaves) {
    static Facts of(CatchUpState state) {
      List<Long> losses = state.losses().stream().map(it -> it.loss().id()).toList();
      return new Facts(losses, state.readers(), state.leaves());
    }
  }

  /**
   * The last confirmed facts, followed by those of later saves, which may have reached the disk.
   */
  private final List<Facts> possible = new ArrayList<>();

  private boolean isAnyConfirmed;
  private int rollbacks;

  void stepped(NodeRun run, Transcript transcript, Input input, List<Effect> effects) {
    if (input instanceof Input.Started(var stored, _)) {
      stored.history().catchUp().map(Facts::of).ifPresent(it -> check(run.node, transcript, it));
      possible.clear();
      isAnyConfirmed = false;
      rollbacks = run.node.history.rollbacks;
    } else if (input instanceof Input.CatchUpSaved(var memory) && memory.isPresent()) {
      possible.subList(0, possible.size() - 1).clear();
      isAnyConfirmed = true;
    }
    for (Effect effect : effects) {
      if (effect instanceof Effect.SaveCatchUp save) {
        possible.add(Facts.of(save.state()));
      }
    }
  }

  /** A script has deleted the file. */
  void onFileDeleted() {
    isAnyConfirmed = false;
  }

  private void check(Node node, Transcript transcript, Facts found) {
    if (isAnyConfirmed && rollbacks == node.history.rollbacks && !possible.contains(found)) {
      transcript.violated(
          Promise.SAVED_STATE_SURVIVES,
          "%s starts with %s, although it had saved %s",
          node,
          found,
          possible.getFirst());
    }
  }
}
