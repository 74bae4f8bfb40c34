package dev.sorcha.peer.core.gossip;

import dev.sorcha.peer.core.boundary.DeclineReason;
import dev.sorcha.peer.core.model.PeerId;
import java.util.function.Predicate;

/**
 * Holds new transactions back while a backlog must go first. Peers get no further credit, and what
 * they announce stays in their logs.
 *
 * <p>Their own submissions are declined as {@link DeclineReason#BEHIND}. Silence would keep those
 * in their outboxes for so long that other nodes forget the IDs, and then take them for new.
 *
 * <p>A node that cannot store drops the same announcements without a reply, because its peers know
 * its condition. It still grants credit, and relays what is pushed.
 */
public final class LivePause {

  private final Neighbours neighbours;
  private Predicate<PeerId> hasLog = _ -> false;
  private Predicate<PeerId> canWait = _ -> false;
  private boolean isPaused;
  private boolean canStore = true;

  LivePause(Neighbours neighbours) {
    this.neighbours = neighbours;
  }

  /**
   * Names the peers whose transactions this node can get later.
   *
   * @param withLog those whose logs it reads
   * @param waiting those whose outboxes wait without counting a failed attempt
   */
  public void applyTo(Predicate<PeerId> withLog, Predicate<PeerId> waiting) {
    hasLog = withLog;
    canWait = waiting;
  }

  public void setPaused(boolean paused) {
    if (isPaused || paused) {
      isPaused = paused;
      neighbours.all().forEach(it -> it.window().setPaused(holdsBack(it.id(), false)));
    }
  }

  boolean holdsBack(PeerId peer, boolean wantsCustody) {
    return isPaused && canGetLater(peer, wantsCustody);
  }

  public void onStorageChanged(boolean works) {
    canStore = works;
  }

  boolean drops(PeerId peer, boolean wantsCustody) {
    return !canStore && canGetLater(peer, wantsCustody);
  }

  private boolean canGetLater(PeerId peer, boolean wantsCustody) {
    return (wantsCustody ? canWait : hasLog).test(peer);
  }
}
