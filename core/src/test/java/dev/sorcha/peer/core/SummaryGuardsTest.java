package dev.sorcha.peer.core;

import static dev.sorcha.peer.core.Samples.only;
import static org.assertj.core.api.Assertions.assertThat;

import dev.sorcha.peer.core.boundary.Effect;
import dev.sorcha.peer.core.boundary.Frame;
import dev.sorcha.peer.core.boundary.Input;
import dev.sorcha.peer.core.boundary.NodeSummary;
import dev.sorcha.peer.core.boundary.ReplyTo;
import dev.sorcha.peer.core.boundary.Report;
import dev.sorcha.peer.core.boundary.SharedSummary;
import dev.sorcha.peer.core.boundary.SummaryAudience;
import dev.sorcha.peer.core.boundary.Timer;
import dev.sorcha.peer.core.boundary.Usage;
import dev.sorcha.peer.core.health.MemberHealth;
import dev.sorcha.peer.core.health.NetworkOverview;
import dev.sorcha.peer.core.model.NetworkState;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.model.PeerNames;
import dev.sorcha.peer.core.model.Roles;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Who gets summaries, whose word counts, and the limits. */
final class SummaryGuardsTest {

  private static final PeerId FAR = member(1);

  private final TestNode node = TestNode.alone();

  private static PeerId member(int number) {
    return new PeerId("f%07x".formatted(number).repeat(8));
  }

  private static NodeSummary summary(String name) {
    return new NodeSummary(
        name,
        "1.0",
        false,
        false,
        Instant.EPOCH,
        "healthy",
        List.of(),
        List.of(),
        new NodeSummary.Figures(0, 0, 1, 2, 0, 0, Optional.empty()),
        List.of(),
        0,
        Optional.empty());
  }

  private static SharedSummary.Aged entry(PeerId id, int edition, String name) {
    SharedSummary shared = new SharedSummary(id, edition, summary(name), List.of(), false);
    return new SharedSummary.Aged(shared, Duration.ZERO, Duration.ZERO);
  }

  private void shares(SummaryAudience audience, PeerId... admitted) {
    node.happens(new Input.SummaryMade(summary("self"), audience, List.of(admitted)));
  }

  private List<Frame> summaryFramesTo(PeerId peer) {
    return node.framesTo(peer, node.written()).stream()
        .filter(Frame.Summary.class::isInstance)
        .toList();
  }

  /** Runs rounds until the peer is asked, and returns the token. */
  private long question(PeerId peer) {
    for (int round = 0; round < 100; round++) {
      node.passes(Duration.ofSeconds(1));
      node.fired(new Timer.SummariesDue());
      for (Frame frame : summaryFramesTo(peer)) {
        if (frame instanceof Frame.Summary.Ask ask) {
          return ask.token();
        }
      }
    }
    throw new AssertionError("the peer is never asked");
  }

  private void answers(PeerId peer, SharedSummary.Aged... entries) {
    node.sends(peer, new Frame.Summary.Entries(question(peer), List.of(entries)));
  }

  private void pushes(PeerId peer, SharedSummary.Aged entry) {
    node.sends(peer, new Frame.Summary.Entries(Frame.Summary.UNASKED, List.of(entry)));
  }

  private Report.Summaries report() {
    node.happens(new Input.SummariesAsked(new ReplyTo<>(1)));
    return (Report.Summaries) only(Effect.Tell.class, node.written()).getLast().report();
  }

  private Optional<SharedSummary.Aged> held(PeerId id) {
    return report().all().stream().filter(one -> one.shared().id().equals(id)).findFirst();
  }

  private Optional<String> nameOf(PeerId id) {
    return held(id).map(one -> one.shared().summary().name());
  }

  @Test
  void nodeThatDoesNotShareNeitherAnswersNorKeeps() {
    PeerId peer = node.peerUp(1);
    shares(SummaryAudience.NOBODY);

    node.sends(peer, new Frame.Summary.Ask(1, 0, false));
    pushes(peer, entry(peer, 1, "peer"));

    assertThat(summaryFramesTo(peer)).isEmpty();
    assertThat(nameOf(peer)).isEmpty();
    assertThat(nameOf(TestNode.SELF)).contains("self");
  }

