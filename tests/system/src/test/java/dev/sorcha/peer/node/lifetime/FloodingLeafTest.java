package dev.sorcha.peer.node.lifetime;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** Lives in which a shop publishes more than its two hubs can keep. */
@Tag("system")
@ExtendWith(QuietNodes.class)
final class FloodingLeafTest {
  private static final Duration MINUTE = Duration.ofMinutes(1);

  /** The flood enters at the other hub, whose own subscriber keeps up. */
  @Test
  void unreadSaleOfAnotherShopOutlastsTheFloodWhichGoesOnOnceItIsRead() {
    live((script, office, flooder, sale) -> {
      List<Tracked> flood = flood(script, flooder, office, false);
      assertThat(office.holds(sale.id())).as("whether the sale is stored").isTrue();
      assertThat(flood).anyMatch(it -> !office.history.hasStanding(it));

      readerOf(script, office).readToTheEnd();
      for (int i = 0; i < 120; i++) {
        script.pass(Duration.ofMillis(500));
      }

      assertThat(readerOf(script, office).deliveries).isNotEmpty();
      script.expectEmptyOutbox(flooder);
    });
  }

  @Test
  void subscriberThatStaysAwaySlowsTheShopForOneDay() {
    live((script, office, flooder, _) -> {
      flood(script, flooder, office, false);
      Simulation simulation = script.lifetime.world.simulation;
      assertThat(flooder.running().orElseThrow().outbox(1)).isNotEmpty();

      simulation.skip(Duration.ofDays(1));
      simulation.run(MINUTE.multipliedBy(2));

      script.expectEmptyOutbox(flooder);
    });
  }

  @Test
  void busyShopIsNotSlowedWhileSubscribersKeepUpAlthoughAnotherShopIsAway() {
    live((script, office, flooder, _) -> {
      List<Tracked> flood = flood(script, flooder, office, true);

      assertThat(flood).allMatch(office.history::hasStanding);
    });
  }

  private interface Steps {
    void play(Script script, Node office, Node flooder, Tracked sale);
  }

  /** The steps begin with a sale that nobody has read, from a shop that is then off. */
  private static void live(Steps steps) {
    Transcript life =
        Script.runWithTopics(
            Scenario.small(true, 0),
            Messaging.Bug.NONE,
            script -> {
              Node office = script.start();
              Node flooder = script.startLeaf(script.start());
              Node shop = script.startLeaf(office);
              World world = script.lifetime.world;
              world.messaging.publish(shop.running().orElseThrow(), "orders");
              world.simulation.run(Script.EXCHANGE);
              script.stop(shop);
              steps.play(script, office, flooder, script.envelopes().getLast());
              script.restart(shop);
            });
    assertThat(life.broken()).as(life::toString).isEmpty();
  }

  /** Publishes until the hubs would have pruned all that came before, or the outbox is full. */
  private static List<Tracked> flood(
      Script script, Node flooder, Node office, boolean officeReads) {
    World world = script.lifetime.world;
    int before = script.envelopes().size();
    for (int i = 0; i < world.scenario.ids() + 20; i++) {
      world.messaging.publish(flooder.running().orElseThrow(), "orders");
      world.simulation.run(Duration.ofMillis(250));
      if (i % 10 == 0) {
        world.running().stream()
            .filter(run -> officeReads || run.node != office)
            .forEach(run -> readerOf(script, run.node).readToTheEnd());
      }
    }
    world.simulation.run(Duration.ofSeconds(5));
    return script.envelopes().stream().skip(before).toList();
  }

  private static TopicApplication readerOf(Script script, Node node) {
    return script.lifetime.world.messaging.readersOf(node).getFirst();
  }
}
