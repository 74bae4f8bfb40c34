package dev.sorcha.peer.core.boundary;

import dev.sorcha.peer.core.model.PeerId;
import java.util.List;

/**
 * A member that was compared with a restored origin's strand in one topic.
 *
 * @param ends once the origin has these messages, it has all that this member has
 */
public record Witness(PeerId key, List<Comparison.End> ends) {
  public Witness {
    ends = List.copyOf(ends);
  }
}
