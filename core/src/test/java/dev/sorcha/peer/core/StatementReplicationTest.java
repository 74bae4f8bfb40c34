package dev.sorcha.peer.core;

import static dev.sorcha.peer.core.Samples.only;
import static dev.sorcha.peer.core.Samples.peer;
import static dev.sorcha.peer.core.members.SampleStatements.admission;
import static dev.sorcha.peer.core.members.SampleStatements.admissions;
import static dev.sorcha.peer.core.members.SampleStatements.key;
import static dev.sorcha.peer.core.members.SampleStatements.removal;
import static org.assertj.core.api.Assertions.assertThat;

import dev.sorcha.peer.core.boundary.Claim;
import dev.sorcha.peer.core.boundary.Effect;
import dev.sorcha.peer.core.boundary.Failure;
import dev.sorcha.peer.core.boundary.Frame;
import dev.sorcha.peer.core.boundary.Input;
import dev.sorcha.peer.core.boundary.NodeEvent;
import dev.sorcha.peer.core.boundary.Removal;
import dev.sorcha.peer.core.boundary.ReplyTo;
import dev.sorcha.peer.core.boundary.Report;
import dev.sorcha.peer.core.boundary.Request;
import dev.sorcha.peer.core.boundary.Response;
import dev.sorcha.peer.core.boundary.Statement;
import dev.sorcha.peer.core.boundary.StatementPage;
import dev.sorcha.peer.core.boundary.Timer;
import dev.sorcha.peer.core.boundary.Usage;
import dev.sorcha.peer.core.members.Replication;
import dev.sorcha.peer.core.members.SampleStatements;
import dev.sorcha.peer.core.model.LeafRights;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.model.Roles;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** How the statements of a private network travel between nodes, and what they cut off. */
final class StatementReplicationTest {

  private static final PeerId PEER = peer(1);

  private final TestNode node = TestNode.alone();

  /** The node that plays {@link #PEER}. It also knows its counterpart as {@link #PEER}. */
  private final TestNode other = TestNode.alone();

  private static void knows(TestNode node, List<Statement> statements) {
    node.happens(new Input.StatementsKnown(statements));
  }

  private static void certify(TestNode node, int number) {
    node.happens(new Input.Vouched(peer(number), Roles.DEFAULT, Duration.ofDays(90)));
  }

  private static PeerId memberUp(TestNode node, int number) {
    certify(node, number);
    node.dialledBy(number);
    node.saysHello(number);
    return peer(number);
  }

  private static List<Frame.Members> sent(TestNode node, PeerId to, List<Effect> effects) {
    return node.framesTo(to, effects).stream()
        .filter(Frame.Members.class::isInstance)
        .map(Frame.Members.class::cast)
        .toList();
  }

  private static long held(TestNode node) {
    return node.status().usages().stream()
        .filter(usage -> usage.resource() == Usage.Resource.STATEMENTS)
        .mapToLong(Usage::used)
        .sum();
  }

  /** Carries frames between both nodes until they are silent. Returns the statements carried. */
  private int exchange() {
    int carried = 0;
    for (boolean busy = true; busy; ) {
      busy = false;
      for (TestNode from : List.of(node, other)) {
        for (Frame.Members frame : sent(from, PEER, from.written())) {
          if (frame instanceof Frame.Members.Statements(var page)) {
            assertThat(page.statements().stream().mapToInt(one -> one.signed().length()).sum())
                .isLessThanOrEqualTo(StatementPage.MAX_CHARACTERS);
            carried += page.statements().size();
          }
          (from.equals(node) ? other : node).sends(PEER, frame);
          busy = true;
        }
      }
    }
    return carried;
  }

  private List<Request.Statements> calls() {
    return only(Effect.Call.class, node.written()).stream()
        .map(Effect.Call::request)
        .filter(Request.Statements.class::isInstance)
        .map(Request.Statements.class::cast)
        .toList();
  }

  private Optional<PeerId> agreeing() {
    node.happens(new Input.AgreementAsked(new ReplyTo<>(1)));
    List<Effect> effects = node.written();
    sent(node, PEER, effects).forEach(frame -> other.sends(PEER, frame));
    return ((Report.Agreement) only(Effect.Tell.class, effects).getFirst().report()).member();
  }

  @Test
  void memberAgreesOnlyWhenBothHaveMergedAndThatTakesNoMinute() {
    knows(node, admissions(0, 4));
    knows(other, admissions(3, 7));
    memberUp(node, 1);
    memberUp(other, 1);
    exchange();

    assertThat(agreeing()).isEmpty();
    exchange();

    assertThat(agreeing()).contains(PEER);
  }

  @Test
  void leafWithTheSameStatementsConfirmsNothing() {
    knows(node, List.of(SampleStatements.leaf(1, PEER, LeafRights.NONE)));
    memberUp(node, 1);
    memberUp(other, 1);
    Frame.Members digest =
        sent(node, PEER, node.written()).stream()
            .filter(Frame.Members.Digest.class::isInstance)
            .findFirst()
            .orElseThrow();

    node.sends(PEER, digest);

    assertThat(agreeing()).isEmpty();
  }

