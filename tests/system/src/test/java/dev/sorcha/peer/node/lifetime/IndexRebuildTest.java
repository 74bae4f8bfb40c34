package dev.sorcha.peer.node.lifetime;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** What a subscriber gets after its node has lost the topic index. */
@Tag("system")
@ExtendWith({QuietNodes.class, WaitingTests.class})
final class IndexRebuildTest {
  @Test
  void subscriberDoesNotGetItsAcknowledgedHistoryAgain() {
    Transcript transcript =
        Script.runWithTopics(
            Scenario.small(true, 0),
            Messaging.Bug.NONE,
            script -> {
              Node mill = script.start();
              Node shop = script.start();
              script.publish(mill, 20);
              script.restartWithoutIndex(shop);
              script.pass(Script.EXCHANGE);

              Messaging messaging = script.lifetime.world.messaging;
              assertThat(
                      messaging
                          .readersOf(shop)
                          .getFirst()
                          .record
                          .irregular
                          .get(messaging.all.getFirst()))
                  .as("the cause of a repeat of the first message")
                  .isNull();
            });
    assertThat(transcript.broken()).as(transcript::toString).isEmpty();
  }
}
