package dev.sorcha.peer.api;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.sorcha.peer.api.service.admin.NodeFacts;
import dev.sorcha.peer.base.facts.Measured;
import dev.sorcha.peer.base.facts.Setting;
import dev.sorcha.peer.base.facts.SubmissionStats;
import dev.sorcha.peer.core.boundary.DeadLetter;
import dev.sorcha.peer.core.boundary.HopState;
import dev.sorcha.peer.core.boundary.NodeEvent;
import dev.sorcha.peer.core.boundary.NodeStatus;
import dev.sorcha.peer.core.boundary.Report;
import dev.sorcha.peer.core.model.Capabilities;
import dev.sorcha.peer.core.model.NetworkState;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.model.PeerInfo;
import dev.sorcha.peer.core.model.Roles;
import dev.sorcha.peer.core.model.Transport;
import dev.sorcha.peer.core.model.TxId;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/** Fixed values that the tests of the APIs find again in responses. */
public final class ApiSamples {

  public static final PeerId SELF = new PeerId("a".repeat(64));
  public static final PeerId OTHER = new PeerId("b".repeat(64));
  public static final PeerId THIRD = new PeerId("c".repeat(64));
  public static final PeerId GONE = new PeerId("d".repeat(64));
  public static final NodeStatus.Queue QUEUE =
      new NodeStatus.Queue(3, 300, 10_000, 1, Optional.of(Instant.ofEpochMilli(1_000)), 2, false);
  public static final Instant STARTED = Instant.parse("2026-03-01T10:15:30Z");

  /** Time limit for the conditions of tests. */
  public static final Duration SOON = Duration.ofSeconds(30);

  static final NodeFacts FACTS =
      new NodeFacts(
          "alice",
          SELF,
          "0.5.0",
          STARTED,
          "192.0.2.1:5001",
          Roles.DEFAULT,
          false,
          3,
          "/srv/peer-data",
          "http://127.0.0.1:5003",
          List.of(
              new Setting("ListenPort", "6001", "--port", "5001"),
              new Setting("ApiPort", "5002", "default", "5002")));

  static final Measured MEASURED =
      new Measured(
          0.5,
          40,
          0.03,
          0.06,
          100,
          4_000,
          90 << 20,
          new SubmissionStats(
              5, 4, 4, 0, Optional.of(Instant.ofEpochMilli(4_000)), 12, 0.0061, 0.0243));

  private ApiSamples() {}

  /** The status of a node with these peers, in which the numbers differ from each other. */
  public static NodeStatus status(List<NodeStatus.PeerView> peers, List<NodeStatus.Absent> absent) {
    return new NodeStatus(
        SELF,
        NetworkState.ONLINE,
        "1 of 1 peers",
        QUEUE,
        4,
        0,
        new NodeStatus.Network(
            1,
            2,
            5,
            List.of("a sign"),
            Optional.of(Instant.ofEpochMilli(2_345)),
            0,
            absent,
            List.of(),
            Optional.empty(),
            0),
        new NodeStatus.Discovery(
            NodeStatus.Phase.ACTIVE,
            7,
            Optional.of(new NodeEvent.RoundEnded(6, 5, 4, 30, 2, 1, 12)),
            Optional.of(Instant.ofEpochMilli(3_456)),
            Optional.empty()),
        peers);
  }

  /** Status of a transaction in its fourth attempt, stored by one of three peers. */
  public static Report.TransactionStatus offered(TxId id) {
    Optional<Instant> told = Optional.of(Instant.ofEpochMilli(2_000));
    Optional<Instant> none = Optional.empty();
    return new Report.TransactionStatus(
        id,
        true,
        Report.Stage.OFFERED,
        3,
        Optional.of(Instant.ofEpochMilli(1_000)),
        none,
        none,
        "1 peer did not fetch it",
        List.of(OTHER, THIRD),
        List.of(
            new Report.PeerTrace(OTHER, told, Optional.of(Instant.ofEpochMilli(2_001)), told, none),
            new Report.PeerTrace(THIRD, told, none, none, none),
            new Report.PeerTrace(GONE, none, none, none, told)));
  }

  /** A linked peer that was last heard and measured at these times. */
  public static NodeStatus.PeerView silent(Instant heardAt, Instant measuredAt) {
    NodeStatus.PeerView peer = linked();
    return new NodeStatus.PeerView(
        peer.info(),
        peer.path(),
        peer.bootstrap(),
        peer.tried(),
        peer.source(),
        peer.firstSeen(),
        peer.lastSeen(),
        peer.reachedAt(),
        peer.roundTrip(),
        0,
        "",
        peer.nextCheck(),
        List.of(new NodeStatus.TransportTries(Transport.GRPC_STREAM, 3, 2, Optional.empty())),
        new NodeStatus.Signs(
            NodeStatus.Presence.SILENT,
            Optional.of(heardAt),
            Optional.of(Duration.ofMillis(7)),
            Optional.of(measuredAt)));
  }

  /** A linked peer with two failures and a measured latency. */
  public static NodeStatus.PeerView linked() {
    PeerInfo info =
        new PeerInfo(OTHER, "192.0.2.7", 5001, List.of(), new Capabilities(true, true, 1 << 20));
    return new NodeStatus.PeerView(
        info,
        "stream out",
        true,
        true,
        "192.0/16",
        Instant.ofEpochMilli(1_000),
        Optional.of(Instant.ofEpochMilli(1_234)),
        Optional.of(Instant.ofEpochMilli(1_200)),
        Optional.of(Duration.ofNanos(412_345)),
        2,
        "no \"answer\"",
        Optional.empty(),
        List.of());
  }

  /** A peer without a link. */
  public static NodeStatus.PeerView away(String digits, Optional<Instant> reachedAt, int failures) {
    PeerId id = new PeerId(digits + "0".repeat(64 - digits.length()));
    PeerInfo info =
        new PeerInfo(id, "192.0.2.8", 5001, List.of(), new Capabilities(true, false, 0));
    return new NodeStatus.PeerView(
        info,
        "",
        false,
        reachedAt.isPresent(),
        "192.0/16",
        Instant.ofEpochMilli(1_000),
        reachedAt,
        reachedAt,
        Optional.empty(),
        failures,
        failures > 0 ? "silence" : "",
        Optional.empty(),
        List.of());
  }

  static NodeStatus.PeerView answered(NodeStatus.PeerView view) {
    return new NodeStatus.PeerView(
        view.info(),
        view.path(),
        view.bootstrap(),
        view.tried(),
        view.source(),
        view.firstSeen(),
        view.lastSeen(),
        view.reachedAt(),
        Optional.of(Duration.ofNanos(3_141_592)),
        0,
        "",
        view.nextCheck(),
        view.transports());
  }

  public static TxId id(int number) {
    return TxId.hash(("dead " + number).getBytes(UTF_8));
  }

  public static DeadLetter letter(int number, String reason) {
    return new DeadLetter(
        id(number),
        6,
        number,
        Instant.ofEpochMilli(1_000),
        5,
        Instant.ofEpochMilli(2_000),
        Instant.ofEpochMilli(3_000),
        reason,
        1);
  }

  /** The answers of peers about a transaction. */
  public static Report.Traced traced(TxId id) {
    return new Report.Traced(
        id,
        List.of(
            new Report.Hop(
                OTHER,
                HopState.HELD,
                Optional.of(Instant.ofEpochMilli(2_000)),
                Duration.ofNanos(350_400),
                Optional.of(SELF),
                "")),
        List.of(OTHER),
        List.of(),
        true);
  }
}
