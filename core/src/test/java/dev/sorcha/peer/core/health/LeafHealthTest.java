package dev.sorcha.peer.core.health;

import static org.assertj.core.api.Assertions.assertThat;

import dev.sorcha.peer.core.boundary.NodeCondition;
import dev.sorcha.peer.core.boundary.NodeStatus;
import dev.sorcha.peer.core.boundary.NodeSummary;
import dev.sorcha.peer.core.boundary.Report;
import dev.sorcha.peer.core.boundary.SharedSummary;
import dev.sorcha.peer.core.model.NetworkState;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.model.Roles;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** What a hub says about two hundred shops. */
final class LeafHealthTest {

  private static final PeerId HUB = World.info(0).id();
  private static final List<PeerId> SHOPS =
      IntStream.rangeClosed(1, 200)
          .mapToObj(i -> new PeerId("%02x".formatted(i).repeat(32)))
          .toList();
  private static final PeerId SHOP = SHOPS.getFirst();

  private final World world = new World();
  private final List<SharedSummary.Aged> summaries = new ArrayList<>();

  LeafHealthTest() {
    world.peers = World.peers(1, "stream out");
  }

  private NodeSummary summary() {
    return OwnSummary.of(
        "name",
        "0.5.0",
        Roles.DEFAULT,
        world.facts(),
        new HealthVerdict(List.of()),
        0,
        Optional.empty(),
        0,
        0);
  }

  private void heard(PeerId id, Duration ago) {
    var shared = new SharedSummary(id, 1, summary(), List.of(SharedSummary.linkTo(HUB)), false);
    summaries.add(new SharedSummary.Aged(shared, ago, ago));
  }

  private NetworkOverview overview(List<PeerId> leaves) {
    Facts facts = world.facts();
    return NetworkOverview.of(
        facts.status(),
        new Report.Summaries(true, summaries, List.of()),
        Stream.concat(Stream.of(HUB), SHOPS.stream()).toList(),
        leaves,
        facts.names(),
        world.now);
  }

  private MemberHealth member(PeerId id) {
    return overview(SHOPS).members().stream()
        .filter(it -> it.id().equals(id))
        .findFirst()
        .orElseThrow();
  }

  private OptionalLong lagOfShop(Facts.Unread... measured) {
    return new LeafLags(world.facts().status(), overview(SHOPS), List.of(measured))
        .of(member(SHOP));
  }

  private static Facts.Unread unread(PeerId shop, long messages) {
    return new Facts.Unread(shop, messages, 0.6, true, Optional.empty());
  }

  @Test
  void absentShopsNeedAttentionOnlyIfTheyAreNoLeaves() {
    SHOPS.subList(0, 150).forEach(shop -> heard(shop, Duration.ofHours(5)));

    NetworkOverview night = overview(SHOPS);
    assertThat(night.headline()).isEqualTo("All 2 members are online; 0 of 200 leaves online");
    assertThat(night.attention()).isZero();
    assertThat(night.groupCount()).isOne();
    assertThat(night.links()).isEmpty();
    assertThat(overview(List.of()).attention()).isEqualTo(200);
  }

  @Test
  void hubThatCannotStoreDoesNotShowItsLeafAsUpToDate() {
    world.linkedLeaves = List.of(SHOP);
    assertThat(lagOfShop(unread(SHOP, 0))).hasValue(0);

    world.catchingUp =
        NodeStatus.CatchingUp.NONE.with(new NodeCondition(true, false, false, false), Map.of());
    assertThat(lagOfShop(unread(SHOP, 0))).isEmpty();
  }

