package dev.sorcha.peer.api.model;

import dev.sorcha.peer.api.Services;
import dev.sorcha.peer.api.service.admin.NodeFacts;
import dev.sorcha.peer.base.loop.NodeClock;
import dev.sorcha.peer.core.boundary.NodeEvent;
import dev.sorcha.peer.core.boundary.NodeStatus;
import dev.sorcha.peer.core.health.HealthVerdict;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.model.PeerName;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** The JSON documents about the node's status. */
public final class NodeJson {

  public static final String STATUS_SCHEMA = "status/v1";

  private NodeJson() {}

  /**
   * The status of a node.
   *
   * @param networkName the name of its network; empty for the unnamed one
   * @param memberName its certified name in a private network, or empty
   * @param leavesLinked the leaves with a link to this node, which do not count as peers
   */
  public record Status(
      String schema,
      String id,
      String name,
      String version,
      List<String> roles,
      String state,
      String stateReason,
      int peersKnown,
      int peersReachable,
      Network network,
      Discovery discovery,
      int outbox,
      int outboxCapacity,
      int outboxCopied,
      int deadLetters,
      boolean draining,
      int suspendedSubscribers,
      int pulling,
      int seen,
      long lastSequence,
      String peerAddress,
      String telemetry,
      String startedAt,
      String verdict,
      String summary,
      List<FindingJson> findings,
      int answering,
      String dataDir,
      SubmissionsJson submissions,
      String title,
      Backfill history,
      String networkName,
      String memberName,
      int leavesLinked) {}

  /**
   * The health of the network.
   *
   * @param active peers with a link or an answer to their last check
   * @param wanted number of reachable peers for the state online
   * @param departed removed peers that the node still retries
   * @param partitionSigns reasons to suspect a partition; empty if there are none
   * @param partitionSince Unix milliseconds, or null
   * @param gone peers lost without a goodbye within the last 72 hours that have not returned
   * @param left peers that said goodbye within the last 72 hours and have not returned
   */
  public record Network(
      int active,
      int wanted,
      int departed,
      List<String> partitionSigns,
      @Nullable Long partitionSince,
      long gone,
      long left) {

    public static Network of(NodeStatus.Network now) {
      return new Network(
          now.active(),
          now.wanted(),
          now.departed(),
          now.partitionSigns(),
          ApiJson.millis(now.partitionSince()),
          count(now, NodeStatus.Presence.GONE),
          count(now, NodeStatus.Presence.LEFT));
    }
  }

  /**
   * The transfer of old transactions from and to archive nodes.
   *
   * @param archive whether this node keeps all transactions
   * @param phase one of off, waiting, fetching, partial, complete
   * @param from ID of the archive node being read, or null
   * @param transactions fetched since the start
   * @param bytes of these
   * @param reached progress through that archive node's log, which grows by one per transaction
   * @param end the value of {@code reached} at which the fetch is complete
   * @param readers peers that read from this node
   */
  public record Backfill(
      boolean archive,
      String phase,
      @Nullable String from,
      long transactions,
      long bytes,
      long reached,
      long end,
      int readers) {

    public static Backfill of(NodeStatus.History now) {
      return new Backfill(
          now.archive(),
          now.phase().word(),
          now.from().map(PeerId::hex).orElse(null),
          now.transactions(),
          now.bytes(),
          now.reached(),
          now.end(),
          now.readers());
    }
  }

  /**
   * Progress of peer discovery. Times are Unix milliseconds, or null.
   *
   * @param phase one of initial, bootstrap, discovery, active, retry
   * @param round number of rounds started since the node's start
   * @param lastRound last completed round, or null
   * @param lastSuccess time of the last answer to a request for peers
   */
  public record Discovery(
      String phase,
      int round,
      NodeEvent.@Nullable RoundEnded lastRound,
      @Nullable Long lastSuccess,
      @Nullable Long nextRound) {

    public static Discovery of(NodeStatus.Discovery now) {
      return new Discovery(
          now.phase().name().toLowerCase(Locale.ROOT),
          now.round(),
          now.lastRound().orElse(null),
          ApiJson.millis(now.lastSuccess()),
          ApiJson.millis(now.nextRound()));
    }
  }

  /** Counts the peers that were lost in this way within the last 72 hours. */
  static long count(NodeStatus.Network now, NodeStatus.Presence presence) {
    return now.absent().stream().filter(peer -> peer.presence() == presence).count();
  }

  /** Converts a status to its JSON form. */
  public static Status status(Services services, NodeStatus now) {
    NodeFacts facts = services.monitor().facts();
    HealthVerdict verdict = services.monitor().health();
    return new Status(
        STATUS_SCHEMA,
        facts.id().hex(),
        facts.name(),
        facts.version(),
        facts.roleWords(),
        now.state().name().toLowerCase(Locale.ROOT),
        now.reason(),
        now.peers().size(),
        now.reachable(),
        Network.of(now.network()),
        Discovery.of(now.discovery()),
        now.outbox(),
        now.queue().capacity(),
        now.queue().copied(),
        now.queue().dead(),
        now.queue().draining(),
        services.subscribers().suspendedCount(),
        now.pulling(),
        now.seen(),
        services.reader().lastSequence(),
        facts.peerAddress(),
        facts.telemetry(),
        NodeClock.shown(facts.startedAt()).toString(),
        verdict.word().text(),
        verdict.summary(),
        FindingJson.roots(verdict),
        now.answering(),
        facts.dataDir(),
        SubmissionsJson.of(services.monitor().measured().submissions(), now, services.contents()),
        verdict.title(),
        Backfill.of(now.history()),
        services.monitor().networkName(),
        services
            .monitor()
            .names()
            .get(facts.id())
            .filter(PeerName::certified)
            .map(PeerName::text)
            .orElse(""),
        now.leaves().size());
  }
}
