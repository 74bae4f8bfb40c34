package dev.sorcha.peer.core.health;

import dev.sorcha.peer.core.boundary.AddressFindings;
import dev.sorcha.peer.core.boundary.AddressSource;
import dev.sorcha.peer.core.boundary.AddressView;
import dev.sorcha.peer.core.boundary.CatchUpState;
import dev.sorcha.peer.core.boundary.LogPosition;
import dev.sorcha.peer.core.boundary.Loss;
import dev.sorcha.peer.core.boundary.NodeEvent;
import dev.sorcha.peer.core.boundary.NodeStatus;
import dev.sorcha.peer.core.boundary.NodeStatus.PeerView;
import dev.sorcha.peer.core.boundary.Removal;
import dev.sorcha.peer.core.model.Capabilities;
import dev.sorcha.peer.core.model.NetworkState;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.model.PeerInfo;
import dev.sorcha.peer.core.model.PeerNames;
import dev.sorcha.peer.core.model.Transport;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** Facts about a healthy node, to be changed by tests. */
final class World {

  static final Instant START = Instant.parse("2026-03-01T10:00:00Z");

  Instant now = START.plusSeconds(60);
  int bootstrapNodes = 2;
  int minHealthyPeers = 5;
  int fanout;
  Facts.Databases databases = new Facts.Databases("/data/a.db", "/data/a.db", List.of());
  int maxLinks = Integer.MAX_VALUE;
  boolean streamsPreferred = true;
  Map<PeerId, String> carriers = Map.of();
  List<String> notInForce = List.of();
  NetworkState state = NetworkState.ONLINE;
  String reason = "6 of 6 known peers reachable, 5 wanted";
  List<NodeStatus.Absent> absent = List.of();
  List<NodeStatus.OtherKey> otherKeys = List.of();
  Optional<Instant> sharedSince = Optional.empty();
  int fullPeers;
  NodeStatus.HistoryPhase historyPhase = NodeStatus.HistoryPhase.OFF;
  int waiting;
  int pulling;
  ValidationFacts validation = ValidationFacts.NONE;
  long waitingBytes;
  Optional<Instant> oldest = Optional.empty();
  int dead;
  boolean draining;
  List<String> partitionSigns = List.of();
  NodeStatus.Phase phase = NodeStatus.Phase.ACTIVE;
  Optional<Instant> lastSuccess = Optional.of(START.plusSeconds(30));
  List<PeerView> peers = peers(6, "stream out");
  AddressView.Verdict verdict = AddressView.Verdict.PUBLIC;
  List<AddressFindings> addressFindings = List.of();
  boolean storeAlive = true;
  boolean storeFailed;
  long diskFree = 100L << 30;
  String displaced = "";
  long damaged;
  long repaired;
  Facts.Gaps gaps = new Facts.Gaps(List.of(), List.of(), "", List.of());
  long lostThrough;
  boolean diskLow;
  int suspended;
  boolean isLossTooLarge;
  double retryKeyShare;
  ValueFacts values = ValueFacts.NONE;
  double strandShare;
  OriginFacts origins = OriginFacts.NONE;
  boolean isRebuilding;
  String indexDamage = "";
  Optional<TopicFacts.Stall> stall = Optional.empty();
  int waitingStrands;
  List<TopicFacts.Unrecovered> unrecovered = List.of();
  String indexProblem = "";
  Map<String, Integer> rejected = Map.of();
  List<Facts.Counted> counted = List.of();
  List<Facts.Backlog> backlogs = List.of();
  double filterRate = 0.003;
  Duration loopSilence = Duration.ofMillis(100);
  boolean accepting = true;
  Instant certificateUntil = START.plus(Duration.ofDays(3_650));
  Optional<Instant> apiCertificateUntil = Optional.empty();
  Optional<Facts.Renewal> renewal = Optional.empty();
  List<String> awaitedMembers = List.of();
  Optional<MembershipFacts> membership = Optional.empty();
  Optional<Instant> authorityUnreachableSince = Optional.empty();
  String fleeting = "";
  List<String> fileProblems = List.of();
  List<String> outdatedLists = List.of();
  List<String> exposed = List.of();
  final TreeMap<String, Integer> agents = new TreeMap<>();
  Duration clockStep = Duration.ZERO;
  Instant certificateFrom = Instant.EPOCH;
  Optional<Duration> clockLead = Optional.empty();
  Optional<String> certificateFile = Optional.empty();
  List<NodeEvent.Excluded> refusedForDates = List.of();
  List<Facts.OldPeer> tooOld = List.of();
  Optional<Duration> clockOffset = Optional.of(Duration.ofMillis(3));
  Optional<Facts.AddressChange> addressChange = Optional.empty();
  int refusedKeys;
  int failedHandshakes;
  String lastHandshake = "";
  Optional<Removal> removed = Optional.empty();
  String otherNetwork = "";
  int refusedBy;
  Optional<NodeEvent.Excluded> refusal = Optional.empty();
  String lastRefusal = "";
  int passedOver;
  String proxyProblem = "";
  String failedDial = "";
  NodeStatus.CatchingUp catchingUp = NodeStatus.CatchingUp.NONE;
  List<Facts.Unread> unread = List.of();
  List<PeerId> linkedLeaves = List.of();
  Optional<Facts.Oversized> oversized = Optional.empty();

