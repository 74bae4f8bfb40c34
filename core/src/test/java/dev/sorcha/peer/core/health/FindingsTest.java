package dev.sorcha.peer.core.health;

import static org.assertj.core.api.Assertions.assertThat;

import dev.sorcha.peer.core.Samples;
import dev.sorcha.peer.core.boundary.AddressView;
import dev.sorcha.peer.core.boundary.Exclusion;
import dev.sorcha.peer.core.boundary.NodeCondition;
import dev.sorcha.peer.core.boundary.NodeEvent;
import dev.sorcha.peer.core.boundary.NodeStatus;
import dev.sorcha.peer.core.boundary.NodeStatus.Presence;
import dev.sorcha.peer.core.health.ValidationFacts.Absence;
import dev.sorcha.peer.core.health.ValidationFacts.Cause;
import dev.sorcha.peer.core.health.ValidationFacts.Sender;
import dev.sorcha.peer.core.model.NetworkState;
import dev.sorcha.peer.core.model.PeerAddress;
import dev.sorcha.peer.core.model.PeerId;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.FieldSource;

/**
 * Each finding appears with its figures and remedy when its facts hold, and disappears with them.
 */
final class FindingsTest {

  /**
   * A change of the facts that causes a finding.
   *
   * @param figures a part of the cause
   */
  record Scenario(FindingCode code, Consumer<World> change, String figures) {
    @Override
    public String toString() {
      return code.word();
    }
  }

  private static Scenario on(FindingCode code, String figures, Consumer<World> change) {
    return new Scenario(code, change, figures);
  }

