package dev.sorcha.peer.node.lifetime;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** What a till with a message every five seconds writes, and what a power cut then takes. */
@Tag("system")
@ExtendWith(QuietNodes.class)
final class QuietLeafTest {
  private static final Duration PAUSE = Duration.ofSeconds(5);
  private static final int STEPS_PER_MINUTE = 12;

  @Test
  void saleWritesOnlyTheLogAndItsKeyUntilTheMinuteIsOver() {
    live(till -> {
      Map<String, Integer> writes = till.countWrites(2 * STEPS_PER_MINUTE, till::sell);

      assertThat(writes.remove("retries.0")).isEqualTo(2 * STEPS_PER_MINUTE);
      assertThat(writes).containsKeys("topics.db-wal", "tx_queue.db-wal");
      assertThat(writes).allSatisfy((file, count) -> assertThat(count).as(file).isLessThan(4));
    });
  }

  @Test
  void priceWritesOnlyTheLogAndItsAcknowledgement() {
    live(till -> {
      Map<String, Integer> writes = till.countWrites(2 * STEPS_PER_MINUTE, till::receivePrice);

      assertThat(writes.remove("tx_queue.db-wal")).isEqualTo(2 * STEPS_PER_MINUTE);
      assertThat(writes).containsKeys("topics.db-wal", "history.json", "cursors.mark");
      assertThat(writes).allSatisfy((file, count) -> assertThat(count).as(file).isLessThan(4));
    });
  }

  @Test
  void idleLeafAndSalesThatALowDiskRefusesWriteNothing() {
    live(till -> {
      // The keys expire first. The next save of the ages follows 15 minutes after that.
      till.pass(Duration.ofMinutes(12));
      assertThat(till.countWrites(1, () -> till.pass(Duration.ofMinutes(7)))).isEmpty();

      till.shop.disk.isLow = true;
      till.pass(Duration.ofMinutes(2));
      assertThat(till.countWrites(STEPS_PER_MINUTE + 1, till::sell)).isEmpty();
      till.shop.disk.isLow = false;
    });
  }

  @Test
  void powerCutsThroughoutTheMinuteLoseNothingAndRepeatNothingAcknowledged() {
    live(till -> {
      for (int steps = 1; steps <= STEPS_PER_MINUTE; steps += 4) {
        for (int i = 0; i < steps; i++) {
          till.sell();
          till.receivePrice();
          till.pass(PAUSE);
        }
        till.sell();
        till.pass(PAUSE);
        int envelopes = till.script.envelopes().size();
        till.cutPower();
        till.script.repeatRequest(till.shop);
        till.script.pass(Script.EXCHANGE);

        assertThat(till.script.envelopes()).hasSize(envelopes);
        assertThat(till.subscriber().record.irregular).isEmpty();
        assertThat(till.run().store.gaps().all()).isEmpty();
        till.script.expectEmptyOutbox(till.shop);
      }
    });
  }

  @Test
  void saleWithoutARowIsInTheOutboxAfterAPowerCut() {
    live(till -> {
      till.script.cutOff(till.shop);
      till.sell();
      till.pass(Duration.ofMillis(200));
      till.cutPower();

      assertThat(till.run().outbox(10)).hasSize(1);
      till.script.reconnect(till.shop);
    });
  }

  private static void live(Consumer<Till> steps) {
    Transcript transcript =
        Script.runWithTopics(
            Scenario.withDefaultSettings(),
            Messaging.Bug.NONE,
            script -> {
              Node hub = script.start();
              var till = new Till(script, hub, script.startLeaf(hub));
              till.sell();
              till.receivePrice();
              till.pass(Duration.ofMinutes(2));
              steps.accept(till);
            });
    assertThat(transcript.broken()).as(transcript::toString).isEmpty();
  }

  private record Till(Script script, Node hub, Node shop) {
    World world() {
      return script.lifetime.world;
    }

    NodeRun run() {
      return shop.running().orElseThrow();
    }

    TopicApplication subscriber() {
      return world().messaging.readersOf(shop).getFirst();
    }

    /** No application reads meanwhile. */
    void pass(Duration time) {
      world().simulation.run(time);
    }

    void sell() {
      world().messaging.publish(run(), "stock");
    }

    void receivePrice() {
      world().messaging.publish(hub.running().orElseThrow(), "stock");
      pass(Duration.ofSeconds(1));
      subscriber().read();
    }

    void cutPower() {
      NodeRun run = run();
      run.kill(true);
      run.bury();
      world().start(shop);
      pass(PAUSE);
    }

    /** Counts the steps in which each file outside the log has changed. */
    Map<String, Integer> countWrites(int steps, Runnable step) {
      Map<String, Integer> counts = new TreeMap<>();
      for (int i = 0; i < steps; i++) {
        Map<String, String> before = contents();
        step.run();
        pass(PAUSE);
        contents()
            .forEach((file, content) -> {
              if (!content.equals(before.get(file))) {
                counts.merge(file, 1, Integer::sum);
              }
            });
      }
      return counts;
    }

    private Map<String, String> contents() {
      Map<String, String> contents = new HashMap<>();
      for (String suffix : List.of("-wal", ".json", ".mark", ".0", ".1")) {
        for (Path file : Folders.list(shop.disk.folder, suffix)) {
          contents.put(file.getFileName().toString(), Folders.read(file));
        }
      }
      return contents;
    }
  }
}
