package dev.sorcha.peer.core.topics;

import dev.sorcha.peer.core.boundary.Effect;
import dev.sorcha.peer.core.boundary.Effects;
import dev.sorcha.peer.core.boundary.Frame;
import dev.sorcha.peer.core.boundary.Input;
import dev.sorcha.peer.core.boundary.Witness;
import dev.sorcha.peer.core.model.PeerId;
import java.util.LinkedHashMap;
import java.util.List;

/**
 * Tells a restored member where its stream ends at this node, and for whom else that holds.
 *
 * <p>Invariants: the index is asked after the witnesses are taken, so its ends include what this
 * node has fetched from them. It has at most one task of each member.
 */
public final class WitnessServer {

  private record Pending(long number, List<Witness> witnesses) {}

  private final LinkedHashMap<PeerId, Pending> atIndex = new LinkedHashMap<>();

  /**
   * Begins to answer a member, unless its previous question is still at the index.
   *
   * @param witnesses this node, and the named members that it has compared
   */
  public void onAsk(
      PeerId from, Frame.History.AskWitnesses ask, List<Witness> witnesses, Effects out) {
    if (atIndex.putIfAbsent(from, new Pending(ask.number(), witnesses)) == null) {
      out.history(new Effect.FindEnds(from, ask.topic()));
    }
  }

  public void onFound(Input.EndsFound found, Effects out) {
    Pending asked = atIndex.remove(found.member());
    if (asked != null) {
      out.send(
          found.member(),
          new Frame.History.Witnesses(
              asked.number(),
              found.ends().orElse(List.of()),
              found.ends().isPresent() ? asked.witnesses() : List.of()));
    }
  }
}