  @Test
  void privateNetworkSharesOnlyWithCertifiedPeers() {
    PeerId member = node.peerUp(1);
    PeerId outsider = node.peerUp(2);
    node.happens(new Input.Vouched(member, Roles.DEFAULT, Duration.ofDays(1)));
    shares(SummaryAudience.MEMBERS);

    node.fired(new Timer.SummariesDue());
    node.sends(outsider, new Frame.Summary.Ask(1, 0, false));
    assertThat(summaryFramesTo(outsider)).isEmpty();

    node.sends(member, new Frame.Summary.Ask(1, 0, false));
    assertThat(summaryFramesTo(member)).last().isInstanceOf(Frame.Summary.Ages.class);
  }

  @Test
  void hearsayReplacesNeitherThisNodeNorALinkedPeer() {
    PeerId liar = node.peerUp(1);
    PeerId victim = node.peerUp(2);
    shares(SummaryAudience.PEERS);
    pushes(victim, entry(victim, 1, "true"));

    answers(
        liar, entry(victim, 2, "false"), entry(TestNode.SELF, 2, "false"), entry(FAR, 2, "far"));

    assertThat(nameOf(victim)).contains("true");
    assertThat(nameOf(TestNode.SELF)).contains("self");
    assertThat(nameOf(FAR)).as("hearsay about others counts").contains("far");
  }

