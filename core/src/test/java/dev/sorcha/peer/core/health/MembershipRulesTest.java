package dev.sorcha.peer.core.health;

import static org.assertj.core.api.Assertions.assertThat;

import dev.sorcha.peer.core.boundary.Exclusion;
import dev.sorcha.peer.core.boundary.NodeEvent;
import dev.sorcha.peer.core.boundary.NodeStatus.Presence;
import dev.sorcha.peer.core.boundary.Removal;
import dev.sorcha.peer.core.model.NetworkState;
import dev.sorcha.peer.core.model.PeerId;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests what a member reports about a network whose authority is peer 0. */
final class MembershipRulesTest {

  private static final Duration YEARS = Duration.ofDays(3_000);

  private final World world = new World();

  MembershipRulesTest() {
    world.minHealthyPeers = 0;
    world.certificateUntil = world.now.plus(Duration.ofDays(61));
    world.isMember(YEARS, "first", "lab", "shop");
  }

  /** The findings that an operator sees once they have lasted a minute. */
  private List<Finding> shown() {
    Board board = new Board();
    board.look(Rules.findings(world.facts()), world.now);
    return board
        .look(Rules.findings(world.facts()), world.now.plusSeconds(60))
        .verdict()
        .roots()
        .stream()
        .map(Shown::finding)
        .toList();
  }