  @Test
  void newLinkMergesBothSetsOverSeveralPages() {
    knows(node, admissions(0, 400));
    knows(other, admissions(300, 700));
    memberUp(node, 1);
    memberUp(other, 1);

    exchange();

    assertThat(List.of(held(node), held(other))).containsOnly(700L);
  }

  @Test
  void oneMissingStatementCostsOneBucketAndNotTheWholeSet() {
    knows(node, admissions(0, 640));
    knows(other, admissions(1, 640));
    memberUp(node, 1);
    memberUp(other, 1);

    assertThat(exchange()).isLessThan(50);
    assertThat(held(other)).isEqualTo(640);
  }

  @Test
  void lostPushIsRepairedByTheNextComparison() {
    memberUp(node, 1);
    memberUp(other, 1);
    exchange();
    knows(node, admissions(0, 1));
    assertThat(sent(node, PEER, node.written())).hasSize(1);

    node.fired(new Timer.LinksDue());
    exchange();

    assertThat(held(other)).isEqualTo(1);
  }

  @Test
  void newsGoesToOtherMembersButNotBackOrToAnOutsider() {
    PeerId sender = memberUp(node, 1);
    PeerId member = memberUp(node, 2);
    PeerId outsider = node.peerUp(3);
    Frame.Members news = new Frame.Members.Statements(StatementPage.of(admissions(0, 1)));

    node.sends(sender, news);
    node.sends(sender, news);
    node.sends(outsider, new Frame.Members.Query(new Replication().firstCall().query()));
    node.calls(3, new Replication().firstCall());

    List<Effect> effects = node.written();
    assertThat(sent(node, member, effects)).containsExactly(news);
    assertThat(sent(node, sender, effects)).isEmpty();
    assertThat(sent(node, outsider, effects)).isEmpty();
    assertThat(only(Effect.Respond.class, effects).getFirst().response())
        .isEqualTo(Response.Statements.none(new Replication().firstCall()));
  }

  @Test
  void removalInALongAnswerGoesOnAtOnceAndTheRestWaitsForTheDigest() {
    PeerId sender = memberUp(node, 1);
    PeerId member = memberUp(node, 2);
    Statement removal = removal(peer(3));
    List<Statement> page = List.of(admissions(0, 1).getFirst(), removal);
    node.written();

    node.sends(sender, new Frame.Members.Statements(new StatementPage(page, true)));

    assertThat(sent(node, member, node.written()))
        .containsExactly(new Frame.Members.Statements(StatementPage.of(List.of(removal))));
  }

  @Test
  void withdrawnRightInALongAnswerGoesOnAtOnce() {
    PeerId sender = memberUp(node, 1);
    PeerId member = memberUp(node, 2);
    var claim =
        new Claim.WithdrawnRight(
            peer(3), "1", LeafRights.Kind.RECEIVE, "costs", List.of(), Samples.START);
    Statement withdrawal = SampleStatements.statement(2, claim);
    List<Statement> page = List.of(admissions(0, 1).getFirst(), withdrawal);
    node.written();

    node.sends(sender, new Frame.Members.Statements(new StatementPage(page, true)));

    assertThat(sent(node, member, node.written()))
        .containsExactly(new Frame.Members.Statements(StatementPage.of(List.of(withdrawal))));
  }

  @Test
  void linkBetweenFullMembersBeginsWithAQuery() {
    memberUp(node, 1);

    assertThat(node.framesTo(PEER, node.written()))
        .filteredOn(frame -> !(frame instanceof Frame.Hello || frame instanceof Frame.AskPeers))
        .hasAtLeastOneElementOfType(Frame.Credit.class)
        .first()
        .isInstanceOf(Frame.Members.Query.class);
  }

  @Test
  void longAnswerBeginsWithTheRemovalsAndIsSentOnce() {
    List<Statement> removals = List.of(removal(key(900)), removal(key(901)));
    knows(node, admissions(0, 400));
    knows(node, removals);
    knows(other, admissions(0, 1));
    memberUp(node, 1);
    memberUp(other, 1);
    sent(node, PEER, node.written()).forEach(frame -> other.sends(PEER, frame));

    sent(other, PEER, other.written()).forEach(frame -> node.sends(PEER, frame));

    assertThat(sent(node, PEER, node.written()))
        .map(frame -> ((Frame.Members.Statements) frame).page())
        .satisfiesExactly(
            first -> assertThat(first.statements()).hasSameElementsAs(removals),
            second -> assertThat(second.more()).isTrue());
  }