  @Test
  void hearsayNeedsAQuestionAndAnAdmission() {
    PeerId peer = node.peerUp(1);
    shares(SummaryAudience.PEERS, TestNode.SELF, peer, FAR);

    pushes(peer, entry(FAR, 1, "unasked"));
    node.sends(peer, new Frame.Summary.Entries(Long.MAX_VALUE, List.of(entry(FAR, 1, "future"))));
    assertThat(nameOf(FAR)).isEmpty();

    answers(peer, entry(FAR, 1, "admitted"), entry(member(2), 1, "invented"));
    assertThat(nameOf(FAR)).contains("admitted");
    assertThat(nameOf(member(2))).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void summaryOfAPeerThatCameAndWentIsJudgedByTheNextMemberList(boolean isAdmitted) {
    shares(SummaryAudience.PEERS, TestNode.SELF);
    PeerId peer = node.peerUp(1);
    pushes(peer, entry(peer, 1, "brief"));
    node.peerDown(peer);
    node.fired(new Timer.SummariesDue());

    shares(SummaryAudience.PEERS, TestNode.SELF, isAdmitted ? peer : FAR);

    assertThat(held(peer).isPresent()).isEqualTo(isAdmitted);
  }

  @Test
  void laterSummaryWinsWhateverItsEdition() {
    PeerId peer = node.peerUp(1);
    shares(SummaryAudience.PEERS);

    answers(peer, entry(FAR, Integer.MAX_VALUE, "huge"));
    answers(peer, entry(FAR, 0, "restored"));
    SharedSummary old = entry(FAR, 7, "old").shared();
    answers(peer, new SharedSummary.Aged(old, Duration.ofSeconds(30), Duration.ofSeconds(30)));

    assertThat(nameOf(FAR)).contains("restored");
  }

  @Test
  void delayedAnswerDoesNotMakeANodeYounger() {
    PeerId peer = node.peerUp(1);
    shares(SummaryAudience.PEERS);
    long token = question(peer);

    node.passes(Duration.ofSeconds(20));
    node.sends(peer, new Frame.Summary.Entries(token, List.of(entry(FAR, 1, "far"))));

    assertThat(held(FAR).orElseThrow().silence()).isEqualTo(Duration.ofSeconds(20));
  }

  @Test
  void floodOfQuestionsGetsFewAnswers() {
    PeerId peer = node.peerUp(1);
    shares(SummaryAudience.PEERS);

    IntStream.range(0, 100).forEach(_ -> node.sends(peer, new Frame.Summary.Ask(1, 0, false)));

    assertThat(summaryFramesTo(peer)).hasSize(8);
  }

  @Test
  void inventedNodesFillTheTableOnlyToItsLimitAndLeaveRoomForPeers() {
    PeerId liar = node.peerUp(1);
    shares(SummaryAudience.PEERS);
    for (int page = 0; page < 40; page++) {
      answers(
          liar,
          IntStream.range(page * 64, page * 64 + 64)
              .mapToObj(number -> entry(member(number), 1, "invented"))
              .toArray(SharedSummary.Aged[]::new));
    }

    PeerId honest = node.peerUp(2);
    pushes(honest, entry(honest, 1, "honest"));

    assertThat(report().all()).hasSize(Frame.Summary.MAX_MEMBERS);
    assertThat(nameOf(honest)).contains("honest");
    assertThat(node.status().usages()).contains(new Usage(Usage.Resource.SUMMARIES, 2_000, 2_000));
  }

  private NetworkOverview overview() {
    return NetworkOverview.of(
        node.status(), report(), List.of(), List.of(), PeerNames.NONE, Samples.START);
  }

  @Test
  void revokedPeerIsNotMissedUntilItIsReinstated() {
    node.peerUp(1);
    PeerId revoked = node.peerUp(2);

    node.happens(new Input.Revoked(List.of(revoked, TestNode.SELF)));

    assertThat(node.status().state()).isEqualTo(NetworkState.ONLINE);
    assertThat(overview().headline()).isEqualTo("All 2 members are online");
    assertThat(overview().groupCount()).isOne();
    assertThat(overview().members())
        .filteredOn(it -> it.state() == MemberHealth.State.REVOKED)
        .extracting(MemberHealth::id)
        .containsExactly(revoked);

    node.happens(new Input.Revoked(List.of()));
    assertThat(overview().members()).hasSize(2);
  }

  @Test
  void hearsayOfARevocationExplainsOnlyAMemberThatIsAway() {
    PeerId teller = node.peerUp(1);
    PeerId linked = node.peerUp(2);
    shares(SummaryAudience.PEERS);
    Duration silence = Duration.ofSeconds(30);
    answers(teller, new SharedSummary.Aged(entry(FAR, 1, "far").shared(), silence, silence));
    assertThat(overview().attention()).isOne();
    NodeSummary plain = summary("teller");
    var revoked =
        new NodeSummary.Revocations(
            List.of(), List.of(SharedSummary.linkTo(FAR), SharedSummary.linkTo(linked)));
    var telling =
        new NodeSummary(
            "teller",
            "1.0",
            false,
            false,
            Instant.EPOCH,
            "healthy",
            List.of(),
            List.of(),
            plain.figures(),
            List.of(),
            0,
            Optional.empty(),
            revoked,
            NodeSummary.Tables.UNKNOWN);

    pushes(
        teller,
        new SharedSummary.Aged(
            new SharedSummary(teller, 2, telling, List.of(), false), Duration.ZERO, Duration.ZERO));

    assertThat(overview().headline()).isEqualTo("All 3 members are online");
  }

  @Test
  void admittedMemberThatWasNeverHeardIsListed() {
    shares(SummaryAudience.MEMBERS, TestNode.SELF, FAR);

    NetworkOverview overview =
        NetworkOverview.of(
            node.status(),
            report(),
            List.of(TestNode.SELF, FAR),
            List.of(),
            PeerNames.NONE,
            Samples.START);

    assertThat(overview.headline()).isEqualTo("1 of 2 members needs attention");
    assertThat(overview.members().getFirst().id()).isEqualTo(FAR);
    assertThat(overview.members().getFirst().problems().getFirst().code())
        .isEqualTo("member.unverified");
  }

  @ParameterizedTest
  @CsvSource({"MEMBERS, true", "NOBODY, false"})
  void leafsSummaryBeforeTheHubsFirstIsKeptIfTheHubTakesPart(
      SummaryAudience audience, boolean isKept) {
    node.happens(new Input.Vouched(Samples.peer(2), Roles.LEAF, Duration.ofDays(1), true));
    PeerId leaf = node.peerUp(2);
    pushes(leaf, entry(leaf, 1, "shop"));
    shares(audience);

    assertThat(held(leaf).isPresent()).isEqualTo(isKept);
  }
}
