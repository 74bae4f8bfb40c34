package dev.sorcha.peer.core;

import static dev.sorcha.peer.core.Samples.events;
import static dev.sorcha.peer.core.Samples.has;
import static dev.sorcha.peer.core.Samples.info;
import static dev.sorcha.peer.core.Samples.only;
import static dev.sorcha.peer.core.Samples.peer;
import static dev.sorcha.peer.core.Samples.tx;
import static org.assertj.core.api.Assertions.assertThat;

import dev.sorcha.peer.core.boundary.Announcement;
import dev.sorcha.peer.core.boundary.DeclineReason;
import dev.sorcha.peer.core.boundary.Effect;
import dev.sorcha.peer.core.boundary.Frame;
import dev.sorcha.peer.core.boundary.Input;
import dev.sorcha.peer.core.boundary.LookupFor;
import dev.sorcha.peer.core.boundary.NodeEvent;
import dev.sorcha.peer.core.boundary.Pushed;
import dev.sorcha.peer.core.boundary.Removal;
import dev.sorcha.peer.core.boundary.ReplyTo;
import dev.sorcha.peer.core.boundary.Report;
import dev.sorcha.peer.core.boundary.Request;
import dev.sorcha.peer.core.boundary.Statement;
import dev.sorcha.peer.core.boundary.StoredState;
import dev.sorcha.peer.core.boundary.Symbol;
import dev.sorcha.peer.core.boundary.Timer;
import dev.sorcha.peer.core.config.NodeConfig;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.model.Roles;
import dev.sorcha.peer.core.model.Transaction;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Roles of certificates. Each way to offer a transaction is tried by a read-only and by a full
 * member, whose offer is taken.
 */
final class RolesTest {

  private static final Roles READ_ONLY = new Roles(false, false);
  private static final Duration YEAR = Duration.ofDays(365);

  private final Transaction t = tx("t");

  /** A way to offer a transaction to a node. */
  enum Offer {
    ANNOUNCE,
    PUSH,
    BODY,
    FOUND,
    PAGE,
    NOTIFY
  }

  private static TestNode nodeWith(Roles roles, StoredState stored) {
    TestNode node = new TestNode(NodeConfig.defaults(info(500)).withRoles(roles));
    node.starts(stored);
    return node;
  }

  private void offers(TestNode node, PeerId from, Offer offer) {
    List<Pushed> pushed = List.of(new Pushed(t.id(), t, 1, 0));
    switch (offer) {
      case ANNOUNCE -> node.announces(from, t);
      case PUSH -> node.sends(from, new Frame.Push(pushed, false));
      case BODY -> node.serves(from, t);
      case FOUND -> {
        node.listsLog(from, List.of());
        node.written();
        node.sends(from, new Frame.Recon.Open(9, 0, 1, 2, 1, new Symbol(3, 4)));
        node.sends(from, new Frame.Recon.Found(9, List.of(has(t)), List.of(), true, true));
      }
      case PAGE -> {
        node.listsLog(from, List.of(has(t)));
        node.happens(new Input.MissingFound(from, new LookupFor.Page(1), List.of(t.id())));
      }
      case NOTIFY -> node.calls(1, new Request.Notify(has(t)));
    }
  }

  /** Whether the node fetches or saves the transaction. */
  private boolean takes(Roles certificate, Offer offer) {
    TestNode node = TestNode.alone();
    node.happens(new Input.Vouched(peer(1), certificate, YEAR));
    PeerId from = node.peerUp(1);
    offers(node, from, offer);
    List<Effect> written = node.written();
    return node.status().pulling() > 0
        || !events(NodeEvent.Learned.class, written).isEmpty()
        || node.framesTo(from, written).stream()
            .anyMatch(it -> it instanceof Frame.Get || it instanceof Frame.History.Get);
  }

  @ParameterizedTest
  @EnumSource
  void offerCountsOnlyFromFullMember(Offer offer) {
    assertThat(takes(Roles.DEFAULT, offer)).as("full").isTrue();
    assertThat(takes(READ_ONLY, offer)).as("read-only").isFalse();
  }

