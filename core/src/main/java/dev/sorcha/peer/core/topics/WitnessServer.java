package dev.sorcha.peer.core.topics;

import dev.sorcha.peer.core.boundary.Comparison;
import dev.sorcha.peer.core.boundary.Effect;
import dev.sorcha.peer.core.boundary.Effects;
import dev.sorcha.peer.core.boundary.Frame;
import dev.sorcha.peer.core.boundary.Input;
import dev.sorcha.peer.core.boundary.Witness;
import dev.sorcha.peer.core.model.PeerId;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;

/**
 * Tells a member where a restored origin's strand ends at this node, and for whom else that holds.
 *
 * <p>Invariants: the index is asked after the witnesses are taken, so its ends include what this
 * node has fetched from them. It has at most one task for each asker and origin.
 */
public final class WitnessServer {

  private record Pending(long number, List<Witness> witnesses) {}

  private final LinkedHashMap<List<PeerId>, Pending> atIndex = new LinkedHashMap<>();

  /**
   * Begins to answer a question, unless the previous one is still at the index.
   *
   * @param witnesses this node, and the named members that were compared
   */
  public void answer(Effect.FindEnds request, long number, List<Witness> witnesses, Effects out) {
    if (atIndex.putIfAbsent(keyOf(request), new Pending(number, witnesses)) == null) {
      out.history(request);
    }
  }

  public void onFound(Input.EndsFound found, Effects out) {
    Pending asked = atIndex.remove(keyOf(found.request()));
    if (asked != null) {
      List<Witness> witnesses =
          asked.witnesses().stream()
              .limit(found.ends().isPresent() ? Comparison.MAX_ORIGINS + 1 : 0)
              .map(WitnessServer::withNewestEnd)
              .toList();
      out.send(
          found.request().peer(),
          new Frame.History.Witnesses(asked.number(), found.ends().orElse(List.of()), witnesses));
    }
  }

  private static List<PeerId> keyOf(Effect.FindEnds request) {
    return List.of(request.peer(), request.member());
  }

  private static Witness withNewestEnd(Witness witness) {
    var order =
        Comparator.comparingInt(Comparison.End::clockSetbacks)
            .thenComparingLong(Comparison.End::time);
    return new Witness(witness.key(), witness.ends().stream().max(order).stream().toList());
  }
}