  static final List<Scenario> SCENARIOS =
      List.of(
          on(
              FindingCode.NODE_LOOP_SILENT,
              "11 s ago",
              world -> world.loopSilence = Duration.ofSeconds(11)),
          on(FindingCode.STORAGE_STOPPED, "has ended", world -> world.storeAlive = false),
          on(FindingCode.DISK_LOW, "MB free of", world -> world.diskLow = true),
          on(
              FindingCode.DISK_FILLING,
              "/data: 900 MB free of 214748 MB, 67 MB needed",
              world -> world.diskFree = 900_000_000),
          on(
              FindingCode.STORAGE_DISPLACED,
              "/data/lock was deleted or replaced",
              world -> {
                world.displaced = "/data/lock";
                world.storeFailed = true;
              }),
          on(FindingCode.STORAGE_DAMAGED, "awaiting repair: 3", world -> world.damaged = 3),
          on(FindingCode.STORAGE_REPAIRED, "since the start: 2", world -> world.repaired = 2),
          on(FindingCode.STORAGE_LOST, "sequences up to 8", world -> world.lostThrough = 8),
          on(
              FindingCode.STORAGE_UNUSED,
              "uses a.db, but there are also transactions in b.db",
              world -> world.databases = new Facts.Databases("a.db", "a.db", List.of("b.db"))),
          on(
              FindingCode.STORAGE_ELSEWHERE,
              "continues with a.db, although its settings name b.db",
              world -> world.databases = new Facts.Databases("a.db", "b.db", List.of())),
          on(FindingCode.STORAGE_FAILED, "could not be written", world -> world.storeFailed = true),
          on(
              FindingCode.DELIVERY_GAP,
              "second; 1 earlier gap",
              world ->
                  world.gaps =
                      new Facts.Gaps(List.of("first", "second"), List.of(), "", List.of())),
          on(
              FindingCode.DELIVERY_UNCERTAIN,
              "a restore",
              world -> world.gaps = new Facts.Gaps(List.of(), List.of("a restore"), "", List.of())),
          on(
              FindingCode.CATCHING_UP,
              "read 1000 of 4000 transactions from 0000000000; about 3 min left",
              world ->
                  world.catchingUp =
                      new NodeStatus.CatchingUp(
                          Optional.of(
                              new NodeStatus.Backlog(
                                  World.info(0).id(), 1_000, 3_000, Duration.ofMinutes(1))),
                          Map.of(),
                          List.of())),
          on(
              FindingCode.HISTORY_UNSERVED,
              "this node lacks 3 transactions that 0000000000 and 1 other peer listed but could not"
                  + " send",
              world ->
                  world.catchingUp =
                      NodeStatus.CatchingUp.NONE.withUnserved(
                          Map.of(World.info(0).id(), 2, World.info(1).id(), 1))),
          on(
              FindingCode.HUBS_STALE,
              "the hub 0000000000 cannot store messages",
              world ->
                  world.catchingUp =
                      NodeStatus.CatchingUp.NONE.with(
                          NodeCondition.CURRENT,
                          Map.of(
                              World.info(0).id(), new NodeCondition(true, false, false, false)))),
          on(
              FindingCode.RETENTION_FILLING,
              "lacks up to 900 transactions, 62 % of what this node can keep",
              world ->
                  world.unread =
                      List.of(
                          new Facts.Unread(World.info(0).id(), 40, 0.49, false, Optional.empty()),
                          new Facts.Unread(
                              World.info(1).id(), 900, 0.62, false, Optional.empty()))),
          on(
              FindingCode.HISTORY_LOST,
              "has missed at least 500 transactions, which no linked peer had",
              world -> world.hasLost(500, Duration.ofDays(6))),
          on(
              FindingCode.HISTORY_INCOMPLETE,
              "no archive node has supplied the history",
              world -> world.historyPhase = NodeStatus.HistoryPhase.WAITING),
          on(
              FindingCode.CURSORS_RECOVERED,
              "billing",
              world ->
                  world.gaps =
                      new Facts.Gaps(List.of(), List.of(), "recovered billing", List.of())),
          on(FindingCode.NODE_STARTING, "while the node starts", world -> world.accepting = false),
          on(
              FindingCode.NODE_DRAINING,
              "once its outbox is empty",
              world -> {
                world.draining = true;
                world.accepting = false;
              }),
          on(
              FindingCode.BOOTSTRAP_FAILING,
              "none of 2 bootstrap nodes answers, and no other peer is known",
              World::nobodyIsKnown),
          on(FindingCode.NET_OFFLINE, "none of 6 known peers can be reached", World::nobodyAnswers),
          on(
              FindingCode.NET_PARTITION,
              "5 of 6 links fell silent",
              world ->
                  world.partitionSigns =
                      List.of("5 of 6 links fell silent within 60 s", "it is quiet")),
          on(
              FindingCode.NET_DEGRADED,
              "4 of 6 known peers reachable, 5 wanted",
              world -> {
                world.state = NetworkState.DEGRADED;
                world.reason = "4 of 6 known peers reachable, 5 wanted";
              }),
          on(
              FindingCode.NET_NO_FREE_LINK,
              "this node has no link, and 2 peers had no room for one",
              world -> {
                world.state = NetworkState.OFFLINE;
                world.fullPeers = 2;
              }),
          on(
              FindingCode.NET_CONNECTING,
              "started 5 s ago, 0 of 2 peers reached",
              world -> {
                world.nobodyIsKnown();
                world.phase = NodeStatus.Phase.BOOTSTRAP;
                world.now = World.START.plusSeconds(5);
              }),
          on(
              FindingCode.NET_SILENT,
              "4 of 6 peers answer, 2 silent for up to 12 s: 0000000000, 0000000000",
              world -> world.areSilent(2)),
          on(
              FindingCode.PEER_GONE,
              "no contact with 0000000000 at 192.0.2.7:5001 for 3 min, 0000000000 at"
                  + " 192.0.2.8:5001 for 2 h",
              world -> {
                world.isAbsent(7, Presence.GONE, Duration.ofMinutes(3));
                world.isAbsent(8, Presence.GONE, Duration.ofHours(2));
                world.isAbsent(9, Presence.LEFT, Duration.ofHours(2));
              }),
          on(
              FindingCode.IDENTITY_SHARED,
              "another node uses the key of this one; for 40 s",
              world -> world.sharedSince = Optional.of(world.now.minusSeconds(40))),
          on(
              FindingCode.BOOTSTRAP_OTHER_KEY,
              "192.0.2.1:5001 answers with the key bbbbbbbbbb instead of aaaaaaaaaa",
              world ->
                  world.otherKeys =
                      List.of(
                          new NodeStatus.OtherKey(
                              new PeerAddress("192.0.2.1", 5001),
                              new PeerId("a".repeat(64)),
                              new PeerId("b".repeat(64)),
                              false))),
          on(
              FindingCode.NET_STANDALONE,
              "no bootstrap node is configured",
              world -> {
                world.bootstrapNodes = 0;
                world.peers = List.of();
                world.state = NetworkState.STANDALONE;
                world.reason = "no bootstrap node is configured and no peer is known";
              }),
          on(
              FindingCode.NET_SMALL,
              "MinHealthyPeers is 5, and the network has 3 other nodes",
              world -> world.peers = World.peers(3, "stream out")),
          on(
              FindingCode.DISCOVERY_STALE,
              "no peer has sent a list of peers for 46 min",
              world -> {
                world.lastSuccess = Optional.of(world.now.minus(Duration.ofMinutes(46)));
              }),
          on(
              FindingCode.PROTO_FALLBACK,
              "4 of 6 peers are reached without a stream: 3 by rest, 1 by unary",
              world ->
                  world.peers =
                      List.of(
                          World.peer(0, "stream in", true, 0),
                          World.peer(1, "stream out", false, 0),
                          World.peer(2, "rest", false, 0),
                          World.peer(3, "rest", false, 0),
                          World.peer(4, "rest", false, 0),
                          World.peer(5, "unary", false, 0))),
          on(
              FindingCode.PROTO_ONE_WAY,
              "is reached by unary calls",
              world ->
                  world.peers =
                      World.peers(6, "unary").stream()
                          .map(peer ->
                              peer.with(
                                  List.of(),
                                  0,
                                  new NodeStatus.Connection(false, false, false, true)))
                          .toList()),
          on(
              FindingCode.PROTO_LINKS_CUT,
              "links keep ending within 10 s",
              world -> {
                world.peers = new ArrayList<>(World.peers(6, "stream out"));
                world.peers.add(
                    World.peer(6, "", new NodeStatus.Connection(false, true, false, false)));
              }),
          on(
              FindingCode.PROTO_INDIRECT,
              "is reached by REST through the proxy",
              world -> {
                world.peers = new ArrayList<>(World.peers(5, "stream out"));
                world.peers.add(World.peer(5, "rest", false, 0));
                world.carriers = Map.of(world.peers.getLast().info().id(), "proxy");
              }),
          on(
              FindingCode.VERSION_MIX,
              "this node runs sorcha-peer/1.0.0; 2 of 8 linked peers run other versions:"
                  + " sorcha-peer/0.9.0 (2)",
              world -> world.agents.put("sorcha-peer/0.9.0", 2)),
          on(
              FindingCode.ADDR_UNREACHABLE,
              "closed at 203.0.113.7",
              world -> world.verdict = AddressView.Verdict.PRIVATE),
          on(
              FindingCode.ADDR_CHANGED,
              "known as 203.0.113.8:5001 for 10 min",
              world ->
                  world.addressChange =
                      Optional.of(
                          new Facts.AddressChange(
                              world.now.minus(Duration.ofMinutes(10)), "203.0.113.8:5001"))),
          on(
              FindingCode.ADDR_STUN_BLOCKED,
              "none of 2 STUN servers answered: stun.example.org: timed out",
              World::stunFails),
          on(
              FindingCode.FANOUT_TOO_SMALL,
              "with FanoutFactor 3 announcements reach about 94 % of a large network; 6 peers",
              world -> world.fanout = 3),
          on(FindingCode.DEDUP_SATURATED, "4.0 % of new IDs", world -> world.filterRate = 0.04),
          on(
              FindingCode.QUEUE_STUCK,
              "the oldest of 3 transactions has waited for 20 min",
              world -> {
                world.waiting = 3;
                world.oldest = Optional.of(world.now.minus(Duration.ofMinutes(20)));
              }),
          on(
              FindingCode.QUEUE_NEARLY_FULL,
              "8001 of 10000 transactions",
              world -> world.waiting = 8_001),
          on(
              FindingCode.TRANSACTION_TOO_LARGE,
              "it has 2000 bytes, and MaxTransactionSize is 1024",
              world ->
                  world.oversized =
                      Optional.of(
                          new Facts.Oversized(
                              world.now,
                              new NodeEvent.TransactionTooLarge(
                                  Samples.id(1), Samples.peer(1), 2_000, 1_024)))),
          on(
              FindingCode.VALIDATOR_ABSENT,
              "no verdict on " + Samples.id(1).shortHex(),
              world -> {
                var absence = new Absence(Cause.NO_VERDICT, Optional.of(Samples.id(1)));
                world.validation = new ValidationFacts(1, 0, 0, Optional.of(absence), 0, List.of());
              }),
          on(
              FindingCode.VALIDATOR_FAILED,
              "failed on 2 transactions",
              world ->
                  world.validation = new ValidationFacts(0, 0, 2, Optional.empty(), 2, List.of())),
          on(
              FindingCode.VALIDATOR_DISAGREES,
              "rejected 3 transactions from",
              world -> {
                var senders = List.of(new Sender(Samples.peer(1), 3, "bad signature"));
                world.validation = new ValidationFacts(0, 0, 3, Optional.empty(), 0, senders);
              }),
          on(FindingCode.DEAD_LETTERS, "1 transaction did not", world -> world.dead = 1),
          on(
              FindingCode.SUBSCRIBER_SUSPENDED,
              "2 subscribers missed transactions",
              world -> world.suspended = 2),
          on(
              FindingCode.SUBSCRIBER_REJECTIONS,
              "shop has rejected 3 items; 2 subscribers",
              world -> world.rejected = Map.of("audit", 1, "shop", 3)),
          on(
              FindingCode.RETRY_KEYS_NEARLY_FULL,
              "take 80% of their limit",
              world -> world.retryKeyShare = 0.8),
          on(
              FindingCode.VALUES_PAUSED,
              "its table all.prices until it has been compared with shop",
              world ->
                  world.values =
                      pausing(new ValueFacts.Paused("all.prices", List.of("shop"), List.of()))),
          on(
              FindingCode.VALUES_FAILING,
              "disk I/O error",
              world ->
                  world.values =
                      new ValueFacts(
                          List.of(), ValueFacts.Copies.NONE, List.of(), "disk I/O error")),
          on(
              FindingCode.VALUES_TOO_LARGE,
              "the table all.prices of office does not fit (a limit)",
              world -> world.values = copies(1, 0, 0)),
          on(
              FindingCode.VALUES_INCOMPLETE,
              "the table all.prices of office is incomplete (a limit); the same holds for 2 other"
                  + " tables",
              world -> world.values = copies(0, 3, 0)),
          on(
              FindingCode.VALUES_OVERDUE,
              "the table all.prices of office is overdue",
              world -> world.values = copies(0, 0, 1)),
          on(
              FindingCode.VALUES_UNREPEATED,
              "the table all.prices of office was not repeated (a limit)",
              world ->
                  world.values =
                      new ValueFacts(List.of(), ValueFacts.Copies.NONE, pricesAtALimit(), "")),
          on(FindingCode.STRANDS_NEARLY_FULL, "take 75%", world -> world.strandShare = 0.75),
          on(
              FindingCode.LEAF_FILLS_RETENTION,
              "the messages of shop take 25%",
              world ->
                  world.origins =
                      new OriginFacts(
                          Optional.of(new OriginFacts.Share("shop", true, 0.25)),
                          Optional.empty())),
          on(FindingCode.TOPIC_INDEX_REBUILDING, "topics.db", world -> world.isRebuilding = true),
          on(
              FindingCode.TOPIC_INDEX_REBUILT,
              "wrong checksum",
              world -> world.indexDamage = "wrong checksum"),
          on(
              FindingCode.LEAF_MESSAGES_UNRECOVERED,
              "messages of shop in sales (its right has ended)",
              world ->
                  world.unrecovered = List.of(new TopicFacts.Unrecovered("shop", "sales", false))),
          on(
              FindingCode.MESSAGES_STALLED,
              "4 messages of mill in stock, and has waited 2 min for number 7-9",
              world -> world.stall = stall(false)),
          on(
              FindingCode.TOPIC_INDEX_FAILING,
              "topics.db is read-only",
              world -> world.indexProblem = "topics.db is read-only"),
          on(
              FindingCode.SUBSCRIBER_LAGGING,
              "kafka has not acknowledged 1 message for 3 h; 1 other subscriber",
              world ->
                  world.backlogs =
                      List.of(
                          new Facts.Backlog(
                              "billing",
                              9,
                              Duration.ofSeconds(10),
                              Duration.ofSeconds(10),
                              0,
                              false,
                              false),
                          new Facts.Backlog(
                              "kafka", 1, Duration.ofHours(3), Duration.ZERO, 5, false, true),
                          new Facts.Backlog(
                              "busy",
                              9_000,
                              Duration.ofMinutes(14),
                              Duration.ZERO,
                              5,
                              false,
                              false))),
          on(
              FindingCode.CERT_EXPIRING,
              "ends in 13 d",
              world -> world.certificateUntil = world.now.plus(Duration.ofHours(13 * 24 + 1))),
          on(
              FindingCode.API_CERT_EXPIRING,
              "the certificate of the APIs ends in 13 d",
              world ->
                  world.apiCertificateUntil =
                      Optional.of(world.now.plus(Duration.ofHours(13 * 24 + 1)))),
          on(
              FindingCode.CERT_UNTRUSTED,
              "2 peers showed another key in the last 10 min:"
                  + " 192.0.2.9:5001, identity: another key",
              world -> {
                world.refusedKeys = 2;
                world.lastRefusal = "192.0.2.9:5001, IDENTITY: another key";
              }),
          on(
              FindingCode.TLS_FAILING,
              "a minute or more with 1 peer: 192.0.2.9:5001, TLS: broken off",
              world -> {
                world.failedHandshakes = 1;
                world.lastHandshake = "192.0.2.9:5001, TLS: broken off";
              }),
          on(
              FindingCode.CLOCK_SKEW,
              "7 s behind the median of 6 peers",
              world -> world.clockOffset = Optional.of(Duration.ofSeconds(-7))),
          on(
              FindingCode.CLOCK_WRONG,
              "but its certificate begins at",
              world -> world.certificateFrom = world.now.plus(Duration.ofDays(2))),
          on(
              FindingCode.IDENTITY_EPHEMERAL,
              "tmpfs",
              world -> world.fleeting = "tmpfs, which is memory"),
          on(
              FindingCode.CRL_OUTDATED,
              "the revocation list of 'CN=Root' was due",
              world -> world.outdatedLists = List.of("the revocation list of 'CN=Root' was due")),
          on(
              FindingCode.SECURITY_FILE_UNREADABLE,
              "peers.txt: no such file",
              world -> world.fileProblems = List.of("peers.txt: no such file")),
          on(
              FindingCode.ADMIN_EXPOSED,
              "other users may read api.token",
              world -> world.exposed = List.of("api.token")),
          on(
              FindingCode.CONFIG_IDLE,
              "without effect: a.B: not yet",
              world -> world.notInForce = List.of("a.B: not yet")),
          on(
              FindingCode.NETWORK_REMOVED,
              "laptop stolen",
              world -> world.isRemoved(Instant.parse("2026-03-01T09:00:00Z"), "laptop stolen")),
          on(
              FindingCode.AUTHORITY_UNREACHABLE,
              "first 0000000000 has not responded for 3 h (connection refused)",
              world -> {
                world.authorityUnreachableSince = Optional.of(world.now.minus(Duration.ofHours(3)));
                world.isMember(Duration.ofDays(3_000), "first");
              }),
          on(
              FindingCode.ROOT_EXPIRING,
              "expires in 329 d",
              world -> world.isMember(Duration.ofDays(329))),
          on(
              FindingCode.UNCONFIRMED,
              "has not compared its member list with that of depot",
              world -> {
                world.awaitedMembers = List.of("depot");
                world.membership =
                    Optional.of(
                        new MembershipFacts(
                            Optional.empty(),
                            world.now.plus(Duration.ofDays(3_000)),
                            Map.of(),
                            List.of(),
                            List.of(),
                            List.of()));
              }),
          on(
              FindingCode.DUPLICATE_NAME,
              "2 members are named lab",
              world -> world.isMember(Duration.ofDays(3_000), "first", "lab", "shop", "lab")),
          on(
              FindingCode.HUB_UNKNOWN,
              "depends on one hub",
              world -> world.isLeaf(World.info(0).id(), World.info(77).id())),
          on(
              FindingCode.SEVERAL_KEYS,
              "member lab has 2 valid keys",
              world ->
                  world.membership =
                      Optional.of(
                          new MembershipFacts(
                              Optional.empty(),
                              world.now.plus(Duration.ofDays(3_000)),
                              Map.of(),
                              List.of(
                                  new MembershipFacts.Fork(
                                      "lab", List.of(World.info(1).id(), World.info(2).id()))),
                              List.of(),
                              List.of()))),
          on(
              FindingCode.NETWORK_OTHER,
              "network 'acme'",
              world ->
                  world.otherNetwork = Samples.peer(1) + ": one end belongs to network 'acme'"),
          on(
              FindingCode.PEER_TOO_OLD,
              " runs sorcha-peer/0.4.0",
              world ->
                  world.tooOld =
                      List.of(
                          new Facts.OldPeer(Samples.peer(1), "sorcha-peer/0.4.0", Samples.START))),
          on(
              FindingCode.NETWORK_REFUSED,
              "the certificate ended",
              world -> isRefused(world, Exclusion.EXPIRED, "the certificate ended yesterday")),
          on(
              FindingCode.REJECTED_WITHOUT_COPY,
              "sales has rejected 5 items without a copy; 2 more",
              world ->
                  world.counted =
                      List.of(
                          new Facts.Counted("sales", Optional.empty(), 5),
                          new Facts.Counted("erp", Optional.empty(), 2))),
          on(
              FindingCode.LIMITS_FLOOD,
              "601 ignored announcements",
              world -> world.passedOver = 601));

