package dev.sorcha.peer.core;

import static dev.sorcha.peer.core.Samples.START;
import static dev.sorcha.peer.core.Samples.info;
import static dev.sorcha.peer.core.Samples.only;
import static dev.sorcha.peer.core.Samples.peer;
import static dev.sorcha.peer.core.Samples.tx;
import static org.assertj.core.api.Assertions.assertThat;

import dev.sorcha.peer.core.boundary.Announcement;
import dev.sorcha.peer.core.boundary.Effect;
import dev.sorcha.peer.core.boundary.Frame;
import dev.sorcha.peer.core.boundary.HopState;
import dev.sorcha.peer.core.boundary.Input;
import dev.sorcha.peer.core.boundary.ReplyTo;
import dev.sorcha.peer.core.boundary.Report;
import dev.sorcha.peer.core.boundary.StoredState;
import dev.sorcha.peer.core.boundary.Timer;
import dev.sorcha.peer.core.config.NodeConfig;
import dev.sorcha.peer.core.members.SampleStatements;
import dev.sorcha.peer.core.model.LeafRights;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.model.Roles;
import dev.sorcha.peer.core.model.Transaction;
import dev.sorcha.peer.core.model.TxId;
import dev.sorcha.peer.core.trace.TraceConfig;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Requests for the route of a transaction, answered and sent by a node. */
final class TraceHopsTest {

  private static final Transaction ONE = tx("one");
  private static final TxId ID = ONE.id();
  private static final Duration YEAR = Duration.ofDays(365);
  private static final Duration MILLI = Duration.ofMillis(1);

  private final TestNode node = node(TraceConfig.DEFAULT.withShares(true));

  private static TestNode node(TraceConfig trace) {
    TestNode node = new TestNode(NodeConfig.defaults(info(500)).withTrace(trace));
    node.starts(StoredState.EMPTY);
    return node;
  }

  /** The peer announces and serves the transaction, and the disk accepts it. */
  private static void arrives(TestNode node, PeerId from, Transaction transaction) {
    node.announces(from, transaction);
    node.written();
    node.serves(from, transaction);
    node.happens(new Input.Kept(transaction.id()));
    node.written();
  }

  private static Frame.Trace.Told asked(TestNode node, PeerId by, TxId id) {
    node.sends(by, new Frame.Trace.Ask(id));
    return node.framesTo(by, node.written()).stream()
        .filter(Frame.Trace.Told.class::isInstance)
        .map(Frame.Trace.Told.class::cast)
        .findFirst()
        .orElseThrow();
  }

  // Answering.

  @Test
  void answersWithTimeAndSourceOfArrival() {
    PeerId one = node.peerUp(1);
    PeerId two = node.peerUp(2);
    node.passes(MILLI);
    arrives(node, one, ONE);
    node.passes(MILLI);

    assertThat(asked(node, two, ID))
        .isEqualTo(
            new Frame.Trace.Told(
                ID,
                HopState.HELD,
                START.plus(MILLI),
                START.plus(MILLI).plus(MILLI),
                Optional.of(one)));
  }

  @Test
  void answersWithoutSourceForOwnSubmission() {
    PeerId one = node.peerUp(1);
    node.happens(new Input.Submitted(ONE, new ReplyTo<>(1)));
    node.happens(new Input.Accepted(ID, 1, true));

    Frame.Trace.Told told = asked(node, one, ID);

    assertThat(told.state()).isEqualTo(HopState.HELD);
    assertThat(told.from()).isEmpty();
  }

  @Test
  void answersThatTransactionIsMissing() {
    PeerId one = node.peerUp(1);

    assertThat(asked(node, one, ID).state()).isEqualTo(HopState.LACKS);
  }

  @Test
  void answersThatTransactionIsPruned() {
    PeerId one = node.peerUp(1);
    arrives(node, one, ONE);
    node.pruned.add(ID);

    assertThat(asked(node, one, ID).state()).isEqualTo(HopState.PRUNED);
  }

  /** A request for the bytes would show as much. */
  @Test
  void withoutSharingTellsWhetherItIsHereButNotSinceWhenOrFromWhom() {
    TestNode closed = node(TraceConfig.DEFAULT);
    PeerId one = closed.peerUp(1);
    arrives(closed, one, ONE);
    closed.passes(MILLI);
    Instant now = START.plus(MILLI);

    assertThat(asked(closed, one, ID))
        .isEqualTo(new Frame.Trace.Told(ID, HopState.FORGOTTEN, now, now, Optional.empty()));
    assertThat(asked(closed, one, tx("other").id()).state()).isEqualTo(HopState.LACKS);
  }

