package dev.sorcha.peer.node.lifetime;

import static org.assertj.core.api.Assertions.assertThat;

import dev.sorcha.peer.store.ReplayLimit;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** A node crashes before its database has the key of a request, and the log is damaged. */
@Tag("system")
@ExtendWith(QuietNodes.class)
final class RetryAfterDamageTest {
  @Test
  void retryWaitsForTheRepairOfItsEnvelope() {
    check(script -> {
      Node mill = publishAndCrash(script);
      script.damage(mill, script.envelopes().getLast());
      restartAndRetry(script, mill);

      assertThat(script.envelopes()).hasSize(2);
    });
  }

  @Test
  void retryIsRecognisedWhileTheOnlyIntactCopyIsOffline() {
    check(script -> {
      Node mill = publishAndCrash(script);
      script.damage(mill, script.envelopes().getLast());
      script.connectOnly();
      restartAndRetry(script, mill);
      script.pass(Scenario.READER_WAIT);

      assertThat(script.envelopes()).hasSize(2);
      script.publish(mill, 1);
      assertThat(script.envelopes()).hasSize(3);
      script.connectAll();
    });
  }

  @Test
  void retryWaitsForTheRepairOfADeletedSegment() {
    check(script -> {
      Node mill = publishAndCrash(script);
      Folders.delete(mill.disk.segments().getLast());
      script.envelopes().forEach(it -> script.lifetime.world.ledger.destroyed(mill, it));
      restartAndRetry(script, mill);

      assertThat(script.envelopes()).hasSize(2);
    });
  }

  @Test
  void nodeThatNobodyCanRepairPublishesWhenReadersStopWaiting() {
    check(script -> {
      World world = script.lifetime.world;
      Node mill = publishAndCrash(script);
      script.damage(mill, script.envelopes().getLast());
      script.connectOnly();
      script.restart(mill);
      script.publish(mill, 1);
      script.pass(Scenario.READER_WAIT);

      assertThat(world.messaging.all).hasSize(3);
      assertThat(script.envelopes()).hasSize(3).allMatch(mill.history::hasStanding);
      script.connectAll();
    });
  }

  private static Node publishAndCrash(Script script) {
    World world = script.lifetime.world;
    Node mill = script.start();
    Node shop = script.start();
    script.publish(mill, 1);
    script.pass(ReplayLimit.TIME);
    NodeRun run = mill.running().orElseThrow();
    world.messaging.publish(run, "stock");
    world.simulation.runUntil(() -> shop.history.lastSequence() == 2, Script.EXCHANGE);
    assertThat(run.store.publications().savedProgress().through()).isEqualTo(1);
    run.kill(false);
    run.bury();
    return mill;
  }

  private static void restartAndRetry(Script script, Node node) {
    node.disk.flushAll();
    script.lifetime.world.start(node);
    script.repeatRequest(node);
    script.pass(Script.EXCHANGE);
  }

  private static void check(Consumer<Script> steps) {
    Transcript transcript =
        Script.runWithTopics(Scenario.small(true, 0), Messaging.Bug.NONE, steps);
    assertThat(transcript.broken()).as(transcript::toString).isEmpty();
  }
}