  @Test
  void burstOfAnnouncementsAfterAnAbsenceIsNoFlood() {
    World world = new World();
    world.passedOver = 9_000;
    Board board = new Board();
    board.look(Rules.findings(world.facts()), world.now);

    // A burst of half a minute stays in the count for another minute.
    HealthVerdict verdict =
        board.look(Rules.findings(world.facts()), world.now.plusSeconds(90)).verdict();

    assertThat(verdict.roots()).isEmpty();
  }

  @ParameterizedTest
  @FieldSource("SCENARIOS")
  void appearsWithItsRemedyAndGoesAway(Scenario scenario) {
    World bad = new World();
    scenario.change().accept(bad);
    Board board = new Board();
    Instant later = bad.now.plus(scenario.code().timeToVisible());
    board.look(Rules.findings(bad.facts()), bad.now);
    HealthVerdict verdict = board.look(Rules.findings(bad.facts()), later).verdict();

    Shown shown =
        verdict.roots().stream()
            .filter(root -> root.finding().code() == scenario.code())
            .findFirst()
            .orElseThrow(() -> new AssertionError("not shown among " + verdict));
    assertThat(shown.finding().cause()).contains(scenario.figures()).doesNotEndWith(".");
    assertThat(shown.finding().remedy()).isNotBlank().doesNotEndWith(".");
    assertThat(shown.since()).isEqualTo(bad.now);

    Board.Look healed = board.look(Rules.findings(new World().facts()), later);
    assertThat(healed.cleared()).extracting(Finding::code).contains(scenario.code());
    assertThat(healed.verdict().findings()).isEmpty();
  }

