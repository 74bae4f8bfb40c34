package dev.sorcha.peer.core;

import static dev.sorcha.peer.core.Samples.events;
import static dev.sorcha.peer.core.Samples.hello;
import static dev.sorcha.peer.core.Samples.info;
import static dev.sorcha.peer.core.Samples.only;
import static dev.sorcha.peer.core.Samples.peer;
import static org.assertj.core.api.Assertions.assertThat;

import dev.sorcha.peer.core.boundary.Comparison;
import dev.sorcha.peer.core.boundary.DeclineReason;
import dev.sorcha.peer.core.boundary.Effect;
import dev.sorcha.peer.core.boundary.Frame;
import dev.sorcha.peer.core.boundary.Input;
import dev.sorcha.peer.core.boundary.NodeEvent;
import dev.sorcha.peer.core.boundary.ReplyTo;
import dev.sorcha.peer.core.boundary.StoredState;
import dev.sorcha.peer.core.boundary.Timer;
import dev.sorcha.peer.core.config.NodeConfig;
import dev.sorcha.peer.core.members.SampleStatements;
import dev.sorcha.peer.core.model.LeafRights;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.model.Transaction;
import dev.sorcha.peer.core.outbox.OutboxConfig;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** How a leaf uses its links to hubs. */
final class LeafNodeTest {

  private static TestNode started(boolean isLeaf, boolean isMetered, String... bootstrap) {
    NodeConfig config = NodeConfig.defaults(info(500));
    TestNode node =
        new TestNode(
            config.withMembership(config.membership().withIsLeaf(isLeaf).withMetered(isMetered)));
    node.starts(StoredState.EMPTY, bootstrap);
    return node;
  }

  @ParameterizedTest
  @CsvSource({"true, false, 2", "true, true, 1", "false, false, 4"})
  void leafKeepsTwoLinksOrOneIfItIsMetered(boolean isLeaf, boolean isMetered, int kept) {
    TestNode node = started(isLeaf, isMetered);
    IntStream.rangeClosed(1, 4).forEach(node::dialledUp);

    node.fired(new Timer.LinksDue());

    assertThat(node.status().reachable()).isEqualTo(kept);
  }

  @Test
  void leafTellsItsRemainingHubThatAnotherOneHasGone() {
    TestNode leaf = started(true, false);
    leaf.happens(
        new Input.StatementsKnown(
            List.of(
                SampleStatements.admission(1, peer(1), peer(1), "first"),
                SampleStatements.admission(2, peer(2), peer(2), "second"),
                SampleStatements.leaf(3, peer(500), LeafRights.parse("prices", "")))));
    for (int number = 1; number <= 2; number++) {
      leaf.sends(leaf.dialledUp(number), hello(info(number)));
    }

    leaf.peerDown(peer(1));

    assertThat(leaf.framesTo(peer(2), leaf.written()))
        .containsOnlyOnce(new Frame.History.Compared(0, new Comparison.OtherHubGone()));
  }

  @Test
  void leafWantsNoMorePeersThanItLinksTo() {
    TestNode leaf = started(true, false);

    leaf.sends(leaf.dialledUp(1), new Frame.Peers(List.of(info(2), info(3)), 2));

    assertThat(leaf.status().reason()).isEqualTo("1 of 3 known peers reachable, 2 wanted");
  }

  @Test
  void leafDialsASecondHubFromTheListOfItsFirst() {
    TestNode leaf = started(true, false);
    PeerId hub = leaf.dialledUp(1);

    leaf.sends(hub, new Frame.Peers(List.of(info(2), info(3)), 2));

    assertThat(only(Effect.Dial.class, leaf.written())).hasSize(1);
  }

  @Test
  void messageThatTheHubNoLongerPermitsBecomesADeadLetterWithThatReason() {
    TestNode leaf = started(true, false);
    PeerId hub = leaf.dialledUp(1);
    Transaction sale = publish(leaf);

    List<Effect> effects = leaf.written();
    for (int attempt = 0; attempt < OutboxConfig.DEFAULT.attempts(); attempt++) {
      leaf.sends(hub, new Frame.Declined(List.of(sale.id()), DeclineReason.TOPIC_NOT_GRANTED));
      leaf.passes(Duration.ofHours(1));
      leaf.fired(new Timer.ReannounceDue());
      effects.addAll(leaf.written());
    }

    assertThat(events(NodeEvent.DeadLettered.class, effects))
        .extracting(it -> it.letter().reason())
        .containsExactly("1 peer refused: the leaf may not publish in this topic");
  }

  @Test
  void refusalOfATopicCountsOnlyOnceTheHubHasTheSameStatements() {
    TestNode leaf = started(true, false);
    PeerId hub = leaf.dialledUp(1);
    Frame refusal =
        new Frame.Declined(List.of(publish(leaf).id()), DeclineReason.TOPIC_NOT_GRANTED);
    long same = 0; // The digest of no statements.

    assertThat(deadLettersInAnHour(leaf, hub, new Frame.Members.Digest(same + 1), refusal))
        .isZero();
    assertThat(deadLettersInAnHour(leaf, hub, new Frame.Members.Digest(same), refusal)).isOne();
  }

  @ParameterizedTest
  @CsvSource({"true, 0", "false, 1"})
  void onlyALeafKeepsWaitingForAPeerThatDoesNotFetch(boolean isLeaf, int deadLetters) {
    TestNode node = started(isLeaf, false);
    PeerId hub = node.dialledUp(1);
    publish(node);

    assertThat(deadLettersInAnHour(node, hub, new Frame.Ping(1))).isEqualTo(deadLetters);
  }

  private static Transaction publish(TestNode node) {
    Transaction sale = Transaction.of(new byte[] {(byte) 0x89, 'S', 'O', 'R', 'C', 'H', 'A', 1, 0});
    node.happens(
        new Input.Submitted(
            sale, "", /* urgent= */ false, /* afterFsync= */ true, new ReplyTo<>(1)));
    node.happens(new Input.Accepted(sale.id(), 1, true));
    return sale;
  }

  private static int deadLettersInAnHour(TestNode node, PeerId hub, Frame... repeated) {
    List<Effect> effects = node.written();
    for (int second = 0; second < 3_600; second += 3) {
      node.passes(Duration.ofSeconds(3));
      List.of(repeated).forEach(frame -> node.sends(hub, frame));
      node.fired(new Timer.ReannounceDue());
      effects.addAll(node.written());
    }
    return events(NodeEvent.DeadLettered.class, effects).size();
  }

  @ParameterizedTest
  @CsvSource({"true, false", "false, true"})
  void discoveryStaysFreshOnlyWhileAHubSendsNews(boolean isLeaf, boolean isMetered) {
    TestNode leaf = started(isLeaf, isMetered);
    PeerId hub = leaf.dialledUp(1);
    leaf.sends(hub, new Frame.Peers(List.of(), 0));
    Instant first = leaf.status().discovery().lastSuccess().orElseThrow();

    leaf.passes(Duration.ofHours(1));
    leaf.fired(new Timer.DiscoveryDue());
    leaf.peerDown(hub);
    leaf.passes(Duration.ofHours(1));
    leaf.fired(new Timer.DiscoveryDue());

    assertThat(leaf.status().discovery().lastSuccess()).contains(first.plus(Duration.ofHours(1)));
  }
}
