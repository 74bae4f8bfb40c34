package dev.sorcha.peer.node.lifetime;

import static org.assertj.core.api.Assertions.assertThat;

import dev.sorcha.peer.core.boundary.Frame;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** How a network works around a node that is linked but makes no progress. */
@Tag("system")
@ExtendWith(QuietNodes.class)
final class NodeConditionsTest {
  private static final Scenario CHAIN = Scenario.small(true, 0);

  @Test
  void lowNodesAskForNoBodiesAndRecoverWithoutTraffic() {
    check(
        CHAIN,
        script -> {
          Node hub = script.start();
          script.start();
          List<Node> low = List.of(script.start(), script.startLeaf(null));
          low.forEach(it -> it.disk.isLow = true);
          script.pass(Script.EXCHANGE);
          List<Frame> sent = framesOf(script, low);
          script.publish(hub, 2);
          script.restart(low.getFirst());
          script.pass(Duration.ofMinutes(1));

          assertThat(sent)
              .isNotEmpty()
              .noneMatch(it -> it instanceof Frame.Get || it instanceof Frame.History.Get);

          low.forEach(it -> it.disk.isLow = false);
          script.pass(Duration.ofSeconds(10));
          low.forEach(it -> assertThat(messagesAt(script, it)).containsExactly("0", "1"));
        });
  }

  @Test
  void submissionWaitsQuietlyForAnOnlyPeerThatCannotStore() {
    Script.check(script -> {
      Node origin = script.start();
      Node low = script.start();
      low.disk.isLow = true;
      script.pass(Script.EXCHANGE);
      script.submit(origin, 2);
      List<Frame> sent = framesOf(script, List.of(origin));
      script.pass(Script.EVICTION);

      assertThat(origin.running().orElseThrow().outbox(2))
          .hasSize(2)
          .allMatch(it -> it.attempts() == 0);
      assertThat(sent).noneMatch(Frame.Announce.class::isInstance);

      low.disk.isLow = false;
      script.pass(Duration.ofSeconds(10));
      script.expectEmptyOutbox(origin);
    });
  }

  @Test
  void memberWhoseDiskFailsKeepsNothingInOtherOutboxes() {
    Script.check(script -> {
      Node origin = script.start();
      Node failing = script.start();
      script.start();
      failing.disk.isFailing = true;
      script.submit(origin, 3, Duration.ofSeconds(5));

      script.expectEmptyOutbox(origin);
      failing.disk.isFailing = false;
    });
  }

  @Test
  void hubComparesWithItsLeafWhenItCanStoreAgain() {
    check(
        CHAIN,
        script -> {
          Node low = script.start();
          Node lost = script.start();
          Node shop = script.startLeaf(null);
          low.disk.isLow = true;
          script.pass(Script.EXCHANGE);
          script.publish(shop, 2);
          script.pass(Script.EXCHANGE);
          script.expectEmptyOutbox(shop);
          script.stop(lost);
          low.disk.isLow = false;
          script.pass(Duration.ofMinutes(1));

          assertThat(messagesAt(script, low)).containsExactly("0", "1");
          script.restart(lost);
        });
  }

  /** Collects what these nodes send from now on. */
  private static List<Frame> framesOf(Script script, List<Node> senders) {
    List<Frame> sent = new ArrayList<>();
    script.lifetime.world.network.onSent =
        (from, frame) -> {
          if (senders.contains(from)) {
            sent.add(frame);
          }
        };
    return sent;
  }

  private static Collection<String> messagesAt(Script script, Node node) {
    return script.lifetime.world.messaging.readersOf(node).getFirst().deliveries.values();
  }

  private static void check(Scenario scenario, Consumer<Script> steps) {
    Transcript transcript = Script.runWithTopics(scenario, Messaging.Bug.NONE, steps);
    assertThat(transcript.broken()).as(transcript::toString).isEmpty();
  }
}
