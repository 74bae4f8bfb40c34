package dev.sorcha.peer.core.topics;

import dev.sorcha.peer.core.boundary.Comparison;
import dev.sorcha.peer.core.boundary.Effect;
import dev.sorcha.peer.core.boundary.Effects;
import dev.sorcha.peer.core.boundary.Frame;
import dev.sorcha.peer.core.model.PeerId;
import java.util.LinkedHashMap;
import java.util.Optional;

/**
 * A leaf's side of the comparison: it passes each hub's latest question to its topic index, and the
 * answer back.
 *
 * <p>Invariant: the index works on at most one question of each hub.
 */
public final class HubQuestions {
  private final PeerId self;
  private final LinkedHashMap<PeerId, Frame.History.Compare> unanswered = new LinkedHashMap<>();
  private final LinkedHashMap<PeerId, Frame.History.Compare> atIndex = new LinkedHashMap<>();

  public HubQuestions(PeerId self) {
    this.self = self;
  }

  public void onQuestion(PeerId hub, Frame.History.Compare frame, Effects out) {
    unanswered.put(hub, frame);
    handOver(out);
  }

  /** Also runs once a second, to repeat the questions for which the index was not ready. */
  public void handOver(Effects out) {
    unanswered.forEach((hub, frame) -> {
      if (atIndex.putIfAbsent(hub, frame) == null) {
        out.history(new Effect.CompareStrands(self, hub, frame.question()));
      }
    });
  }

  public void onResult(PeerId hub, Optional<Comparison.Result> result, Effects out) {
    Frame.History.Compare asked = atIndex.remove(hub);
    if (asked != null
        && result.orElse(null) instanceof Comparison.Answer answer
        && unanswered.remove(hub, asked)) {
      out.send(hub, new Frame.History.Compared(asked.number(), answer));
    }
  }

  public void onPeerDown(PeerId hub) {
    unanswered.remove(hub);
  }
}
