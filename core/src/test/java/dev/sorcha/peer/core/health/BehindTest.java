package dev.sorcha.peer.core.health;

import static org.assertj.core.api.Assertions.assertThat;

import dev.sorcha.peer.core.boundary.NodeStatus;
import dev.sorcha.peer.core.boundary.NodeSummary;
import dev.sorcha.peer.core.boundary.SharedSummary;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.model.Roles;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;

/** What operators are told about the transactions that members lack. */
final class BehindTest {

  private static final PeerId DEPOT = World.info(9).id();

  private final World world = new World();

  private NodeSummary summary() {
    Facts facts = world.facts();
    HealthVerdict verdict = new Board().look(Rules.findings(facts), facts.now()).verdict();
    return OwnSummary.of("name", "0.5.0", Roles.DEFAULT, facts, verdict, 0, Optional.empty(), 0, 0);
  }

  private static MemberHealth member(PeerId id, MemberHealth.State state, NodeSummary summary) {
    SharedSummary shared = new SharedSummary(id, 1, summary, List.of(), false);
    return MemberHealth.of(
        id,
        state,
        Optional.empty(),
        Optional.of(new SharedSummary.Aged(shared, Duration.ZERO, Duration.ZERO)),
        true);
  }

  private MemberHealth hub(int number, MemberHealth.State state, long unreadByDepot) {
    world.unread = List.of(new Facts.Unread(DEPOT, unreadByDepot, 0, false, Optional.empty()));
    return member(World.info(number).id(), state, summary());
  }

  private OptionalLong depotBehind(MemberHealth... others) {
    world.unread = List.of();
    List<MemberHealth> members = new ArrayList<>(List.of(others));
    members.add(member(DEPOT, MemberHealth.State.GONE, summary()));
    return new NetworkOverview(members, List.of(), List.of()).behind().getLast();
  }

  @Test
  void absentMemberLacksTheMostThatFollowsItsCursorAtAnyNeighbour() {
    assertThat(
            depotBehind(
                hub(1, MemberHealth.State.ONLINE, 900), hub(2, MemberHealth.State.ONLINE, 50)))
        .hasValue(900);
  }

  @Test
  void absentMemberAlsoLacksWhatItsNeighbourLacks() {
    NodeStatus.Backlog read = new NodeStatus.Backlog(DEPOT, 1, 300, Duration.ofSeconds(9));
    world.catchingUp = new NodeStatus.CatchingUp(Optional.of(read), Map.of(), List.of());

    assertThat(depotBehind(hub(1, MemberHealth.State.ONLINE, 50))).hasValue(350);
  }

  @Test
  void backlogOfALeafIsNoLagOfItsHubOrOfAnAbsentMember() {
    world.pulling = 128;
    world.catchingUp = NodeStatus.CatchingUp.NONE.withPullingFromLeaves(128);
    assertThat(summary().figures().behind()).isZero();
    assertThat(depotBehind(hub(1, MemberHealth.State.ONLINE, 565))).hasValue(565);

    world.pulling = 130;
    assertThat(summary().figures().behind()).isEqualTo(2);
  }

  @Test
  void linkedMemberAlsoLacksWhatItHasNotReadOfTheOutbox() {
    PeerId linked = World.info(0).id();
    var overview =
        new NetworkOverview(
            List.of(member(linked, MemberHealth.State.ONLINE, summary())), List.of(), List.of());
    List<Facts.Unread> unread =
        List.of(new Facts.Unread(linked, 1_200, 0, false, Optional.empty()));
    assertThat(overview.behind(world.facts().status(), unread).getFirst()).hasValue(0);

    world.waiting = 1_188;
    assertThat(overview.behind(world.facts().status(), unread).getFirst()).hasValue(1_188);
    assertThat(overview.behind(world.facts().status(), List.of()).getFirst()).hasValue(0);
  }