  @Test
  void noHubShowsAStaleLeafAsUpToDate() {
    World shop = new World();
    shop.catchingUp =
        NodeStatus.CatchingUp.NONE.with(
            NodeCondition.CURRENT, Map.of(HUB, new NodeCondition(false, false, false, true)));
    Board board = new Board();
    board.look(Rules.findings(shop.facts()), shop.now);
    HealthVerdict verdict =
        board.look(Rules.findings(shop.facts()), shop.now.plusSeconds(30)).verdict();
    NodeSummary stale =
        OwnSummary.of(
            "shop", "0.5.0", Roles.LEAF, shop.facts(), verdict, 0, Optional.empty(), 0, 0);
    var shared = new SharedSummary(SHOP, 1, stale, List.of(SharedSummary.linkTo(HUB)), false);
    summaries.add(new SharedSummary.Aged(shared, Duration.ZERO, Duration.ZERO));

    assertThat(lagOfShop()).isEmpty();
    assertThat(lagOfShop(unread(SHOP, 3))).hasValue(3);
    world.linkedLeaves = List.of(SHOP);
    assertThat(lagOfShop(unread(SHOP, 0))).isEmpty();
  }

  @Test
  void leafThatHasJustMovedHereIsNotUpToDateByItsEarlierReport() {
    var links = List.of(SharedSummary.linkTo(World.info(9).id()));
    var earlier = new SharedSummary(SHOP, 1, summary(), links, false);
    summaries.add(new SharedSummary.Aged(earlier, Duration.ZERO, Duration.ZERO));
    assertThat(lagOfShop()).as("while it reads from the other hub").hasValue(0);

    world.linkedLeaves = List.of(SHOP);

    assertThat(lagOfShop()).isEmpty();
  }

  @Test
  void linkedLeafIsOnlineWithoutASummary() {
    world.linkedLeaves = List.of(SHOP);

    assertThat(member(SHOP).isOnline()).isTrue();
  }

  @Test
  void shopsAtRiskMakeOneFinding() {
    world.unread = SHOPS.stream().map(shop -> unread(shop, 500)).toList();

    assertThat(CatchUpRules.of(world.facts()))
        .map(Finding::cause)
        .singleElement()
        .asString()
        .contains("500 messages", "200 members are at risk");
  }

  @Test
  void hubNamesTheLeafWhoseMessagesWerePrunedBeforeOneWithALongerBacklog() {
    world.unread =
        List.of(
            Facts.Unread.ofLeaf(SHOPS.getLast(), 3, 1.2, false),
            Facts.Unread.ofLeaf(SHOP, 3, 0.1, true));

    assertThat(CatchUpRules.of(world.facts()).getFirst().cause())
        .startsWith(world.facts().names().label(SHOP));
  }

  @Test
  void leafWarnsOnlyOfACertainLoss() {
    world.isLeaf();
    world.hasLost(0, Duration.ZERO);
    assertThat(CatchUpRules.of(world.facts())).isEmpty();

    world.hasLost(1, Duration.ZERO);
    assertThat(CatchUpRules.of(world.facts()))
        .map(Finding::code)
        .containsExactly(FindingCode.HISTORY_LOST);
  }

  @Test
  void leavesDisplaceNoOtherMemberFromTheLagsOfASummary() {
    world.unread =
        Stream.concat(
                SHOPS.stream().map(shop -> unread(shop, 500)),
                Stream.of(new Facts.Unread(World.info(9).id(), 1, 0, false, Optional.empty())))
            .toList();

    assertThat(summary().lags()).map(NodeSummary.Lag::transactions).contains(1L);
  }

  @Test
  void lagOfAnAbsentLeafComesFromThisHubOrElseFromAnother() {
    assertThat(lagOfShop()).isEmpty();
    world.unread = List.of(unread(SHOP, 40));
    heard(HUB, Duration.ZERO);

    assertThat(lagOfShop()).hasValue(40);
    assertThat(lagOfShop(unread(SHOP, 7))).hasValue(7);
  }

  @Test
  void cursorOfAnOnlineLeafCountsOnlyWhileItIsLinkedHere() {
    heard(SHOP, Duration.ZERO);
    assertThat(lagOfShop(unread(SHOP, 7))).hasValue(0);

    world.linkedLeaves = List.of(SHOP);
    assertThat(lagOfShop(unread(SHOP, 7))).hasValue(7);
  }

  @Test
  void whatALeafSaysAboutOthersIsIgnored() {
    world.peers = List.of();
    world.unread = List.of(unread(SHOP, 40), new Facts.Unread(HUB, 9, 0, false, Optional.empty()));
    heard(SHOPS.getLast(), Duration.ZERO);

    assertThat(lagOfShop()).isEmpty();
    assertThat(member(HUB).isOnline()).isFalse();
    assertThat(overview(SHOPS).behind()).doesNotContain(OptionalLong.of(9));
    assertThat(overview(List.of()).behind()).contains(OptionalLong.of(40));
  }

