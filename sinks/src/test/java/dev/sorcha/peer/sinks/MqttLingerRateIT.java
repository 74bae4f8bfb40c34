package dev.sorcha.peer.sinks;

import static dev.sorcha.peer.sinks.BridgeRig.until;
import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Measures a route with {@code linger: 1s} beside one without, at a broker with a window of ten.
 * They take turns, so that warming up and other load affect both alike.
 */
@Timeout(900)
@Tag("long")
final class MqttLingerRateIT {

  private static final int ROUNDS = 6;

  /** Longer than the pause between a route's tests of the window, so that their cost counts. */
  private static final Duration TURN = Duration.ofSeconds(5);

  private static final int BACKLOG = 1_000;

  @TempDir Path root;

  @Test
  void lingeringRouteCarriesAtLeastFourFifthsOfTheRate() throws Exception {
    try (BridgeRig rig = new BridgeRig(root, new BrokerLimits().window(10))) {
      rig.bridge(
              "mqtt",
              """
                from-broker:
                  - {filters: direct, topic: direct}
                  - {filters: gathered, topic: gathered, linger: 1s}
              """)
          .awaitText("subscribed to", 2);
      var _ = rate(rig, "direct");
      List<Double> direct = new ArrayList<>();
      List<Double> gathered = new ArrayList<>();
      for (int round = 0; round < ROUNDS; round++) {
        if (round % 2 == 0) {
          direct.add(rate(rig, "direct"));
        }
        gathered.add(rate(rig, "gathered"));
        if (round % 2 == 1) {
          direct.add(rate(rig, "direct"));
        }
      }

      double ratio = mean(gathered) / mean(direct);
      System.out.printf(
          "without lingering %.0f messages/s, with it %.0f messages/s, ratio %.2f%n",
          mean(direct), mean(gathered), ratio);
      assertThat(ratio).isGreaterThanOrEqualTo(0.8);
    }
  }

  /** Keeps a backlog at the broker for one turn, and returns the messages stored in a second. */
  private static double rate(BridgeRig rig, String topic) throws InterruptedException {
    long began = System.nanoTime();
    int sent = 0;
    while (System.nanoTime() - began < TURN.toNanos()) {
      for (int missing = BACKLOG - rig.broker.queued(); missing > 0; missing--) {
        rig.broker.publish(topic, "reading " + sent++);
      }
      Thread.sleep(20);
    }
    int stored = sent - rig.broker.queued() - rig.broker.inFlight();
    double seconds = (System.nanoTime() - began) / 1e9;
    until(() -> rig.broker.queued() + rig.broker.inFlight() == 0);
    return stored / seconds;
  }

  private static double mean(List<Double> rates) {
    return rates.stream().mapToDouble(it -> it).average().orElseThrow();
  }
}
