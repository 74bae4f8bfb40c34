package dev.sorcha.peer.core.health;

import dev.sorcha.peer.core.boundary.NodeStatus;
import dev.sorcha.peer.core.boundary.SharedSummary;
import dev.sorcha.peer.core.model.PeerId;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;

/** Chooses the best source for the number of messages that a leaf lacks in its topics. */
public final class LeafLags {

  private final NodeStatus status;
  private final Map<PeerId, Long> measured = new LinkedHashMap<>();
  private final Map<Integer, Long> reported = new LinkedHashMap<>();

  public LeafLags(NodeStatus status, NetworkOverview overview, List<Facts.Unread> unread) {
    this.status = status;
    unread.stream()
        .filter(it -> !it.isUndercounted())
        .forEach(it -> measured.put(it.member(), it.transactions()));
    overview.withoutLeaves().stream()
        .filter(MemberHealth::isOnline)
        .flatMap(hub -> hub.summary().stream())
        .flatMap(aged -> aged.shared().summary().lags().stream())
        .forEach(lag -> reported.merge(lag.member(), lag.transactions(), Math::max));
  }

  /** An upper bound; empty if it is unknown. */
  public OptionalLong of(MemberHealth leaf) {
    if (leaf.id().equals(status.self()) && status.answering() == 0) {
      return OptionalLong.empty();
    }
    if (leaf.reports(FindingCode.HISTORY_UNSERVED)) {
      // Its cursor has passed these envelopes, and it cannot count the messages in them.
      return OptionalLong.empty();
    }
    Long lag = measured.get(leaf.id());
    // The cursor here stands still while the leaf reads from other hubs. Its own figure counts
    // envelopes, so only a zero is also a number of messages.
    boolean isLinked = status.leaves().contains(leaf.id());
    boolean isMeasuredHere = lag != null && isLinked;
    // A summary is outdated if the leaf's link to this hub has begun or ended since.
    boolean wasLinked = leaf.links().contains(SharedSummary.linkTo(status.self()));
    boolean isOutdated = isLinked ? !wasLinked : lag != null && wasLinked;
    if (!isMeasuredHere && !isOutdated && leaf.reportedBehind().equals(OptionalLong.of(0))) {
      return OptionalLong.of(0);
    }
    // A count in an index that lags is no upper bound.
    if (status.catchingUp().condition().isStale()
        || (isMeasuredHere && leaf.reports(FindingCode.HUBS_STALE))) {
      return OptionalLong.empty();
    }
    if (lag == null && !leaf.isOnline()) {
      lag = reported.get(SharedSummary.linkTo(leaf.id()));
    }
    return lag == null ? OptionalLong.empty() : OptionalLong.of(lag);
  }
}
