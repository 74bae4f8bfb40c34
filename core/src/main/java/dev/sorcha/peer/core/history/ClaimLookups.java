package dev.sorcha.peer.core.history;

import dev.sorcha.peer.core.boundary.Announcement;
import dev.sorcha.peer.core.boundary.Effect;
import dev.sorcha.peer.core.boundary.Effects;
import dev.sorcha.peer.core.boundary.Input;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.model.TxId;
import java.util.ArrayDeque;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * Looks up in the store what a stranger has named in a round, before it is fetched. Gossip knows
 * only the IDs in memory, and the link may not last until the stranger's log is read.
 */
public final class ClaimLookups {

  /** Stands for the page in a look-up of this class; no page ends there. */
  private static final long LOOKUP = -2;

  /** Further claims are dropped, and the next round names them again. */
  private static final int MAX_WAITING = 16;

  private record Claims(PeerId peer, List<Announcement> entries) {}

  private final ArrayDeque<Claims> waiting = new ArrayDeque<>();
  private boolean isLookingUp;

  public void add(PeerId peer, List<Announcement> entries) {
    if (!entries.isEmpty() && waiting.size() < MAX_WAITING) {
      waiting.add(new Claims(peer, entries));
    }
  }

  /** Begins the next look-up, unless one is in progress. */
  public void onBatchEnded(Effects out) {
    if (!isLookingUp && !waiting.isEmpty()) {
      isLookingUp = true;
      Claims next = waiting.element();
      List<TxId> ids = next.entries().stream().map(Announcement::id).toList();
      out.history(new Effect.FindMissing(next.peer(), LOOKUP, ids));
    }
  }

  public boolean awaits(Input.MissingFound found) {
    return found.through() == LOOKUP;
  }

  /** Returns the claims that this node has never stored. A failure leaves all to the next round. */
  public List<Announcement> onChecked(Input.MissingFound found) {
    isLookingUp = false;
    Set<TxId> missing = new LinkedHashSet<>(found.hasFailed() ? List.of() : found.missing());
    return waiting.remove().entries().stream().filter(it -> missing.contains(it.id())).toList();
  }
}
