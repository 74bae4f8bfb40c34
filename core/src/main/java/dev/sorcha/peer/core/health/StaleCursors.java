package dev.sorcha.peer.core.health;

import dev.sorcha.peer.core.boundary.NodeStatus;
import dev.sorcha.peer.core.model.PeerId;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Supplier;

/**
 * A member's cursor stands still here while the member reads from another node. This node keeps the
 * cursor for a while, in case the member returns, but it is no evidence of a risk.
 */
public final class StaleCursors {
  private StaleCursors() {}

  /**
   * Leaves out the members that seem at risk, but are linked elsewhere and say that they lack
   * nothing.
   *
   * @param overview is needed only if a member seems at risk
   */
  public static List<Facts.Unread> removeFrom(
      List<Facts.Unread> unread, NodeStatus status, Supplier<NetworkOverview> overview) {
    if (unread.stream().noneMatch(CatchUpRules::isAtRisk)) {
      return unread;
    }
    Set<PeerId> current = new LinkedHashSet<>();
    overview.get().members().stream()
        .filter(member -> member.reportedBehind().equals(OptionalLong.of(0)))
        .forEach(member -> current.add(member.id()));
    status.leaves().forEach(current::remove);
    status.peers().stream()
        .filter(NodeStatus.PeerView::reachable)
        .forEach(peer -> current.remove(peer.info().id()));
    return unread.stream()
        .filter(it -> !(CatchUpRules.isAtRisk(it) && current.contains(it.member())))
        .toList();
  }
}