  @ParameterizedTest
  @FieldSource("SCENARIOS")
  void textsShowNoInternals(Scenario scenario) {
    World world = new World();
    scenario.change().accept(world);

    for (Finding finding : Rules.findings(world.facts())) {
      FindingCode code = finding.code();
      // A pinned key need not be in the peer table, so only its complete ID selects it.
      String remedy = code == FindingCode.BOOTSTRAP_OTHER_KEY ? code.remedy() : finding.remedy();
      assertThat(String.join(" ", code.title(), code.meaning(), finding.cause(), remedy))
          .doesNotContainPattern("PT\\d|[0-9a-f]{11}|sender|the cause")
          .doesNotContain("IDENTITY", "TIMED_OUT", "UNREACHABLE");
    }
  }

  private static void isRefused(World world, Exclusion why, String detail) {
    world.refusedBy = 2;
    world.refusal = Optional.of(new NodeEvent.Excluded(Samples.peer(1), true, why, detail));
  }

  @Test
  void refusedNodeReadsAboutItselfAndWhatToDo() {
    World world = new World();
    isRefused(
        world,
        Exclusion.NOT_A_MEMBER,
        "the peer has no certificate of this network's authority: invite it");

    Finding finding = Rules.findings(world.facts()).getFirst();

    assertThat(finding.cause()).endsWith("this node has no certificate of the network's authority");
    assertThat(finding.remedy()).startsWith("ask for an invitation");
  }

