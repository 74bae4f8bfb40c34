package dev.sorcha.peer.sim.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import dev.sorcha.peer.core.boundary.NodeStatus;
import dev.sorcha.peer.core.model.NetworkState;
import dev.sorcha.peer.sim.world.Cast;
import dev.sorcha.peer.sim.world.Sabotage;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** In a network without faults, no peer is reported as gone, and every node stays online. */
@Tag("system")
final class FalseAlarmsTest {

  private static final Duration LINKED = Duration.ofMinutes(1);

  /**
   * Latency has jitter. Half of the runs are quiet after a load, which makes all links idle at
   * once.
   */
  @ParameterizedTest(name = "{0} nodes, {1} % of the packets lost, load for {2} s")
  @CsvSource({"12, 0, 120", "12, 5, 300", "40, 20, 120", "100, 1, 120"})
  void lossAndJitterRaiseNoAlarm(int nodes, double loss, int loadSeconds) {
    Cast cast = new Scenario(nodes, 3, 1, 1_024, loss, 0, Duration.ZERO, 0, 0, LINKED).cast();
    Stage stage = new Stage("false-alarms", cast, 1, Sabotage.NONE, Runs.silent());
    Duration end = Duration.ofMinutes(5);
    Set<String> alarms = new LinkedHashSet<>();
    stage.join(stage.network().nodes(), Duration.ZERO, Duration.ofSeconds(5));
    stage.every(
        Duration.ofMillis(500),
        LINKED,
        Duration.ofSeconds(loadSeconds),
        () -> stage.submit(stage.honestUp()));
    stage.every(
        Duration.ofSeconds(3),
        LINKED,
        end,
        () ->
            stage.ask(
                stage.honestUp(),
                answer -> {
                  if (isAlarm(answer.status(), loss)) {
                    alarms.add(answer.node().index() + ": " + answer.status().reason());
                  }
                }));
    stage.runUntil(end, end);
    assertThat(alarms).isEmpty();
  }

  /**
   * With a loss of one packet in five, some answers take more than 5 s, so silent peers are no
   * false alarm.
   */
  private static boolean isAlarm(NodeStatus status, double loss) {
    return status.state() != NetworkState.ONLINE
        || (loss < 20 && status.answering() < status.reachable())
        || !status.network().absent().isEmpty();
  }
}