  @Test
  void newestWithdrawnRightAndRemovalPrecedeALongAnswerHoweverManyRemovalsThereAre() {
    var claim =
        new Claim.WithdrawnRight(
            peer(3), "1", LeafRights.Kind.RECEIVE, "costs", List.of(), Samples.START);
    Statement withdrawal = SampleStatements.statement(2, claim);
    Statement newest =
        Statement.of(new Removal(key(5000), "lab", "stolen", Samples.START.plusSeconds(1), "new"));
    knows(node, IntStream.range(0, 2000).mapToObj(number -> removal(key(number))).toList());
    knows(node, List.of(withdrawal, newest));
    memberUp(node, 1);
    memberUp(other, 1);
    node.written();

    sent(other, PEER, other.written()).forEach(frame -> node.sends(PEER, frame));

    assertThat(sent(node, PEER, node.written()))
        .filteredOn(Frame.Members.Statements.class::isInstance)
        .map(frame -> ((Frame.Members.Statements) frame).page())
        .filteredOn(page -> !page.more())
        .flatMap(StatementPage::statements)
        .hasSizeLessThan(2000)
        .contains(withdrawal, newest);
  }

  @Test
  void memberThatKeepsAskingGetsOnlyAFewAnswers() {
    knows(node, admissions(0, 10));
    memberUp(node, 1);
    node.written();

    for (int i = 0; i < 20; i++) {
      node.sends(PEER, new Frame.Members.Query(new Replication().firstCall().query()));
    }

    assertThat(sent(node, PEER, node.written())).hasSize(3);
  }

  @Test
  void callerWithoutAStreamPullsAndThenUploads() {
    knows(node, admissions(0, 400));
    knows(other, admissions(300, 700));
    certify(node, 1);
    certify(other, 1);
    node.unaryPeerUp(1);
    node.fired(new Timer.LinksDue());

    for (var calls = calls(); !calls.isEmpty(); calls = calls()) {
      other.calls(1, calls.getFirst());
      node.answers(PEER, only(Effect.Respond.class, other.written()).getFirst().response());
    }

    assertThat(List.of(held(node), held(other))).containsOnly(700L);
  }

  @Test
  void peerThatRepeatsAPageIsNotAskedAgain() {
    certify(node, 1);
    node.unaryPeerUp(1);
    StatementPage page = new StatementPage(admissions(0, 1), true);
    node.answers(PEER, new Response.Statements(new Replication().firstCall(), page, List.of()));

    node.answers(PEER, new Response.Statements(calls().getFirst(), page, List.of()));

    assertThat(calls()).isEmpty();
  }

  @Test
  void peerWithoutTheCallStaysReachable() {
    certify(node, 1);
    node.unaryPeerUp(1);

    for (int i = 0; i < 10; i++) {
      node.fired(new Timer.LinksDue());
      node.fails(PEER, calls().getFirst(), Failure.Kind.UNIMPLEMENTED);
    }

    node.fired(new Timer.LinksDue());
    assertThat(calls()).hasSize(1);
  }

  @Test
  void removedMemberLearnsOfItsRemovalBeforeItsLinkCloses() {
    PeerId sender = memberUp(node, 1);
    PeerId removed = memberUp(node, 2);
    Frame.Members news = new Frame.Members.Statements(StatementPage.of(List.of(removal(removed))));
    node.written();

    node.sends(sender, news);

    List<Effect> effects = node.written();
    assertThat(sent(node, sender, effects)).isEmpty();
    assertThat(node.framesTo(removed, effects))
        .satisfiesExactly(
            first -> assertThat(first).isEqualTo(news),
            last -> assertThat(last).isInstanceOf(Frame.Goodbye.class));
  }

  @Test
  void lateAdmissionOfARemovedMembersKeyClosesItsLinkOnce() {
    PeerId secondKey = memberUp(node, 1);
    knows(node, List.of(removal(key(70))));
    assertThat(only(Effect.Close.class, node.written())).isEmpty();

    knows(node, List.of(admission(2, secondKey, key(70), "lab")));
    knows(node, List.of(removal(secondKey)));

    List<Effect> effects = node.written();
    assertThat(only(Effect.Close.class, effects))
        .extracting(Effect.Close::link)
        .containsExactly(node.linkOf(secondKey));
    assertThat(only(Effect.Publish.class, effects))
        .filteredOn(published -> published.event() instanceof NodeEvent.MemberRemoved)
        .hasSize(1);
  }

  @Test
  void nodeRetiresWhenAnotherKeyOfItsMemberIsRemoved() {
    memberUp(node, 1);

    knows(node, List.of(admission(2, TestNode.SELF, key(70), "lab"), removal(key(70))));

    List<Effect> effects = node.written();
    assertThat(only(Effect.Close.class, effects)).hasSize(1);
    assertThat(only(Effect.Publish.class, effects))
        .anyMatch(one -> one.event() instanceof NodeEvent.MemberRemoved removed && removed.self());
  }

  @Test
  void storedRemovalIsNoNewsUnlessItIsThatOfThisNode() {
    List<Statement> stored = List.of(removal(key(70)), removal(TestNode.SELF));

    node.happens(new Input.StatementsKnown(stored, true));

    assertThat(only(Effect.Publish.class, node.written()))
        .filteredOn(published -> published.event() instanceof NodeEvent.MemberRemoved)
        .extracting(published -> ((NodeEvent.MemberRemoved) published.event()).self())
        .containsExactly(true);
  }
}