  @Test
  void adviceAboutACertificateFitsItsIssuer() {
    World world = new World();
    world.certificateUntil = world.now.plus(Duration.ofDays(2));
    assertThat(Rules.findings(world.facts()).getFirst().remedy()).startsWith("restart the node");

    world.certificateFile = Optional.of("/etc/ledger/beta.pem");
    assertThat(Rules.findings(world.facts()).getFirst().cause()).contains("/etc/ledger/beta.pem");
    for (Exclusion why :
        List.of(Exclusion.EXPIRED, Exclusion.REVOKED, Exclusion.NOT_A_MEMBER, Exclusion.WEAK_KEY)) {
      isRefused(world, why, "refused");
      assertThat(Rules.findings(world.facts()))
          .hasSize(2)
          .allSatisfy(finding ->
              assertThat(finding.remedy())
                  .contains("Security.CertificatePath")
                  .doesNotContain("invitation", "restart"));
    }
  }

  @Test
  void goneBootstrapNodeIsReportedOnce() {
    World world = new World();
    world.bootstrapNodes = 1;
    world.peers = List.of(World.peer(0, "", true, 3), World.peer(1, "stream out", false, 0));
    world.isAbsent(0, Presence.GONE, Duration.ofMinutes(3));

    assertThat(Rules.findings(world.facts()))
        .extracting(Finding::code)
        .containsExactly(FindingCode.PEER_GONE);
  }