  World() {
    agents.put("sorcha-peer/1.0.0", 6);
  }

  static List<PeerView> peers(int count, String path) {
    List<PeerView> peers = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      peers.add(peer(i, path, i == 0, 0));
    }
    return peers;
  }

  static PeerInfo info(int number) {
    PeerId id = new PeerId(String.format("%064x", number + 1));
    return new PeerInfo(
        id, "192.0.2." + number, 5001, List.of(Transport.GRPC), new Capabilities(true, true, 1));
  }

  /** Adds a peer that has been absent for this time. */
  void isAbsent(int number, NodeStatus.Presence presence, Duration since) {
    List<NodeStatus.Absent> all = new ArrayList<>(absent);
    all.add(new NodeStatus.Absent(info(number), presence, now.minus(since), 3, Optional.empty()));
    absent = all;
  }

  /**
   * Makes the node a member of a private network, in which peer N has the Nth of these names and
   * peer 0 is the authority.
   */
  void isMember(Duration rootExpiresIn, String... names) {
    Map<PeerId, String> byId = new LinkedHashMap<>();
    for (String name : names) {
      byId.put(info(byId.size()).id(), name);
    }
    membership =
        Optional.of(
            new MembershipFacts(
                Optional.of(
                    new MembershipFacts.Authority(
                        info(0).id(), false, authorityUnreachableSince, "connection refused")),
                now.plus(rootExpiresIn),
                byId,
                List.of(),
                List.of(),
                List.of()));
  }

  void isLeaf(PeerId... hubs) {
    membership =
        Optional.of(
            new MembershipFacts(
                Optional.empty(),
                now.plus(Duration.ofDays(3_000)),
                Map.of(),
                List.of(),
                List.of(facts().status().self()),
                List.of(hubs)));
  }

  /** Makes this many peers silent. */
  void areSilent(int count) {
    List<PeerView> all = new ArrayList<>();
    for (int i = 0; i < peers.size(); i++) {
      PeerView peer = peers.get(i);
      NodeStatus.Signs signs =
          i < count
              ? new NodeStatus.Signs(
                  NodeStatus.Presence.SILENT,
                  Optional.of(now.minusSeconds(12)),
                  Optional.empty(),
                  Optional.empty())
              : peer.signs();
      all.add(
          new PeerView(
              peer.info(),
              peer.path(),
              peer.bootstrap(),
              peer.tried(),
              peer.source(),
              peer.firstSeen(),
              peer.lastSeen(),
              peer.reachedAt(),
              peer.roundTrip(),
              peer.failures(),
              peer.lastFailure(),
              peer.nextCheck(),
              peer.transports(),
              signs));
    }
    peers = all;
  }

  static PeerView peer(int number, String path, boolean bootstrap, int failures) {
    return new PeerView(
        info(number),
        path,
        bootstrap,
        true,
        "",
        START,
        Optional.of(START),
        Optional.of(START),
        Optional.empty(),
        failures,
        failures == 0 ? "" : "TIMED_OUT",
        Optional.empty(),
        List.of());
  }

  /** A peer that this node has asked for a stream. */
  static PeerView peer(int number, String path, NodeStatus.Connection connection) {
    return peer(number, path, false, 0)
        .with(
            List.of(new NodeStatus.TransportTries(Transport.GRPC_STREAM, 1, 0, Optional.empty())),
            0,
            connection);
  }

  /** Records a loss in the log of peer 0; a count of 0 means that it is only possible. */
  void hasLost(long count, Duration ago) {
    Loss loss = new Loss(1, info(0).id(), new LogPosition(1, 700), count, 10);
    catchingUp =
        new NodeStatus.CatchingUp(
            Optional.empty(),
            Map.of(),
            List.of(new CatchUpState.RecordedLoss(loss, now.minus(ago), isLossTooLarge)));
  }

  void nobodyAnswers() {
    state = NetworkState.OFFLINE;
    reason = "none of 6 known peers can be reached";
    peers = List.of(peer(0, "", true, 2), peer(1, "", false, 1));
  }

  void nobodyIsKnown() {
    state = NetworkState.OFFLINE;
    reason = "no bootstrap node has answered yet";
    peers = List.of();
  }

  void stunFails() {
    addressFindings =
        List.of(
            new AddressFindings(
                AddressSource.STUN, List.of(), List.of("stun.example.org: timed out", "other")));
  }

  void isRemoved(Instant at, String reason) {
    removed = Optional.of(new Removal(info(0).id(), "laptop", reason, at, ""));
  }

  Facts facts() {
    return new Facts(
        now,
        new Facts.Settings(
            START,
            minHealthyPeers,
            Duration.ofMinutes(15),
            fanout,
            streamsPreferred,
            notInForce,
            maxLinks),
        new NodeStatus(
            new PeerId("f".repeat(64)),
            state,
            reason,
            new NodeStatus.Queue(waiting, waitingBytes, 10_000, 0, oldest, dead, draining),
            pulling,
            0,
            new NodeStatus.Network(
                6,
                5,
                0,
                partitionSigns,
                Optional.empty(),
                bootstrapNodes,
                absent,
                otherKeys,
                sharedSince,
                fullPeers),
            new NodeStatus.Discovery(phase, 3, Optional.empty(), lastSuccess, Optional.empty()),
            peers,
            Map.of(),
            List.of(),
            new NodeStatus.History(false, historyPhase, Optional.empty(), 0, 0, 0, 0, 0),
            catchingUp,
            linkedLeaves),
        Optional.of(
            new AddressView(
                "203.0.113.7:5001",
                "",
                verdict,
                "",
                "Outbound only. Port 5001/tcp is closed at 203.0.113.7.",
                "forward TCP 5001 on the router",
                false,
                addressFindings,
                List.of(),
                Optional.empty(),
                false)),
        new Facts.Storage(
            storeAlive,
            storeFailed,
            diskLow,
            suspended,
            backlogs,
            filterRate,
            new Facts.Disk("/data", diskFree, 200L << 30, 64L << 20),
            displaced,
            lostThrough,
            damaged,
            repaired,
            databases),
        new Facts.Machine(
            loopSilence,
            accepting,
            certificateUntil,
            apiCertificateUntil,
            renewal,
            awaitedMembers,
            fileProblems,
            outdatedLists,
            new Facts.OwnAuthority(certificateFile, List.of()),
            fleeting,
            exposed,
            new ClockFacts(now.plus(clockStep), certificateFrom, clockLead, refusedForDates)),
        new Facts.Sightings(
            "sorcha-peer/1.0.0",
            agents,
            clockOffset,
            6,
            addressChange,
            refusedKeys,
            lastRefusal,
            failedHandshakes,
            lastHandshake,
            removed,
            otherNetwork,
            refusedBy,
            refusal,
            passedOver,
            oversized,
            proxyProblem,
            failedDial,
            tooOld),
        gaps,
        membership,
        PeerNames.of(membership.map(MembershipFacts::names).orElse(Map.of()), Map.of()),
        carriers,
        unread,
        new Facts.Messages(
            new TopicFacts(
                indexProblem,
                isRebuilding,
                indexDamage,
                stall,
                waitingStrands,
                strandShare,
                retryKeyShare,
                origins,
                unrecovered),
            values,
            new TreeMap<>(rejected),
            counted),
        validation);
  }
}
