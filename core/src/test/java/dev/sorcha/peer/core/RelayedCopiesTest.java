package dev.sorcha.peer.core;

import static dev.sorcha.peer.core.Samples.only;
import static dev.sorcha.peer.core.Samples.peer;
import static dev.sorcha.peer.core.Samples.tx;
import static org.assertj.core.api.Assertions.assertThat;

import dev.sorcha.peer.core.boundary.CopyStates;
import dev.sorcha.peer.core.boundary.CopyStates.State;
import dev.sorcha.peer.core.boundary.Effect;
import dev.sorcha.peer.core.boundary.Frame;
import dev.sorcha.peer.core.boundary.Input;
import dev.sorcha.peer.core.boundary.ReplyTo;
import dev.sorcha.peer.core.boundary.Report;
import dev.sorcha.peer.core.boundary.Timer;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.model.Roles;
import dev.sorcha.peer.core.model.Transaction;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The copies of a branch that has a link to one hub, which has links to other branches. */
final class RelayedCopiesTest {

  private static final PeerId HUB = peer(1);
  private static final PeerId FAR = peer(2);
  private static final PeerId SPARE = peer(3);
  private static final Transaction ONE = tx("one");

  private final TestNode node = TestNode.alone();
  private final List<Effect> effects = new ArrayList<>();

  @BeforeEach
  void link() {
    certify(HUB, Roles.DEFAULT);
    node.dialledUp(1);
  }

  private void certify(PeerId peer, Roles roles) {
    node.happens(new Input.Vouched(peer, roles, Duration.ofDays(1)));
  }

  private void hubNames(PeerId... members) {
    node.sends(HUB, new Frame.Linked(List.of(members)));
    endBatch();
  }

  private void endBatch() {
    effects.addAll(node.written());
  }

  private void passes(int seconds) {
    for (int i = 0; i < seconds; i++) {
      node.passes(Duration.ofSeconds(1));
      node.fired(new Timer.TunnelsDue());
      endBatch();
      node.fired(new Timer.ReannounceDue());
      node.fired(new Timer.CopiesExpired());
      endBatch();
    }
  }

  private void submitAndWait(boolean strict) {
    node.happens(new Input.Submitted(ONE, "", true, new ReplyTo<>(1)));
    node.happens(
        new Input.CopiesAsked(ONE.id(), 3, strict, Duration.ofSeconds(20), new ReplyTo<>(2), ""));
    node.happens(new Input.Accepted(ONE.id(), 1, true));
    endBatch();
    node.sends(HUB, new Frame.Stored(List.of(ONE.id())));
    endBatch();
  }

  private List<Effect.AskCopies> calls() {
    return only(Effect.AskCopies.class, effects);
  }

  private void respond(State state) {
    respond(new CopyStates(List.of(state), 1 << 20), Roles.DEFAULT);
  }

  private void respond(CopyStates states, Roles roles) {
    Effect.AskCopies call = calls().getLast();
    certify(call.member(), roles);
    node.happens(new Input.CopiesTold(call.call(), call.member(), states));
    endBatch();
  }

  private void failCall() {
    Effect.AskCopies call = calls().getLast();
    node.happens(new Input.CopiesNotTold(call.call(), call.member(), "lost"));
    endBatch();
  }

  private List<Report> results() {
    return only(Effect.Tell.class, effects).stream()
        .map(Effect.Tell::report)
        .filter(Report.Copies.class::isInstance)
        .toList();
  }

  private void assertResult(boolean reached, PeerId... peers) {
    assertThat(results()).containsExactly(new Report.Copies(ONE.id(), reached, List.of(peers)));
  }

  private int waiting() {
    return node.status().queue().waiting();
  }

  @Test
  void memberBehindTheHubConfirmsTheThirdCopy() {
    hubNames(FAR, SPARE);
    submitAndWait(false);
    assertThat(results()).isEmpty();

    respond(State.STORED);

    assertResult(true, HUB, FAR);
    assertThat(calls()).containsExactly(new Effect.AskCopies(1, FAR, List.of(ONE.id())));
    assertThat(waiting()).isZero();
  }

  @Test
  void branchSettlesForTheHubIfThatNamesNobody() {
    submitAndWait(false);

    assertResult(true, HUB);
    assertThat(calls()).isEmpty();
  }

  @Test
  void branchWithTwoHubsOpensNoTunnel() {
    hubNames(FAR);
    certify(peer(4), Roles.DEFAULT);
    node.dialledUp(4);

    submitAndWait(false);
    passes(10);

    assertThat(calls()).isEmpty();
  }

  @Test
  void idleBranchOpensNoTunnelAndUnawaitedEntriesShareACall() {
    hubNames(FAR);
    passes(600);
    for (Transaction body : List.of(ONE, tx("two"))) {
      node.accepts(body);
      endBatch();
      node.sends(HUB, new Frame.Stored(List.of(body.id())));
      assertThat(calls()).isEmpty();
      passes(1);
    }

    assertThat(calls()).singleElement().satisfies(call -> assertThat(call.ids()).hasSize(2));
  }

  @Test
  void nextMemberIsAskedAfterAFailure() {
    hubNames(FAR, SPARE);
    submitAndWait(false);

    failCall();
    respond(State.STORED);

    assertResult(true, HUB, SPARE);
  }

  @Test
  void confirmationOfAPeerWithoutACertificateDoesNotCount() {
    hubNames(FAR);
    submitAndWait(false);

    node.happens(new Input.CopiesTold(1, FAR, new CopyStates(List.of(State.STORED), 1 << 20)));
    endBatch();

    assertThat(results()).isEmpty();
  }