  @Test
  void everyFindingHasAScenario() {
    assertThat(SCENARIOS)
        .extracting(Scenario::code)
        .containsExactlyInAnyOrder(FindingCode.values());
  }

  @Test
  void ordinaryNodeHasNoFindings() {
    assertThat(Rules.findings(new World().facts())).isEmpty();
  }

  @Test
  void failedRenewalOfAMemberIsShownWithItsReason() {
    World world = new World();
    world.certificateUntil = world.now.plus(Duration.ofHours(25));
    world.renewal = Optional.of(new Facts.Renewal(""));
    assertThat(Rules.findings(world.facts())).isEmpty();

    world.renewal = Optional.of(new Facts.Renewal("192.0.2.9:5001: connection refused"));

    assertThat(Rules.findings(world.facts()))
        .singleElement()
        .extracting(Finding::cause)
        .asString()
        .contains("ends in 25 h")
        .endsWith("; not renewed: 192.0.2.9:5001: connection refused");
  }

  @Test
  void remedyForAddressIsItsAdvice() {
    World world = new World();
    world.verdict = AddressView.Verdict.PRIVATE;

    assertThat(Rules.findings(world.facts()))
        .extracting(Finding::remedy)
        .containsExactly("forward TCP 5001 on the router");
  }

  /** BootstrapsTest shows that the removal accepts the new key. */
  @Test
  void remedyForAnotherKeyRemovesThePinnedNode() {
    World world = new World();
    String pinned = "a".repeat(64);
    world.otherKeys =
        List.of(
            new NodeStatus.OtherKey(
                new PeerAddress("192.0.2.1", 5001),
                new PeerId(pinned),
                new PeerId("b".repeat(64)),
                false));

    assertThat(Rules.findings(world.facts()))
        .singleElement()
        .extracting(Finding::remedy)
        .asString()
        .contains("'sorcha-peer peers rm " + pinned + "' accepts its new key");
  }

  @Test
  void networkThatMissesAPeerIsNotCalledSmall() {
    World world = new World();
    world.peers = World.peers(1, "stream out");
    world.isAbsent(7, Presence.GONE, Duration.ofMinutes(3));

    assertThat(Rules.findings(world.facts()))
        .extracting(Finding::code)
        .containsExactly(FindingCode.PEER_GONE);
  }

  @Test
  void lostPeersInLargeNetworkAreNoFinding() {
    World world = new World();
    world.peers = World.peers(60, "");
    world.isAbsent(70, Presence.GONE, Duration.ofMinutes(3));

    assertThat(Rules.findings(world.facts())).isEmpty();
  }

  @Test
  void noteIsNoSummary() {
    Board board = new Board();
    World world = new World();
    world.verdict = AddressView.Verdict.PRIVATE;
    HealthVerdict verdict = board.look(Rules.findings(world.facts()), world.now).verdict();

    assertThat(verdict.roots()).hasSize(1);
    assertThat(verdict.summary()).isEqualTo("nothing is wrong");
    assertThat(verdict.title()).isEqualTo("Healthy");
  }

  @Test
  void startingNodeIsConnecting() {
    Board board = new Board();
    World world = new World();
    world.nobodyIsKnown();
    world.phase = NodeStatus.Phase.BOOTSTRAP;
    world.now = World.START.plusSeconds(5);
    HealthVerdict verdict = board.look(Rules.findings(world.facts()), world.now).verdict();

    assertThat(verdict.word()).isEqualTo(HealthVerdict.Word.CONNECTING);
    assertThat(verdict.title()).isEqualTo("Connecting");
    assertThat(verdict.summary()).isEqualTo("started 5 s ago, 0 of 2 peers reached");
  }

  @Test
  void reportsSilentBootstrapNodesWhileOthersAnswer() {
    World world = new World();
    world.peers = List.of(World.peer(0, "", true, 3), World.peer(1, "stream out", false, 0));
    world.minHealthyPeers = 1;

    assertThat(Rules.findings(world.facts()))
        .extracting(Finding::cause)
        .containsExactly("none of 2 bootstrap nodes answers; 1 other peer can be reached");
  }

