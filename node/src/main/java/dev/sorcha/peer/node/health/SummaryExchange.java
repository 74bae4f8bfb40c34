package dev.sorcha.peer.node.health;

import dev.sorcha.peer.base.config.NodeSettings;
import dev.sorcha.peer.base.loop.Mailbox;
import dev.sorcha.peer.core.boundary.Input;
import dev.sorcha.peer.core.boundary.NodeStatus;
import dev.sorcha.peer.core.boundary.NodeSummary;
import dev.sorcha.peer.core.boundary.Report;
import dev.sorcha.peer.core.boundary.SummaryAudience;
import dev.sorcha.peer.core.health.ArchiveMatches;
import dev.sorcha.peer.core.health.Facts;
import dev.sorcha.peer.core.health.HealthVerdict;
import dev.sorcha.peer.core.health.OwnSummary;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.model.Roles;
import dev.sorcha.peer.net.peerport.Traffic;
import dev.sorcha.peer.store.retention.ArchiveInventory;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/**
 * Gives the core this node's summary after each health check, and reads the names and size limits
 * in the others.
 */
public final class SummaryExchange {

  private final PeerId self;
  private final String name;
  private final String version;
  private final Roles roles;
  private final SummaryAudience audience;
  private final Mailbox mailbox;
  private final SizeLimits sizeLimits;
  private final ArchiveMatches matches = new ArchiveMatches();
  private volatile Report.Summaries received = new Report.Summaries(false, List.of(), List.of());
  private CompletableFuture<?> request = CompletableFuture.completedFuture(List.of());

  /**
   * @param isMember whether the node belongs to a private network
   * @param isClosed whether it refuses strangers
   */
  public SummaryExchange(
      PeerId self,
      NodeSettings settings,
      String version,
      Roles roles,
      boolean isMember,
      boolean isClosed,
      Mailbox mailbox,
      SizeLimits sizeLimits) {
    this.self = self;
    this.name = settings.name();
    this.version = version;
    this.roles = roles;
    this.mailbox = mailbox;
    this.sizeLimits = sizeLimits;
    if (settings.shareSummary().orElse(isMember || isClosed)) {
      this.audience = isMember ? SummaryAudience.MEMBERS : SummaryAudience.PEERS;
    } else {
      this.audience = SummaryAudience.NOBODY;
    }
  }

  /** Returns the summaries as of the last health check. */
  Report.Summaries received() {
    return received;
  }

  boolean isSharing() {
    return audience != SummaryAudience.NOBODY;
  }

  /** While the event loop is stuck, nothing more is added to its mailbox. */
  synchronized void onChecked(
      Facts facts,
      HealthVerdict verdict,
      Traffic traffic,
      Optional<ArchiveInventory> archive,
      NodeSummary.Tables tables) {
    if (!request.isDone()) {
      return;
    }
    List<PeerId> admitted =
        facts
            .membership()
            .map(membership -> List.copyOf(membership.names().keySet()))
            .orElse(List.of());
    mailbox.put(
        new Input.SummaryMade(
            OwnSummary.of(
                    name,
                    version,
                    roles,
                    facts,
                    verdict,
                    sizeLimits.update(limitsOfPeers(facts.status()), limitsOfSummaries()).nearby(),
                    archive.flatMap(it -> compare(it, facts)),
                    traffic.sentBytes(),
                    traffic.receivedBytes())
                .with(tables),
            audience,
            admitted));
    CompletableFuture<Report.Summaries> asked = mailbox.ask(Input.SummariesAsked::new);
    request = asked.thenAccept(report -> received = report);
  }

  private Optional<NodeSummary.ArchiveContents> compare(ArchiveInventory archive, Facts facts) {
    return archive
        .current()
        .map(own ->
            matches.compare(facts.status(), own, archive::hasHad, received.all(), facts.now()));
  }

  /** Returns the size up to which requests may share an envelope. It may wait for the disk. */
  public int sizeLimit(NodeStatus status) {
    return sizeLimits.packingLimit(self, limitsOfPeers(status), limitsOfSummaries());
  }

  private static Map<PeerId, Integer> limitsOfPeers(NodeStatus status) {
    Map<PeerId, Integer> ofPeers = new HashMap<>();
    Stream.concat(
            status.network().absent().stream().map(NodeStatus.Absent::info),
            status.peers().stream().map(NodeStatus.PeerView::info))
        .forEach(peer -> ofPeers.put(peer.id(), peer.capabilities().maxTransactionBytes()));
    return ofPeers;
  }

  private Map<PeerId, Integer> limitsOfSummaries() {
    Map<PeerId, Integer> ofSummaries = new HashMap<>();
    received
        .all()
        .forEach(aged -> ofSummaries.put(aged.shared().id(), aged.shared().summary().sizeLimit()));
    ofSummaries.remove(self);
    return ofSummaries;
  }

  /** Returns the names that this node and the others give themselves. Does not block. */
  public Map<PeerId, String> names() {
    Map<PeerId, String> names = new LinkedHashMap<>();
    names.put(self, name);
    received
        .all()
        .forEach(aged -> names.putIfAbsent(aged.shared().id(), aged.shared().summary().name()));
    return names;
  }
}
