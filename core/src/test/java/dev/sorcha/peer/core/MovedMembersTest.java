package dev.sorcha.peer.core;

import static dev.sorcha.peer.core.Samples.address;
import static dev.sorcha.peer.core.Samples.hello;
import static dev.sorcha.peer.core.Samples.info;
import static dev.sorcha.peer.core.Samples.only;
import static dev.sorcha.peer.core.Samples.peer;
import static org.assertj.core.api.Assertions.assertThat;

import dev.sorcha.peer.core.boundary.Direction;
import dev.sorcha.peer.core.boundary.Effect;
import dev.sorcha.peer.core.boundary.Failure;
import dev.sorcha.peer.core.boundary.Input;
import dev.sorcha.peer.core.boundary.Statement;
import dev.sorcha.peer.core.boundary.StoredState;
import dev.sorcha.peer.core.boundary.Timer;
import dev.sorcha.peer.core.config.NodeConfig;
import dev.sorcha.peer.core.members.SampleStatements;
import dev.sorcha.peer.core.model.PeerAddress;
import dev.sorcha.peer.core.model.PeerId;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** A full member dials a peer that it has lost, and another key answers at that address. */
final class MovedMembersTest {
  private static final PeerAddress KNOWN = address(1);
  private static final PeerId MOVED = peer(2);
  private static final PeerId UNLISTED = peer(9);

  @Test
  void memberLinksToAnotherMemberAtAKnownAddress() {
    TestNode node = dialling(false);

    assertThat(dialsAfterAnswer(node, MOVED)).containsExactly(dialOfAnyMember());

    node.linkUp(2, Direction.OUTBOUND, Optional.of(KNOWN));
    node.sends(MOVED, hello(info(MOVED, KNOWN.host(), KNOWN.port())));
    assertThat(node.status().reachable()).isEqualTo(1);
  }

  @Test
  void memberThatHasOtherLinksDoesSoToo() {
    TestNode node = dialling(false);
    node.peerUp(3);

    assertThat(dialsAfterAnswer(node, MOVED)).containsExactly(dialOfAnyMember());
  }

  @Test
  void secondDialIsNotRepeatedWhateverKeyAnswers() {
    TestNode node = dialling(false);
    assertThat(dialsAfterAnswer(node, MOVED)).hasSize(1);

    assertThat(dialsAfterAnswer(node, peer(3))).isEmpty();
  }

  @Test
  void unlistedKeyIsTriedOnlyAfterSomeTimeWithoutAnyPeer() {
    TestNode node = dialling(false);
    assertThat(dialsAfterAnswer(node, UNLISTED)).isEmpty();

    redial(node);
    assertThat(dialsAfterAnswer(node, UNLISTED)).containsExactly(dialOfAnyMember());

    node.happens(new Input.DialFailed(KNOWN, Optional.empty(), new Failure(Failure.Kind.TLS, "")));
    redial(node);
    node.peerUp(3);
    assertThat(dialsAfterAnswer(node, UNLISTED)).isEmpty();
  }

  @Test
  void openNetworkAcceptsNoOtherKey() {
    TestNode node = dialling(true);
    assertThat(dialsAfterAnswer(node, MOVED)).isEmpty();

    redial(node);
    assertThat(dialsAfterAnswer(node, MOVED)).isEmpty();
  }

  @Test
  void bootstrapAddressKeepsTheKeyThatTheOperatorGave() {
    assertThat(dialsAfterAnswer(dialling(false, peer(1).hex() + "@" + KNOWN), MOVED)).isEmpty();
  }

  @Test
  void linkedMemberIsNotDialledAgain() {
    TestNode node = dialling(false);
    node.peerUp(2);

    assertThat(dialsAfterAnswer(node, MOVED)).isEmpty();
  }

  @Test
  void removedMemberIsNotDialled() {
    TestNode node = dialling(false);
    node.happens(new Input.StatementsKnown(List.of(SampleStatements.removal(MOVED))));

    assertThat(dialsAfterAnswer(node, MOVED)).isEmpty();
  }

  @Test
  void nodeThatHasTakenTheAddressDoesNotDialItselfAgain() {
    assertThat(dialsAfterAnswer(dialling(false), TestNode.SELF)).isEmpty();
  }

  /** A node that has lost its link to peer 1, and is dialling it. */
  private static TestNode dialling(boolean isOpen, String... bootstrap) {
    TestNode node = new TestNode(NodeConfig.defaults(info(500)).withPinsKeys(isOpen));
    node.starts(StoredState.EMPTY, bootstrap);
    node.happens(
        new Input.StatementsKnown(
            List.of(admission(1), admission(2), admission(3), admission(500))));
    node.peerDown(node.dialledUp(1));
    node.passes(Duration.ofSeconds(5));
    node.fired(new Timer.DialDue());
    assertThat(dials(node)).containsExactly(new Effect.Dial(KNOWN, Optional.of(peer(1))));
    return node;
  }

  private static Statement admission(int number) {
    return SampleStatements.admission(number, peer(number), peer(number), "site-" + number);
  }

  private static void redial(TestNode node) {
    node.fired(new Timer.LinksDue());
    node.passes(Duration.ofMinutes(1));
    node.fired(new Timer.LinksDue());
    assertThat(dials(node)).containsExactly(new Effect.Dial(KNOWN, Optional.of(peer(1))));
  }

  private static List<Effect.Dial> dialsAfterAnswer(TestNode node, PeerId key) {
    node.happens(
        new Input.DialFailed(
            KNOWN, Optional.of(key), new Failure(Failure.Kind.IDENTITY, "another key")));
    return dials(node);
  }

  private static List<Effect.Dial> dials(TestNode node) {
    return only(Effect.Dial.class, node.written()).stream()
        .filter(dial -> dial.address().equals(KNOWN))
        .toList();
  }

  private static Effect.Dial dialOfAnyMember() {
    return new Effect.Dial(KNOWN, Optional.empty());
  }
}