  @Test
  void reasonOfARejectionIsForMembersOnly() {
    PeerId stranger = node.peerUp(1);
    node.happens(new Input.Vouched(peer(2), Roles.DEFAULT, YEAR));
    PeerId member = node.peerUp(2);
    node.announces(stranger, ONE);
    node.serves(stranger, ONE);
    node.happens(new Input.Dropped(ID, ONE.size(), Optional.of("overdrawn")));

    assertThat(List.of(asked(node, member, ID), asked(node, stranger, ID)))
        .extracting(told -> told.state() + " " + told.reason())
        .containsExactly("INVALID overdrawn", "INVALID ");
  }

  @Test
  void leafLearnsOnlyOfWhatItMayHaveAndNothingOfTheRoute() {
    arrives(node, node.peerUp(1), ONE);
    PeerId leaf = leafUp(2, "prices");
    node.passes(MILLI);
    Instant now = START.plus(MILLI);

    assertThat(askedByLeaf(leaf, List.of(Samples.has(ONE))))
        .containsExactly(new Frame.Trace.Told(ID, HopState.FORGOTTEN, now, now, Optional.empty()));
    assertThat(askedByLeaf(leaf, List.of()))
        .containsExactly(new Frame.Trace.Told(ID, HopState.UNSHARED, now, now, Optional.empty()));
  }

  private List<Frame> askedByLeaf(PeerId leaf, List<Announcement> permitted) {
    node.sends(leaf, new Frame.Trace.Ask(ID));
    var lookUp = only(Effect.LookUpForLeaf.class, node.written()).getFirst();
    node.happens(new Input.LookedUpForLeaf(lookUp, Optional.of(permitted)));
    return node.framesTo(leaf, node.written());
  }

  private PeerId leafUp(int number, String topic) {
    var grant = SampleStatements.leaf(number, peer(number), LeafRights.parse(topic, ""));
    node.happens(new Input.StatementsKnown(List.of(grant)));
    node.happens(new Input.Vouched(peer(number), Roles.LEAF, YEAR, true));
    PeerId leaf = node.peerUp(number);
    node.written();
    return leaf;
  }

  @Test
  void asksOnlyTheLeavesThatMayReceiveTheTopic() {
    PeerId reader = leafUp(2, "prices");
    PeerId other = leafUp(3, "stock");

    node.happens(new Input.TraceAsked(ID, Optional.empty(), new ReplyTo<>(6)));
    assertThat(node.framesTo(reader, node.written())).isEmpty();
    node.happens(new Input.TraceAsked(ID, Optional.of("prices"), new ReplyTo<>(7)));
    List<Effect> written = node.written();

    assertThat(node.framesTo(reader, written)).containsExactly(new Frame.Trace.Ask(ID));
    assertThat(node.framesTo(other, written)).isEmpty();
  }

  @Test
  void asksHalfAsOftenAsAPeerAnswers() {
    PeerId one = node.peerUp(1);
    for (int i = 0; i < 150; i++) {
      node.happens(new Input.TraceAsked(ID, Optional.empty(), new ReplyTo<>(i)));
      tells(one, HopState.LACKS, START, START, Optional.empty());
    }

    assertThat(told(node.written())).hasSize(150).filteredOn(Report.Traced::wasSent).hasSize(100);
  }

  @Test
  void forgetsOldestArrivalsButNotTransactions() {
    TestNode small = node(new TraceConfig(true, 1, 20, 8, 200, Duration.ofSeconds(2)));
    PeerId one = small.peerUp(1);
    arrives(small, one, ONE);
    arrives(small, one, tx("two"));

    assertThat(asked(small, one, ID).state()).isEqualTo(HopState.FORGOTTEN);
    assertThat(asked(small, one, tx("two").id()).state()).isEqualTo(HopState.HELD);
  }

  @Test
  void limitsAnswersPerPeerTo200PerSecond() {
    PeerId greedy = node.peerUp(1);
    PeerId other = node.peerUp(2);
    for (int i = 0; i < 1_000; i++) {
      node.sends(greedy, new Frame.Trace.Ask(ID));
    }

    assertThat(node.framesTo(greedy, node.written())).hasSize(200);
    assertThat(asked(node, other, ID).state()).isEqualTo(HopState.LACKS);
    node.passes(Duration.ofSeconds(1));
    assertThat(asked(node, greedy, ID).state()).isEqualTo(HopState.LACKS);
  }

  // Asking.

  private List<Report.Traced> told(List<Effect> written) {
    return Samples.reports(Report.Traced.class, written);
  }

  private void tells(PeerId from, HopState state, Instant at, Instant now, Optional<PeerId> by) {
    node.sends(from, new Frame.Trace.Told(ID, state, at, now, by));
  }

