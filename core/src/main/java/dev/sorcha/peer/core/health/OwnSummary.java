package dev.sorcha.peer.core.health;

import dev.sorcha.peer.core.boundary.NodeStatus;
import dev.sorcha.peer.core.boundary.NodeSummary;
import dev.sorcha.peer.core.boundary.SharedSummary;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.model.Roles;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/** Condenses the facts and findings of a node into its summary. */
public final class OwnSummary {

  /**
   * Findings that every node raises when another one fails. They go out as notes, so that the list
   * of members points at the failed node rather than at all the others.
   */
  private static final List<FindingCode> ABOUT_OTHERS =
      List.of(
          FindingCode.PEER_GONE,
          FindingCode.NET_SILENT,
          FindingCode.NET_PARTITION,
          FindingCode.NET_DEGRADED,
          FindingCode.BOOTSTRAP_FAILING,
          FindingCode.AUTHORITY_UNREACHABLE,
          FindingCode.DUPLICATE_NAME,
          FindingCode.SEVERAL_KEYS);

  private static final List<FindingCode> HIDING_LAG =
      List.of(
          FindingCode.DISK_LOW,
          FindingCode.STORAGE_FAILED,
          FindingCode.STORAGE_DISPLACED,
          FindingCode.STORAGE_STOPPED,
          FindingCode.VALIDATOR_ABSENT,
          FindingCode.HUBS_STALE);

  private OwnSummary() {}

  /** Whether a node with this finding misses transactions without counting them. */
  public static boolean hidesLag(String code) {
    return HIDING_LAG.stream().anyMatch(it -> it.word().equals(code));
  }

  public static NodeSummary of(
      String name,
      String version,
      Roles roles,
      Facts facts,
      HealthVerdict verdict,
      int sizeLimit,
      Optional<NodeSummary.ArchiveContents> contents,
      long sentBytes,
      long receivedBytes) {
    NodeStatus status = facts.status();
    Facts.Disk disk = facts.storage().disk();
    return new NodeSummary(
        name,
        version,
        !roles.distributes(),
        status.history().archive(),
        facts.machine().certificateUntil(),
        verdict.word().text(),
        findings(verdict),
        facts.storage().backlogs().stream()
            .filter(Facts.Backlog::isStuck)
            .map(Facts.Backlog::subscriber)
            .sorted()
            .toList(),
        new NodeSummary.Figures(
            status.outbox(),
            status.queue().dead(),
            disk.freeBytes(),
            disk.totalBytes(),
            behind(status),
            status.history().remaining(),
            Optional.of(traffic(facts, sentBytes, receivedBytes))),
        lags(facts),
        sizeLimit,
        contents,
        new NodeSummary.Revocations(
            facts.machine().ownAuthority().lists(),
            status.network().absent().stream()
                .filter(peer -> peer.presence() == NodeStatus.Presence.REVOKED)
                .map(peer -> SharedSummary.linkTo(peer.info().id()))
                .toList()),
        NodeSummary.Tables.UNKNOWN);
  }

  /**
   * What only leaves have is no lag of their hub. They report it as their outboxes, of which the
   * hub sees only a window.
   */
  static long behind(NodeStatus status) {
    NodeStatus.CatchingUp catchingUp = status.catchingUp();
    return Math.max(
            status.pulling() - catchingUp.pullingFromLeaves(),
            catchingUp.backlog().map(NodeStatus.Backlog::remaining).orElse(0L))
        + catchingUp.unservedTotal();
  }

  private static NodeSummary.Traffic traffic(Facts facts, long sentBytes, long receivedBytes) {
    NodeStatus.Queue outbox = facts.status().queue();
    return new NodeSummary.Traffic(
        Duration.between(facts.settings().startedAt(), facts.now()).toSeconds(),
        sentBytes,
        receivedBytes,
        outbox.waitingBytes(),
        facts.ageOf(outbox.oldest().orElse(facts.now())).toSeconds());
  }

  /** A linked member speaks for itself, and its cursor would change the summary all the time. */
  private static List<NodeSummary.Lag> lags(Facts facts) {
    List<PeerId> linked =
        facts.status().peers().stream()
            .filter(NodeStatus.PeerView::reachable)
            .map(peer -> peer.info().id())
            .toList();
    return facts.unread().stream()
        .filter(unread -> !linked.contains(unread.member()) && !unread.isUndercounted())
        .filter(unread -> !facts.status().leaves().contains(unread.member()))
        .sorted(
            // Leaves come last, so that they displace no other member from a full list.
            Comparator.comparing(Facts.Unread::isLeaf)
                .thenComparing(Facts.Unread::transactions, Comparator.reverseOrder())
                .thenComparing(Facts.Unread::member))
        .map(unread ->
            new NodeSummary.Lag(SharedSummary.linkTo(unread.member()), unread.transactions()))
        .toList();
  }

  private static List<NodeSummary.Problem> findings(HealthVerdict verdict) {
    return verdict.roots().stream()
        // This note tells the others that the cursors of this node understate what it lacks.
        .filter(root ->
            root.severity() != Severity.INFO
                || root.finding().code() == FindingCode.HISTORY_UNSERVED)
        .filter(root -> root.finding().code() != FindingCode.SUBSCRIBER_LAGGING)
        .sorted(Comparator.comparing(OwnSummary::severity).reversed())
        .map(root ->
            new NodeSummary.Problem(
                root.finding().code().word(),
                severity(root).word(),
                root.finding().code().title(),
                root.finding().cause()))
        .toList();
  }

  private static Severity severity(Shown root) {
    return ABOUT_OTHERS.contains(root.finding().code()) ? Severity.INFO : root.severity();
  }
}
