package dev.sorcha.peer.core.config;

import dev.sorcha.peer.core.address.AddressConfig;
import dev.sorcha.peer.core.gossip.GossipConfig;
import dev.sorcha.peer.core.guard.GuardConfig;
import dev.sorcha.peer.core.guard.LimitsConfig;
import dev.sorcha.peer.core.history.HistoryConfig;
import dev.sorcha.peer.core.link.LinkConfig;
import dev.sorcha.peer.core.model.PeerInfo;
import dev.sorcha.peer.core.model.PriorityTopics;
import dev.sorcha.peer.core.model.Roles;
import dev.sorcha.peer.core.outbox.OutboxConfig;
import dev.sorcha.peer.core.peers.MembershipConfig;
import dev.sorcha.peer.core.reconcile.ReconcileConfig;
import dev.sorcha.peer.core.trace.TraceConfig;
import dev.sorcha.peer.core.transfer.TransferConfig;
import io.soabase.recordbuilder.core.RecordBuilder;
import java.time.Duration;

/**
 * The configuration of the core: one record per state machine, and the node's description of
 * itself.
 *
 * @param self ID and advertised address of this node; an empty host stands for "the address that
 *     you see"
 * @param roles services for other nodes. A read-only node receives transactions and offers none
 * @param pinsKeys whether only the first key that answers at a bootstrap address is accepted there.
 *     A node that checks certificates or an allow list accepts any member instead
 * @param listenPort the local peer port, which may differ from the advertised one
 */
@RecordBuilder
public record NodeConfig(
    PeerInfo self,
    Roles roles,
    MembershipConfig membership,
    LinkConfig link,
    GossipConfig gossip,
    OutboxConfig outbox,
    ReconcileConfig reconcile,
    GuardConfig guard,
    LimitsConfig limits,
    AddressConfig address,
    TraceConfig trace,
    HistoryConfig history,
    TransferConfig transfer,
    boolean pinsKeys,
    int listenPort,
    PriorityTopics priority)
    implements NodeConfigBuilder.With {

  /** The least pause between two rounds on an idle metered link. Its peer begins rounds too. */
  private static final Duration METERED_ROUNDS = Duration.ofMinutes(3);

  /**
   * The submissions that a leaf announces at once. Those of all its leaves then fit into a hub's
   * table.
   */
  private static final int MAX_IN_FLIGHT_AT_A_LEAF = 128;

  public NodeConfig {
    if (membership.isLeaf()) {
      outbox = outbox.withMaxInFlight(Math.min(outbox.maxInFlight(), MAX_IN_FLIGHT_AT_A_LEAF));
    }
    gossip = gossip.withAnnounces(roles.distributes());
    reconcile = reconcile.withAnnounces(roles.distributes());
    if (membership.metered() && reconcile.quietInterval().compareTo(METERED_ROUNDS) < 0) {
      reconcile = reconcile.withQuietInterval(METERED_ROUNDS);
    }
    history = history.withServes(history.serves() && roles.distributes());
  }

  /** The default configuration of every state machine. */
  public static NodeConfig defaults(PeerInfo self) {
    return new NodeConfig(
        self,
        Roles.DEFAULT,
        MembershipConfig.DEFAULT,
        LinkConfig.DEFAULT,
        GossipConfig.DEFAULT,
        OutboxConfig.DEFAULT,
        ReconcileConfig.DEFAULT,
        GuardConfig.DEFAULT,
        LimitsConfig.DEFAULT,
        AddressConfig.DEFAULT,
        TraceConfig.DEFAULT,
        HistoryConfig.DEFAULT,
        TransferConfig.DEFAULT,
        /* pinsKeys= */ true,
        self.port(),
        PriorityTopics.NONE);
  }

  /** Whether this node has priority topics, and may send their envelopes. */
  public boolean sendsHints() {
    return !priority.isEmpty() && roles.distributes();
  }
}