  @Test
  void readOnlyMemberDoesNotCountWhateverTheHubSays() {
    hubNames(FAR);
    submitAndWait(false);

    respond(new CopyStates(List.of(State.STORED), 1 << 20), new Roles(false, false));

    assertResult(true, HUB);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void onlyAStrictWaitDoesNotSettleAfterARefusal(boolean strict) {
    hubNames(FAR);
    submitAndWait(strict);

    respond(new CopyStates(List.of(State.MISSING), 1), Roles.DEFAULT);
    passes(21);

    assertResult(!strict, HUB);
    assertThat(waiting()).isZero();
  }

  @Test
  void strictWaitGetsTheCopyOfAMemberThatComesInTime() {
    submitAndWait(true);
    passes(10);
    assertThat(results()).isEmpty();

    hubNames(FAR);
    passes(1);
    respond(State.STORED);

    assertResult(true, HUB, FAR);
  }

  @Test
  void memberThatHasLeftTheHubCountsForAMinute() {
    hubNames(FAR);
    hubNames();
    submitAndWait(false);

    passes(55);
    assertResult(false, HUB);
    assertThat(waiting()).isOne();
    passes(6);
    assertThat(waiting()).isZero();
    assertThat(calls()).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({"MISSING, 0", "ARRIVING, 1", ", 0"})
  void memberIsAwaitedLongerThanAMinuteOnlyWhileItFetches(@Nullable State state, int waiting) {
    hubNames(FAR);
    submitAndWait(false);

    int answered = 0;
    for (int second = 0; second < 90; second++) {
      if (calls().size() > answered) {
        answered++;
        Optional.ofNullable(state).ifPresentOrElse(this::respond, this::failCall);
      }
      passes(1);
    }

    assertThat(waiting()).isEqualTo(waiting);
    assertThat(answered).isLessThan(25);
  }

  @Test
  void memberThatConfirmsOtherTransactionsHasRefusedOneThatItLacksForAMinute() {
    hubNames(FAR);
    submitAndWait(false);
    for (int second = 0; second < 70; second++) {
      Transaction other = tx("other " + second);
      node.accepts(other);
      endBatch();
      node.sends(HUB, new Frame.Stored(List.of(other.id())));
      passes(1);
      List<State> states =
          calls().getLast().ids().stream()
              .map(id -> id.equals(ONE.id()) ? State.MISSING : State.STORED)
              .toList();
      respond(new CopyStates(states, 1 << 20), Roles.DEFAULT);
    }

    assertThat(calls().getLast().ids()).doesNotContain(ONE.id());
  }

  private List<Optional<List<State>>> told() {
    endBatch();
    return only(Effect.TellCopies.class, effects).stream()
        .map(response -> response.states().map(CopyStates::states))
        .toList();
  }

  private void receive(Transaction body) {
    node.announces(HUB, body);
    endBatch();
    node.serves(HUB, body);
    node.happens(new Input.Kept(body.id(), false, false));
  }

  @Test
  void copyIsConfirmedOnlyAfterItsFsync() {
    certify(FAR, Roles.DEFAULT);
    receive(ONE);

    node.happens(new Input.CopiesRequested(1, FAR, List.of(ONE.id())));
    assertThat(told()).isEmpty();
    node.happens(new Input.Flushed());

    assertThat(told()).containsExactly(Optional.of(List.of(State.STORED)));
  }

  @Test
  void prunedAndUnknownTransactionsAreMissing() {
    certify(FAR, Roles.DEFAULT);
    receive(ONE);
    node.happens(new Input.Flushed());
    node.pruned.addAll(List.of(ONE.id(), tx("unknown").id()));

    node.happens(new Input.CopiesRequested(1, FAR, List.of(ONE.id(), tx("unknown").id())));
    passes(2);

    assertThat(told()).containsExactly(Optional.of(List.of(State.MISSING, State.MISSING)));
  }

  @Test
  void copyThatOnlyTheStoreRemembersIsConfirmed() {
    certify(FAR, Roles.DEFAULT);

    node.happens(new Input.CopiesRequested(1, FAR, List.of(tx("older than the seen set").id())));
    passes(2);

    assertThat(told()).containsExactly(Optional.of(List.of(State.STORED)));
  }

  /** An old transaction from a neighbour's log is stored without entering the seen set. */
  @Test
  void copyFromABacklogIsNotConfirmedBeforeItsFsync() {
    certify(FAR, Roles.DEFAULT);
    node.happens(new Input.Kept(ONE.id(), false, false));

    node.happens(new Input.CopiesRequested(1, FAR, List.of(ONE.id())));
    passes(2);

    assertThat(told()).containsExactly(Optional.of(List.of(State.ARRIVING)));
  }

  @Test
  void onlyMembersMayAskForCopies() {
    node.happens(new Input.CopiesRequested(1, FAR, List.of()));
    node.happens(new Input.CopiesRequested(2, HUB, List.of()));

    assertThat(told()).containsExactly(Optional.empty(), Optional.of(List.of()));
  }

  @Test
  void memberThatIsSlowToConfirmItsCopyIsNotCalledMissing() {
    hubNames(FAR);
    submitAndWait(false);
    passes(3);
    assertThat(node.status().queue().waiting()).isOne();
    assertThat(node.status().queue().peerMissing()).isFalse();

    hubNames();
    assertThat(node.status().queue().peerMissing()).isTrue();
  }
}