  @Test
  void lagIsUnknownWhileNoOnlineMemberHoldsTheCursor() {
    assertThat(depotBehind(hub(1, MemberHealth.State.SILENT, 50))).isEmpty();
  }

  @Test
  void memberWithALowDiskCannotTellWhatItLacks() {
    world.diskLow = true;

    assertThat(member(DEPOT, MemberHealth.State.ONLINE, summary()).reportedBehind()).isEmpty();
  }

  @Test
  void summaryNamesNoLagOfALinkedMember() {
    world.unread = List.of(new Facts.Unread(World.info(0).id(), 7, 0, false, Optional.empty()));

    assertThat(summary().lags()).isEmpty();
  }

  @Test
  void confirmedLossIsAWarningOnOtherMembersForAWeek() {
    world.hasLost(500, Duration.ofDays(6));
    assertThat(member(DEPOT, MemberHealth.State.ONLINE, summary()).needsAttention()).isTrue();

    world.hasLost(500, Duration.ofDays(8));
    assertThat(member(DEPOT, MemberHealth.State.ONLINE, summary()).needsAttention()).isFalse();
  }

  @Test
  void possibleLossIsAWarningOnlyInAPrivateNetwork() {
    world.hasLost(0, Duration.ZERO);
    assertThat(CatchUpRules.of(world.facts())).isEmpty();

    world.isMember(Duration.ofDays(3_000), "hub");
    assertThat(CatchUpRules.of(world.facts()))
        .extracting(Finding::code)
        .containsExactly(FindingCode.HISTORY_LOST);
  }

  @Test
  void noteOfAPossibleGapSaysWhatTheLogsHaveShownSince() {
    world.gaps = new Facts.Gaps(List.of(), List.of("a restore"), "", List.of());
    assertThat(uncertainty())
        .isEqualTo(
            "a restore; this node has not finished comparing its log with those of its peers");

    world.catchingUp = world.catchingUp.withLogsRead(true);
    assertThat(uncertainty())
        .isEqualTo(
            "a restore; the logs of its linked peers show nothing that this node still lacks");

    world.hasLost(0, Duration.ZERO);
    world.catchingUp = world.catchingUp.withLogsRead(true);
    assertThat(uncertainty()).isEqualTo("a restore");

    world.hasLost(500, Duration.ZERO);
    assertThat(uncertainty()).isEqualTo("a restore; this node lacks at least 500 transactions");
  }

  private String uncertainty() {
    return Rules.findings(world.facts()).stream()
        .filter(it -> it.code() == FindingCode.DELIVERY_UNCERTAIN)
        .findFirst()
        .orElseThrow()
        .cause();
  }

  @Test
  void transactionAboveTheOwnLimitIsNotReportedAsPruned() {
    world.isMember(Duration.ofDays(3_000), "hub");
    world.isLossTooLarge = true;
    world.hasLost(0, Duration.ZERO);

    assertThat(CatchUpRules.of(world.facts())).isEmpty();
  }

  @Test
  void unservedTransactionsCountAsBehindWithoutFailingAHealthCheck() {
    world.catchingUp = NodeStatus.CatchingUp.NONE.withUnserved(Map.of(World.info(0).id(), 3));

    MemberHealth newcomer = member(DEPOT, MemberHealth.State.ONLINE, summary());

    assertThat(newcomer.reportedBehind()).hasValue(3);
    assertThat(newcomer.problems())
        .extracting(MemberHealth.Problem::code)
        .containsExactly("history.unserved");
    assertThat(newcomer.needsAttention()).isFalse();
    assertThat(summary().health()).isEqualTo("healthy");
  }

  @Test
  void cursorOfAnAbsentMemberThatHasPassedUnservedTransactionsIsNoUpperBound() {
    MemberHealth hub = hub(1, MemberHealth.State.ONLINE, 0);
    world.catchingUp = NodeStatus.CatchingUp.NONE.withUnserved(Map.of(hub.id(), 3));

    assertThat(depotBehind(hub)).isEmpty();
  }
}