  @Test
  void leafWhoseMessagesWerePrunedIsNotShownAsUpToDate() {
    Facts.Unread pruned = new Facts.Unread(SHOP, 0, 1, true, Optional.empty());
    world.unread = List.of(pruned);
    heard(HUB, Duration.ZERO);

    assertThat(lagOfShop(pruned)).isEmpty();
    assertThat(CatchUpRules.of(world.facts()).getFirst().cause()).endsWith("can no longer keep");
  }

  @Test
  void unknownHubIsReportedOnlyUntilTheLeafHasASecondOne() {
    world.isLeaf(HUB, World.info(1).id(), World.info(2).id());
    assertThat(MembershipRules.of(world.facts()))
        .map(Finding::code)
        .containsExactly(FindingCode.HUB_UNKNOWN);

    world.peers = World.peers(2, "stream out");
    assertThat(MembershipRules.of(world.facts())).isEmpty();
  }

  @Test
  void fullOutboxOfALoneHubNamesTheAbsentMember() {
    world.membership =
        Optional.of(
            new MembershipFacts(
                Optional.empty(),
                Instant.MAX,
                Map.of(HUB, "depot", SHOP, "shop"),
                List.of(),
                List.of(SHOP),
                List.of(HUB)));
    world.waiting = 9_999;
    world.nobodyAnswers();

    assertThat(TransactionRules.of(world.facts()).getFirst().remedy())
        .contains("'sorcha-peer network remove depot'");
  }

  @Test
  void leafThatIsCurrentAtAnotherHubIsNotAtRisk() {
    assertThat(findingsAboutAPrunedCursor())
        .as("while it is away")
        .containsExactly(FindingCode.RETENTION_FILLING);

    heard(SHOP, Duration.ZERO);
    assertThat(findingsAboutAPrunedCursor()).isEmpty();

    world.linkedLeaves = List.of(SHOP);
    assertThat(findingsAboutAPrunedCursor()).as("while it reads here").hasSize(1);
  }

  @Test
  void oldSummaryOfALeafDoesNotEndItsRisk() {
    heard(SHOP, Duration.ofHours(5));

    assertThat(findingsAboutAPrunedCursor()).hasSize(1);
  }

  private List<FindingCode> findingsAboutAPrunedCursor() {
    world.unread =
        StaleCursors.removeFrom(
            List.of(Facts.Unread.ofLeaf(SHOP, 3, 0.1, true)),
            world.facts().status(),
            () -> overview(SHOPS));
    return CatchUpRules.of(world.facts()).stream().map(Finding::code).toList();
  }

  @Test
  void failureOfABootstrapNodeExpiresWhenTheLeafStopsDialling() {
    world.peers = List.of(World.peer(0, "", true, 1), World.peer(1, "stream out", false, 0));
    world.maxLinks = 2;
    assertThat(NetworkRules.of(world.facts()))
        .map(Finding::code)
        .contains(FindingCode.BOOTSTRAP_FAILING);

    world.maxLinks = 1;
    assertThat(NetworkRules.of(world.facts()))
        .map(Finding::code)
        .doesNotContain(FindingCode.BOOTSTRAP_FAILING);
  }

  @Test
  void lowDiskIsNotBlamedOnALeaf() {
    var shop = Optional.of(new OriginFacts.Share("shop", true, 0.25));
    world.origins = new OriginFacts(shop, Optional.empty());
    world.diskLow = true;

    assertThat(Rules.findings(world.facts()))
        .map(Finding::code)
        .contains(FindingCode.DISK_LOW)
        .doesNotContain(FindingCode.LEAF_FILLS_RETENTION);
  }

