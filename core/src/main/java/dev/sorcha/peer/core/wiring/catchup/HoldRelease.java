package dev.sorcha.peer.core.wiring.catchup;

import dev.sorcha.peer.core.boundary.HistoryPage;
import dev.sorcha.peer.core.boundary.SharedSummary;
import dev.sorcha.peer.core.config.NodeConfig;
import dev.sorcha.peer.core.health.OwnSummary;
import dev.sorcha.peer.core.history.HistoryState;
import dev.sorcha.peer.core.link.Streams;
import dev.sorcha.peer.core.members.Members;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.summary.Summaries;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * Ends the holds that members have on this node's retention. A removed member needs none, and one
 * that follows another node's log is held by that node.
 */
final class HoldRelease {

  /** A member whose summary was confirmed this recently is online. */
  private static final Duration MAX_SILENCE = Duration.ofMinutes(1);

  private final NodeConfig config;
  private final HistoryState state;
  private final Members members;
  private final Streams streams;
  private final Summaries summaries;

  /** Since when each member with a hold has been up to date elsewhere. */
  private final LinkedHashMap<PeerId, Instant> elsewhere = new LinkedHashMap<>();

  HoldRelease(
      NodeConfig config,
      HistoryState state,
      Members members,
      Streams streams,
      Summaries summaries) {
    this.config = config;
    this.state = state;
    this.members = members;
    this.streams = streams;
    this.summaries = summaries;
  }

  void onTick(Instant now) {
    List<PeerId> holders = new ArrayList<>(state.holds().readers().keySet());
    holders.addAll(state.holds().leaves().keySet());
    if (holders.isEmpty()) {
      return;
    }
    Set<PeerId> away = upToDateElsewhere(now);
    elsewhere.keySet().retainAll(away);
    for (PeerId member : holders) {
      if (members.isRemoved(member)) {
        members
            .newestKeyOfLeaf(member)
            .ifPresentOrElse(key -> state.holds().moveLeafHold(member, key), () -> retire(member));
      } else if (away.contains(member)
          && elsewhere
              .computeIfAbsent(member, _ -> now)
              .plus(config.history().stallTimeout())
              .isBefore(now)) {
        state.holds().release(member);
      }
    }
  }

  /** A member may stay away after a change of key, and still needs what it has not read. */
  private void retire(PeerId key) {
    members
        .presentKeyOf(key)
        .filter(present -> !present.equals(config.self().id()))
        .ifPresent(present -> state.holds().moveHold(key, present));
    state.remove(key);
  }

  /** The members that have no link to this node, and say through others that they lack nothing. */
  private Set<PeerId> upToDateElsewhere(Instant now) {
    Set<PeerId> found = new LinkedHashSet<>();
    for (SharedSummary.Aged aged : summaries.report(now).all()) {
      SharedSummary shared = aged.shared();
      if (aged.silence().compareTo(MAX_SILENCE) < 0
          && !shared.leaving()
          && shared.summary().figures().behind() < HistoryPage.MAX
          && shared.summary().findings().stream().noneMatch(it -> OwnSummary.hidesLag(it.code()))
          && !streams.speaksOurs(shared.id())) {
        found.add(shared.id());
      }
    }
    return found;
  }
}