  @Test
  void answersOnceAllLinkedPeersHaveAnswered() {
    PeerId one = node.peerUp(1);
    PeerId two = node.peerUp(2);
    node.happens(new Input.TraceAsked(ID, Optional.empty(), new ReplyTo<>(7)));
    List<Effect> asked = node.written();
    assertThat(node.framesTo(one, asked)).containsExactly(new Frame.Trace.Ask(ID));
    assertThat(node.framesTo(two, asked)).containsExactly(new Frame.Trace.Ask(ID));

    tells(one, HopState.LACKS, START, START, Optional.empty());
    assertThat(told(node.written())).isEmpty();
    tells(two, HopState.HELD, START, START, Optional.of(one));

    assertThat(told(node.written()))
        .containsExactly(
            new Report.Traced(
                ID,
                List.of(
                    new Report.Hop(
                        one, HopState.LACKS, Optional.empty(), Duration.ZERO, Optional.empty(), ""),
                    new Report.Hop(
                        two,
                        HopState.HELD,
                        Optional.of(START),
                        Duration.ZERO,
                        Optional.of(one),
                        "")),
                List.of(),
                List.of(),
                true));
  }

  @Test
  void convertsTimesToOwnClock() {
    PeerId one = node.peerUp(1);
    node.happens(new Input.TraceAsked(ID, Optional.empty(), new ReplyTo<>(7)));
    node.passes(Duration.ofMillis(10));
    // The peer's clock is an hour ahead. At the middle of the round trip it shows an hour and 5 ms.
    Instant theirs = START.plus(Duration.ofHours(1));
    tells(one, HopState.HELD, theirs.minusMillis(20), theirs.plusMillis(5), Optional.empty());

    assertThat(told(node.written()).getFirst().hops())
        .containsExactly(
            new Report.Hop(
                one,
                HopState.HELD,
                Optional.of(START.minusMillis(20)),
                Duration.ofMillis(5),
                Optional.empty(),
                ""));
  }

  @Test
  void reportsSilentPeersAfterTwoSeconds() {
    PeerId one = node.peerUp(1);
    PeerId two = node.peerUp(2);
    node.happens(new Input.TraceAsked(ID, Optional.empty(), new ReplyTo<>(7)));
    assertThat(only(Effect.Schedule.class, node.written()))
        .contains(new Effect.Schedule(Duration.ofSeconds(2), new Timer.TraceExpired(1)));
    tells(one, HopState.UNSHARED, START, START, Optional.empty());
    node.fired(new Timer.TraceExpired(1));

    Report.Traced answer = told(node.written()).getFirst();
    assertThat(answer.silent()).containsExactly(two);
    assertThat(answer.hops()).extracting(Report.Hop::state).containsExactly(HopState.UNSHARED);

    // A late answer and a late timer have no effect.
    tells(two, HopState.HELD, START, START, Optional.empty());
    node.fired(new Timer.TraceExpired(1));
    assertThat(told(node.written())).isEmpty();
  }

  @Test
  void acceptsOneAnswerPerAskedPeer() {
    PeerId one = node.peerUp(1);
    node.happens(new Input.TraceAsked(ID, Optional.empty(), new ReplyTo<>(7)));
    PeerId late = node.peerUp(2);
    tells(late, HopState.HELD, START, START, Optional.empty());
    node.sends(
        one, new Frame.Trace.Told(tx("x").id(), HopState.HELD, START, START, Optional.empty()));
    assertThat(told(node.written())).isEmpty();
    tells(one, HopState.LACKS, START, START, Optional.empty());

    assertThat(told(node.written()).getFirst().hops())
        .extracting(Report.Hop::peer)
        .containsExactly(one);
  }

  @Test
  void doesNotAskLegacyPeers() {
    node.legacyPeerUp(1);
    node.happens(new Input.TraceAsked(ID, Optional.empty(), new ReplyTo<>(7)));

    assertThat(told(node.written()))
        .containsExactly(new Report.Traced(ID, List.of(), List.of(), List.of(), true));
  }

  @Test
  void limitsConcurrentTracesToEight() {
    PeerId one = node.peerUp(1);
    for (int i = 0; i < 8; i++) {
      node.happens(new Input.TraceAsked(ID, Optional.empty(), new ReplyTo<>(i)));
    }
    assertThat(node.framesTo(one, node.written())).hasSize(8);
    node.happens(new Input.TraceAsked(ID, Optional.empty(), new ReplyTo<>(8)));
    List<Effect> written = node.written();

    assertThat(node.framesTo(one, written)).isEmpty();
    assertThat(told(written))
        .containsExactly(new Report.Traced(ID, List.of(), List.of(peer(1)), List.of(), false));
    // One answer serves all requests for the same transaction.
    tells(one, HopState.LACKS, START, START, Optional.empty());
    assertThat(told(node.written())).hasSize(8);
  }
}