  @Test
  void memberOfAHealthyNetworkHasNoFindings() {
    assertThat(shown()).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({"GONE, has been gone for 5 min", "LEFT, left 5 min ago"})
  void missingAuthorityIsOneFindingThatAdvisesATakeOver(Presence presence, String words) {
    world.peers = List.of(World.peer(1, "stream out", false, 0));
    world.state = NetworkState.DEGRADED;
    world.isAbsent(0, presence, Duration.ofMinutes(5));

    assertThat(shown())
        .singleElement()
        .satisfies(finding -> {
          assertThat(finding.cause())
              .isEqualTo(
                  "the authority first 0000000000 %s; this node's certificate expires in 61 d",
                  words);
          assertThat(finding.remedy())
              .contains("take-over", "BootstrapNodes")
              .doesNotContain("peers rm");
        });
  }

  @ParameterizedTest
  @CsvSource({"1, false, 0", "1, true, 1", "2, false, 1"})
  void leafWithAllItsLinksMissesTheAuthorityOnlyIfACheckFails(
      int maxLinks, boolean hasCheckFailed, int findings) {
    world.authorityUnreachableSince = Optional.of(world.now).filter(_ -> hasCheckFailed);
    world.isMember(YEARS, "first", "lab");
    List<PeerId> leaves = List.of(world.facts().status().self());
    world.membership =
        world.membership.map(it ->
            new MembershipFacts(
                it.authority(), it.rootUntil(), it.names(), List.of(), leaves, List.of()));
    world.peers = List.of(World.peer(1, "stream out", false, 0));
    world.maxLinks = maxLinks;
    world.isAbsent(0, Presence.LEFT, Duration.ofMinutes(5));

    assertThat(shown()).hasSize(findings).allMatch(it -> it.remedy().contains("a full member"));
  }

  @Test
  void meteredMemberWithItsLinkDoesNotMissAnAuthorityThatOnceLeft() {
    world.peers = List.of(World.peer(1, "stream out", false, 0));
    world.maxLinks = 1;
    world.isAbsent(0, Presence.LEFT, Duration.ofMinutes(5));

    assertThat(shown()).isEmpty();
  }

  @Test
  void memberThatIsAloneIsAdvisedToInviteAndNotToNameABootstrapNode() {
    world.peers = List.of();
    world.state = NetworkState.STANDALONE;

    assertThat(NetworkRules.of(world.facts()))
        .filteredOn(finding -> finding.code() == FindingCode.NET_STANDALONE)
        .singleElement()
        .satisfies(finding ->
            assertThat(finding.remedy()).contains("network invite").doesNotContain("--bootstrap"));
  }

  @Test
  void onlyOtherMemberReportsTheAuthorityInsteadOfItsOwnConnection() {
    world.nobodyIsKnown();
    world.isAbsent(0, Presence.GONE, Duration.ofMinutes(5));

    assertThat(shown())
        .extracting(Finding::code)
        .containsExactly(FindingCode.AUTHORITY_UNREACHABLE);
  }

  @Test
  void memberThatReachesNoneOfSeveralPeersIsNotAdvisedToTakeOver() {
    world.nobodyAnswers();
    world.authorityUnreachableSince = Optional.of(World.START);
    world.isMember(YEARS);

    assertThat(shown()).extracting(Finding::code).containsExactly(FindingCode.NET_OFFLINE);
  }

  @Test
  void memberInAPartitionIsNotAdvisedToTakeOver() {
    world.peers = List.of(World.peer(1, "stream out", true, 0));
    world.isAbsent(0, Presence.GONE, Duration.ofMinutes(5));
    world.partitionSigns = List.of("5 of 6 peers failed together");

    assertThat(shown()).extracting(Finding::code).containsExactly(FindingCode.NET_PARTITION);
  }

  @Test
  void nodeThatIssuesItselfDoesNotMissTheAuthority() {
    world.membership =
        Optional.of(
            new MembershipFacts(
                Optional.empty(),
                world.now.plus(YEARS),
                Map.of(),
                List.of(),
                List.of(),
                List.of()));
    world.peers = List.of(World.peer(1, "stream out", true, 0));
    world.isAbsent(0, Presence.LEFT, Duration.ofMinutes(5));

    assertThat(shown()).isEmpty();
  }

  @Test
  void removedAuthorityCallsForATakeOver() {
    var removed = new MembershipFacts.Authority(World.info(9).id(), true, Optional.empty(), "");
    world.membership =
        Optional.of(
            new MembershipFacts(
                Optional.of(removed),
                world.now.plus(YEARS),
                Map.of(),
                List.of(),
                List.of(),
                List.of()));

    assertThat(shown())
        .singleElement()
        .extracting(Finding::cause)
        .asString()
        .contains("was removed");
  }

  @Test
  void lostMemberIsNamedWithTheAdviceToRemoveIt() {
    world.peers = World.peers(2, "stream out");
    world.isAbsent(2, Presence.GONE, Duration.ofMinutes(5));

    assertThat(shown())
        .singleElement()
        .satisfies(finding -> {
          assertThat(finding.cause()).startsWith("no contact with shop 0000000000 at ");
          assertThat(finding.remedy()).contains("'sorcha-peer network remove shop'");
        });
  }

  @Test
  void rootIsReportedOnlyOnceItsAutomaticRenewalIsOverdue() {
    world.isMember(Duration.ofDays(365));
    assertThat(shown()).isEmpty();

    world.isMember(Duration.ofDays(-1));
    assertThat(shown())
        .singleElement()
        .extracting(Finding::cause)
        .asString()
        .contains("expired on");
  }

  @Test
  void copyOfAMemberIsToldThatItNeedsAnInvitation() {
    world.sharedSince = Optional.of(world.now.minusSeconds(40));

    assertThat(shown())
        .singleElement()
        .extracting(Finding::remedy)
        .asString()
        .contains("delete node.key and node.crt", "'sorcha-peer network join'", "new name");
  }

  @ParameterizedTest
  @CsvSource({"true, NET_OFFLINE", "false, BOOTSTRAP_FAILING"})
  void memberWhoseProxyFailsIsToldSoAndNotAdvisedToTakeOver(boolean knowsHub, FindingCode code) {
    world.nobodyIsKnown();
    world.peers = knowsHub ? List.of(World.peer(0, "", true, 0)) : List.of();
    world.isAbsent(0, Presence.GONE, Duration.ofMinutes(5));
    world.proxyProblem = "the proxy refused the user name or password";

    assertThat(shown())
        .singleElement()
        .satisfies(finding -> {
          assertThat(finding.code()).isEqualTo(code);
          assertThat(finding.cause()).endsWith(world.proxyProblem);
          assertThat(finding.remedy()).contains("HTTPS_PROXY");
        });
  }

  @ParameterizedTest
  @CsvSource({"0, false", "1, true"})
  void bootstrapFailsOnlyIfThePeerThatDialledIsNotTheAuthority(int peer, boolean failing) {
    world.peers = List.of(World.peer(peer, "stream in", false, 0));

    assertThat(shown().stream().anyMatch(it -> it.code() == FindingCode.BOOTSTRAP_FAILING))
        .isEqualTo(failing);
  }

  @Test
  void authorityWithAReplacedKeyIsToldToChangeIt() {
    world.membership =
        Optional.of(
            new MembershipFacts(
                Optional.empty(),
                world.now.plus(YEARS),
                Map.of(),
                List.of(),
                List.of(),
                List.of()));

    assertThat(remediesAfter(Removal.replacedBy(World.info(7).id())))
        .hasSize(2)
        .allMatch(it -> it.contains("network change-key"));
  }

  @Test
  void memberWithAReplacedKeyIsToldToAskForAReplacement() {
    world.isMember(YEARS, "first");

    assertThat(remediesAfter(Removal.replacedBy(World.info(7).id())))
        .hasSize(2)
        .allMatch(it -> it.contains("--replace"));
    assertThat(remediesAfter("replaced by a laptop"))
        .hasSize(2)
        .noneMatch(it -> it.contains("--replace"));
  }

  private List<String> remediesAfter(String reason) {
    world.isRemoved(world.now, reason);
    world.refusedBy = 1;
    world.refusal =
        Optional.of(
            new NodeEvent.Excluded(
                World.info(1).id(),
                true,
                Exclusion.REMOVED,
                "removed from network 'acme' at " + world.removed.orElseThrow().describe()));
    return AdmissionRules.of(world.facts()).stream().map(Finding::remedy).toList();
  }

  @Test
  void authorityWithSeveralKeysIsNotToldToRemoveItself() {
    var fork =
        new MembershipFacts.Fork(
            "first", List.of(world.facts().status().self(), World.info(7).id()));
    world.membership =
        Optional.of(
            new MembershipFacts(
                Optional.empty(),
                world.now.plus(YEARS),
                Map.of(),
                List.of(fork),
                List.of(),
                List.of()));

    assertThat(MembershipRules.of(world.facts()))
        .map(Finding::remedy)
        .singleElement()
        .asString()
        .contains("network change-key");
  }
}