  @Test
  void hubDoesNotCallItselfTheOnlyOneWhileAnotherIsListed() {
    List<PeerId> hubs = List.of(world.facts().status().self(), HUB);
    world.membership =
        Optional.of(
            new MembershipFacts(
                Optional.empty(), Instant.MAX, Map.of(), List.of(), List.of(SHOP), hubs));
    world.state = NetworkState.STANDALONE;

    assertThat(NetworkRules.of(world.facts()))
        .map(Finding::cause)
        .anyMatch(it -> it.startsWith("no other hub is connected"));
  }

  @Test
  void warningsAboutSpaceNameTheOriginThatTakesIt() {
    var depot = Optional.of(new OriginFacts.Share("depot", false, 0.7));
    world.origins = new OriginFacts(depot, depot);
    world.strandShare = 0.8;
    world.unread = List.of(unread(SHOP, 5));

    assertThat(Rules.findings(world.facts()))
        .filteredOn(it -> it.cause().contains("depot"))
        .map(Finding::code)
        .containsExactly(FindingCode.RETENTION_FILLING, FindingCode.STRANDS_NEARLY_FULL);
  }

  @Test
  void cursorThatHasPassedUnservedEnvelopesIsNoUpperBound() {
    World shop = new World();
    shop.catchingUp = NodeStatus.CatchingUp.NONE.withUnserved(Map.of(HUB, 3));
    HealthVerdict verdict = new Board().look(Rules.findings(shop.facts()), shop.now).verdict();
    NodeSummary waiting =
        OwnSummary.of(
            "shop", "0.5.0", Roles.LEAF, shop.facts(), verdict, 0, Optional.empty(), 0, 0);
    var shared = new SharedSummary(SHOP, 1, waiting, List.of(SharedSummary.linkTo(HUB)), false);
    summaries.add(new SharedSummary.Aged(shared, Duration.ZERO, Duration.ZERO));

    assertThat(lagOfShop(unread(SHOP, 0))).isEmpty();
    world.linkedLeaves = List.of(SHOP);
    assertThat(lagOfShop(unread(SHOP, 0))).isEmpty();
  }

  @Test
  void offlineHubSaysThatItsLeavesAreStillLinked() {
    world.nobodyAnswers();
    world.linkedLeaves = List.of(SHOP);

    assertThat(Rules.findings(world.facts()))
        .extracting(Finding::cause)
        .contains("none of 6 known peers can be reached; 1 leaf is still linked");
  }

  @Test
  void leafWhoseLineHasJustDroppedStillLacksWhatThisHubCounts() {
    List<Integer> links = List.of(SharedSummary.linkTo(world.facts().status().self()));
    var shared = new SharedSummary(SHOP, 1, summary(), links, false);
    summaries.add(new SharedSummary.Aged(shared, Duration.ofMinutes(1), Duration.ofSeconds(2)));

    assertThat(lagOfShop(unread(SHOP, 1))).hasValue(1);
  }

  @Test
  void reportedWaitOfTheOutboxIgnoresTheClockOfAnEarlierRun() {
    world.waiting = 1;
    world.oldest = Optional.of(world.now.minusSeconds(20));
    assertThat(summary().figures().traffic().orElseThrow().outboxWaitSeconds()).isEqualTo(20);

    world.oldest = Optional.of(Instant.EPOCH);
    assertThat(summary().figures().traffic().orElseThrow().outboxWaitSeconds()).isEqualTo(60);
  }

  @Test
  void progressOfADownloadNamesItsBytes() {
    var read =
        new NodeStatus.Backlog(HUB, 50, 1, Duration.ofMinutes(3), 1_500_000, 3_500_000, false);
    world.catchingUp = new NodeStatus.CatchingUp(Optional.of(read), Map.of(), List.of());

    assertThat(CatchUpRules.of(world.facts()).getFirst().cause())
        .endsWith("about 3.5 MB and 7 min left");
  }

  @Test
  void progressStatesNoTimeWhileSizesAreUnknown() {
    var read = new NodeStatus.Backlog(HUB, 50, 9, Duration.ofMinutes(3), 1_500_000, 300_000, true);
    world.catchingUp = new NodeStatus.CatchingUp(Optional.of(read), Map.of(), List.of());

    assertThat(CatchUpRules.of(world.facts()).getFirst().cause())
        .endsWith("; the size of the rest is not known yet, but it is at least 0.3 MB");
  }
}