  @Test
  void unpluggedNetworkDoesNotBlameBootstrapNodes() {
    World world = new World();
    world.nobodyAnswers();

    assertThat(Rules.findings(world.facts()))
        .extracting(Finding::code)
        .containsExactly(FindingCode.NET_OFFLINE);
  }

  @Test
  void remedyForAnUnusedDatabaseNamesItsFile() {
    World world = new World();
    world.databases = new Facts.Databases("/a.db", "/a.db", List.of("/old/b.db"));
    assertThat(finding(world, FindingCode.STORAGE_UNUSED).remedy())
        .contains("'sorcha-peer rescue /old/b.db'");

    world.databases = new Facts.Databases("/a.db", "/a.db", List.of("/it's old/b.db"));
    assertThat(finding(world, FindingCode.STORAGE_UNUSED).remedy())
        .contains("'sorcha-peer rescue FILE'");
  }

  @Test
  void remedyForADatabaseElsewhereClearsTheNewPlaceFirst() {
    assertThat(FindingCode.STORAGE_ELSEWHERE.remedy())
        .containsSubsequence("first rescue", "then stop the node and move");
  }

  @Test
  void lostDatabaseIsNotSaidToBeNewWhenItMayBeAnOldCopy() {
    assertThat(FindingCode.STORAGE_LOST.meaning()).contains("old copy");
  }

  @Test
  void fanOutOfThreeIsOnlyANoteInASoundNetworkOfFive() {
    World world = new World();
    world.fanout = 3;
    world.peers = World.peers(4, "stream out");

    assertThat(Rules.findings(world.facts()))
        .extracting(Finding::code)
        .contains(FindingCode.FANOUT_TOO_SMALL)
        .allMatch(code -> code.severity() == Severity.INFO);
  }

  @Test
  void fanOutToAllPeersIsLargeEnough() {
    World world = new World();
    world.fanout = 6;

    assertThat(Rules.findings(world.facts())).isEmpty();
  }

  @Test
  void preferredRestIsNoFinding() {
    World world = new World();
    world.streamsPreferred = false;
    world.peers = World.peers(6, "rest");

    assertThat(Rules.findings(world.facts())).isEmpty();
  }

  private static Finding finding(World world, FindingCode code) {
    return Rules.findings(world.facts()).stream()
        .filter(it -> it.code() == code)
        .findFirst()
        .orElseThrow();
  }

  @Test
  void reasonOfARemovalKeepsItsLetters() {
    World world = new World();
    world.isRemoved(World.START, "volé à l'aéroport");

    assertThat(finding(world, FindingCode.NETWORK_REMOVED).cause()).endsWith("volé à l'aéroport");
  }

  @Test
  void failingBootstrapNodeIsReportedWithTheLastDial() {
    World world = new World();
    world.nobodyIsKnown();
    world.failedDial = "hub:5001, NOT_LISTENING: Connection refused";

    Finding failing = finding(world, FindingCode.BOOTSTRAP_FAILING);

    assertThat(failing.cause()).endsWith("hub:5001, not listening: Connection refused");
    assertThat(failing.remedy()).isEqualTo(FindingCode.BOOTSTRAP_FAILING.remedy());
  }

  @Test
  void webServerAtTheBootstrapAddressIsNamed() {
    World world = new World();
    world.nobodyIsKnown();
    world.failedDial =
        "hub:443, UNREACHABLE: stream failed: UNREACHABLE (HTTP status code 502 invalid"
            + " content-type: text/html)";

    Finding failing = finding(world, FindingCode.BOOTSTRAP_FAILING);

    assertThat(failing.cause()).endsWith("a web server at hub:443 answered with status 502");
    assertThat(failing.remedy()).contains("pass TCP through", "wss://");
  }

  @Test
  void firewallIsNotBlamedWhileLeavesAreLinked() {
    World world = new World();
    world.nobodyAnswers();
    world.isMember(Duration.ofDays(3_000), "first", "depot");
    world.isAbsent(1, NodeStatus.Presence.GONE, Duration.ofMinutes(1));
    assertThat(finding(world, FindingCode.NET_OFFLINE).remedy()).contains("firewall");

    world.linkedLeaves = List.of(World.info(7).id());

    assertThat(finding(world, FindingCode.NET_OFFLINE).remedy())
        .contains("start depot", "network remove depot")
        .doesNotContain("firewall");
  }

  @Test
  void firewallIsNotBlamedForPeersThatSaidGoodbye() {
    World world = new World();
    world.nobodyAnswers();
    world.isAbsent(0, NodeStatus.Presence.LEFT, Duration.ofMinutes(1));
    assertThat(finding(world, FindingCode.NET_OFFLINE).remedy()).contains("firewall");

    world.isAbsent(1, NodeStatus.Presence.LEFT, Duration.ofMinutes(1));

    assertThat(finding(world, FindingCode.NET_OFFLINE).remedy())
        .contains("start ", "peers rm")
        .doesNotContain("firewall");
  }

