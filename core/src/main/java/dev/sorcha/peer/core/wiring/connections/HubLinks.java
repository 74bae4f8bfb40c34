package dev.sorcha.peer.core.wiring.connections;

import dev.sorcha.peer.core.boundary.Effects;
import dev.sorcha.peer.core.boundary.NodeCondition;
import dev.sorcha.peer.core.link.Links;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.model.PeerInfo;
import dev.sorcha.peer.core.topics.HubChoice;
import dev.sorcha.peer.core.wiring.dialling.Dialling;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Carries out a leaf's {@link HubChoice}. */
public record HubLinks(HubChoice choice, Links links, Dialling dialling, PeerLifecycle lifecycle) {

  /** Runs once a second, or less often on an idle leaf. */
  public void onDue(Instant now, Effects out) {
    Map<PeerId, Optional<NodeCondition>> linked = new LinkedHashMap<>();
    for (PeerId hub : links.reachable()) {
      if (links.streams().speaksOurs(hub)) {
        linked.put(hub, links.streams().conditionOf(hub));
      }
    }
    List<PeerId> spare = dialling.spareHubs(now).stream().map(PeerInfo::id).sorted().toList();
    for (HubChoice.Step step : choice.onTick(linked, spare, now)) {
      switch (step) {
        case HubChoice.Probe(var hub) -> dialling.probe(hub, now, out);
        case HubChoice.Adopt(var hub) -> lifecycle.onOurs(hub, now, out);
        case HubChoice.Leave(var hub) ->
            lifecycle.leave(hub, "this leaf prefers another hub", now, out);
      }
    }
    choice.searchInterval().ifPresent(interval -> dialling.retryDeparted(interval, now, out));
  }
}