  @Test
  void readOnlyMemberLearnsWhyItsSubmissionIsRefused() {
    TestNode node = TestNode.alone();
    node.happens(new Input.Vouched(peer(1), READ_ONLY, YEAR));
    PeerId from = node.peerUp(1);
    node.sends(from, new Frame.Push(List.of(new Pushed(t.id(), t, 1, 0)), true));
    List<Effect> written = node.written();
    assertThat(node.framesTo(from, written))
        .contains(new Frame.Declined(List.of(t.id()), DeclineReason.READ_ONLY));
    assertThat(events(NodeEvent.AnnouncementIgnored.class, written)).hasSize(1);
  }

  /** Frames with a transaction that a node sends after it received one from another peer. */
  private List<Frame> passedOn(Roles own) {
    TestNode node = nodeWith(own, StoredState.EMPTY);
    PeerId a = node.peerUp(1);
    PeerId b = node.peerUp(2);
    node.sends(b, new Frame.Credit(true, 1 << 20));
    node.sends(a, new Frame.Push(List.of(new Pushed(t.id(), t, 1, 0)), true));
    List<Effect> written = node.written();
    assertThat(events(NodeEvent.Learned.class, written)).as("it receives everything").hasSize(1);
    node.happens(new Input.Kept(t.id()));
    node.fired(new Timer.HelloExpired(node.dialledBy(4)));
    written.addAll(node.written());
    List<Announcement> inRound = node.offersInRound(node.peerUp(3), List.of(t.id()));
    return Stream.concat(
            only(Effect.Send.class, written).stream().map(Effect.Send::frame),
            Stream.of(new Frame.Recon.Found(9, inRound, List.of(), true, true)))
        .filter(RolesTest::offersSomething)
        .toList();
  }

  private static boolean offersSomething(Frame frame) {
    return frame instanceof Frame.Announce
        || frame instanceof Frame.Push
        || (frame instanceof Frame.Recon.Found found && !found.entries().isEmpty());
  }

  @Test
  void readOnlyNodePassesNothingOn() {
    assertThat(passedOn(Roles.DEFAULT)).hasSizeGreaterThanOrEqualTo(2);
    assertThat(passedOn(READ_ONLY)).isEmpty();
  }

  @Test
  void submissionsWaitWhileNodeIsReadOnly() {
    StoredState.OutboxRow row = new StoredState.OutboxRow(t.id(), t.size(), 1, Samples.START);
    StoredState stored =
        new StoredState(
            List.of(row), List.of(), List.of(has(t)), List.of(), List.of(), Optional.of(1L));
    TestNode node = nodeWith(READ_ONLY, stored);
    PeerId a = node.peerUp(1);
    node.passes(Duration.ofHours(1));
    node.fired(new Timer.ReannounceDue());
    assertThat(node.framesTo(a, node.written())).noneMatch(Frame.Announce.class::isInstance);
    assertThat(node.status().queue().waiting()).isEqualTo(1);
  }

  @Test
  void removedMemberRefusesSubmissions() {
    TestNode removed = TestNode.alone();
    removed.happens(
        new Input.StatementsKnown(
            List.of(
                Statement.of(new Removal(TestNode.SELF, "lab", "left", Samples.START, "signed")))));
    removed.written();

    removed.happens(new Input.Submitted(Samples.tx("late"), new ReplyTo<>(1)));

    assertThat(removed.written())
        .containsExactly(
            new Effect.Tell(
                new ReplyTo<>(1),
                new Report.Refused(
                    Samples.tx("late").id(),
                    Report.Refusal.READ_ONLY,
                    "this node was removed from its network: submit to a member")));
  }

  @Test
  void replacedKeyRefusesSubmissionsTemporarilyUntilItsRestartIsOverdue() {
    TestNode replaced = TestNode.alone();
    String reason = Removal.replacedBy(new PeerId("b".repeat(64)));
    replaced.happens(
        new Input.StatementsKnown(
            List.of(
                Statement.of(new Removal(TestNode.SELF, "lab", reason, Samples.START, "signed")))));

    assertThat(refusalAt(replaced)).isEqualTo(Report.Refusal.SHUTTING_DOWN);
    replaced.passes(Duration.ofMinutes(1));
    assertThat(refusalAt(replaced)).isEqualTo(Report.Refusal.READ_ONLY);
  }

  private static Report.Refusal refusalAt(TestNode node) {
    node.written();
    node.happens(new Input.Submitted(Samples.tx("late"), new ReplyTo<>(1)));
    return ((Report.Refused) ((Effect.Tell) node.written().getFirst()).report()).code();
  }
}
