package dev.sorcha.peer.node.lifetime;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** A subscriber that has lost something must not lose more while it waits for its operator. */
@Tag("system")
@ExtendWith(QuietNodes.class)
final class SuspendedReaderTest {

  @Test
  void messageAfterTheGapOfASuspendedSubscriberOutlivesItsAge() {
    Scenario scenario = Scenario.small(true, 0).withAges(Duration.ofMinutes(1));
    Transcript life =
        Script.runWithTopics(
            scenario,
            Messaging.Bug.NONE,
            script -> {
              World world = script.lifetime.world;
              Node mill = script.start();
              Node shop = script.start();
              world.messaging.publish(mill.running().orElseThrow(), "stock");
              script.submit(mill, 150);
              world.messaging.publish(mill.running().orElseThrow(), "stock");

              // Only the readers of transactions go on, so that they hold nothing back.
              for (int i = 0; i < 60; i++) {
                world.simulation.run(Duration.ofSeconds(4));
                world.applications.forEach(Application::read);
              }

              assertThat(script.envelopes())
                  .extracting(it -> shop.holds(it.id()))
                  .containsExactly(false, true);
            });

    assertThat(life.broken()).as(life::toString).isEmpty();
  }
}