  @Test
  void textOfPeersCannotMoveACursor() {
    World world = new World();
    world.agents.put("evil\u001b[2J\n<script>", 1);

    assertThat(Rules.findings(world.facts()).getFirst().cause())
        .doesNotContain("\u001b", "\n")
        .contains("evil?[2J?<script> (1)");
  }

  @Test
  void findingCodesAreUniqueAndRoundTrip() {
    assertThat(Arrays.stream(FindingCode.values()).map(FindingCode::word)).doesNotHaveDuplicates();
    for (FindingCode code : FindingCode.values()) {
      assertThat(FindingCode.of(code.word())).contains(code);
    }
  }

  @Test
  void outboxIsAlsoNearlyFullByItsBytes() {
    World world = new World();
    world.waitingBytes = 500_000_000;

    assertThat(TransactionRules.of(world.facts()))
        .extracting(Finding::code)
        .containsExactly(FindingCode.QUEUE_NEARLY_FULL);
  }

  private static Optional<TopicFacts.Stall> stall(boolean awaitsArchive) {
    return Optional.of(
        new TopicFacts.Stall(
            "mill", "stock", 4, List.of("7-9"), Duration.ofMinutes(2), awaitsArchive));
  }

  @Test
  void manyWaitsForAnArchiveAreOneFindingWithTheWayOut() {
    World world = new World();
    world.stall = stall(true);
    world.waitingStrands = 500;

    List<Finding> found = Rules.findings(world.facts());

    assertThat(found).hasSize(1);
    assertThat(found.getFirst().cause()).contains("500 pairs");
    assertThat(found.getFirst().remedy()).contains("archive node", "topics release stock");
  }

  @Test
  void stallAdvisesAConnectionOnlyIfItIsMissing() {
    World world = new World();
    world.stall = stall(false);
    world.isMember(Duration.ofDays(3_000), "office", "mill");
    assertThat(remedyOfStall(world)).startsWith("wait, because mill is connected");

    world.peers = World.peers(1, "stream out");
    assertThat(remedyOfStall(world)).contains("connect it or a member");

    world.linkedLeaves = List.of(World.info(1).id());
    assertThat(remedyOfStall(world)).startsWith("wait, because mill is connected");

    world.linkedLeaves = List.of();
    var read = new NodeStatus.Backlog(World.info(0).id(), 1, 9, Duration.ofMinutes(1));
    world.catchingUp = new NodeStatus.CatchingUp(Optional.of(read), Map.of(), List.of());
    assertThat(remedyOfStall(world)).startsWith("wait, because this node is still catching up");
  }

  @Test
  void pausedTableNamesWhatItWaitsFor() {
    var absent = new ValueFacts.Paused("all.prices", List.of("shop-1", "shop-2"), List.of());
    var behind = new ValueFacts.Paused("all.prices", List.of("shop-1"), List.of("shop-2"));
    var replaced = new ValueFacts.Paused("all.taxes", List.of(), List.of());

    assertThat(ValueRules.of(pausing(absent), false).getFirst().cause())
        .endsWith("until it has been compared with shop-1, shop-2");
    assertThat(ValueRules.of(pausing(behind), false).getFirst().cause())
        .endsWith("the newer messages that are at shop-2");
    assertThat(ValueRules.of(pausing(absent, replaced), false).getFirst().remedy())
        .endsWith("'sorcha-peer values replace all.taxes FILE'");
  }

  @Test
  void nodeThatCatchesUpReportsOnlyTablesThatDoNotFit() {
    assertThat(ValueRules.of(copies(1, 1, 1), true))
        .map(Finding::code)
        .containsExactly(FindingCode.VALUES_TOO_LARGE);
  }

  private static ValueFacts copies(int oversized, int incomplete, int overdue) {
    var copies = new ValueFacts.Copies(tables(oversized), tables(incomplete), tables(overdue));
    return new ValueFacts(List.of(), copies, List.of(), "");
  }

  private static Optional<ValueFacts.Affected> tables(int count) {
    return Optional.of(new ValueFacts.Affected(pricesAtALimit().getFirst(), count))
        .filter(_ -> count > 0);
  }

  private static ValueFacts pausing(ValueFacts.Paused... tables) {
    return new ValueFacts(List.of(tables), ValueFacts.Copies.NONE, List.of(), "");
  }

  private static List<ValueFacts.Problem> pricesAtALimit() {
    return List.of(new ValueFacts.Problem("all.prices", "office", "a limit"));
  }

  private static String remedyOfStall(World world) {
    return TopicRules.of(world.facts()).getFirst().remedy();
  }

  @Test
  void clockSkewIsRoundedToTheNearestUnit() {
    assertThat(skewOf(Duration.ofHours(-3).plusMillis(4))).contains("is 3 h behind");
    assertThat(skewOf(Duration.ofHours(3).plusMillis(4))).contains("is 3 h ahead");
    assertThat(skewOf(Duration.ofHours(2).minusMillis(4))).contains("is 2 h ahead");
    assertThat(skewOf(Duration.ofMinutes(90))).contains("is 90 min ahead");
  }

  private static String skewOf(Duration offset) {
    World skewed = new World();
    skewed.clockOffset = Optional.of(offset);
    return Rules.findings(skewed.facts()).getFirst().cause();
  }
}
