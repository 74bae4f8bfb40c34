package dev.sorcha.peer.core.wiring.dialling;

import dev.sorcha.peer.core.boundary.Dialect;
import dev.sorcha.peer.core.boundary.Router;
import dev.sorcha.peer.core.boundary.SummaryAudience;
import dev.sorcha.peer.core.link.Links;
import dev.sorcha.peer.core.link.Liveness;
import dev.sorcha.peer.core.members.Members;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.summary.Summaries;
import java.time.Duration;
import java.time.Instant;
import java.util.List;

/** Tells the summaries which peers are linked, and which of them are members. */
public record SummaryPeers(
    Links links, Members members, Liveness liveness, OwnAddressing addressing, boolean isMetered)
    implements Summaries.Peers {

  /** A question and its answer every 10 s cost 2.6 MB a day. */
  private static final Duration SITE_PAUSE = Duration.ofSeconds(10);

  /** Just below the minute for which a summary is passed on. */
  private static final Duration METERED_PAUSE = Duration.ofSeconds(50);

  /** No news passes through a node with one link, and none needs to pass through one behind NAT. */
  @Override
  public Duration pause() {
    if (isMetered) {
      return METERED_PAUSE;
    }
    return connected().size() == 1 || addressing.isUndialable() ? SITE_PAUSE : Duration.ZERO;
  }

  @Override
  public boolean isAnswering(PeerId peer, Instant now) {
    return liveness.isAnswering(peer, now);
  }

  @Override
  public List<PeerId> connected() {
    return links.reachableAndLeaves();
  }

  @Override
  public boolean isLeaf(PeerId peer) {
    return links.isLeaf(peer);
  }

  @Override
  public boolean isIn(SummaryAudience audience, PeerId peer) {
    boolean allowed =
        switch (audience) {
          case NOBODY -> false;
          case MEMBERS -> members.isCertified(peer);
          case PEERS -> true;
        };
    return allowed
        && links.route(peer) instanceof Router.Route.Stream stream
        && stream.dialect() == Dialect.OURS;
  }

  @Override
  public boolean isRemoved(PeerId peer) {
    return members.isRemoved(peer);
  }
}
