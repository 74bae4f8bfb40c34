package dev.sorcha.peer.sim.scenario;

import static org.assertj.core.api.Assertions.assertThatNoException;

import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * One seed of each scenario whose own tests need many seeds or nodes, in a small network. A
 * scenario checks its promises itself, and throws if one is broken. {@link Eclipse} is left out,
 * because it needs a hundred nodes.
 */
class OneSeedTest {

  private static final int NODES = 20;
  private static final Duration MINUTE = Duration.ofMinutes(1);

  static List<Script> scenarios() {
    return List.of(
        new DiscoveryScript(NODES, 1, Duration.ofSeconds(10)),
        new Sybils(NODES, 1, 50, Duration.ZERO, 5, MINUTE),
        new Withheld(NODES, 1, 50, 1, MINUTE),
        new Lost(8, 1, 20, 5),
        new Behind(3, 1, 200),
        new Archives(4, 1, 200),
        new Overload(4, 1, 20, 80, Duration.ofSeconds(5)));
  }

  static List<Script> slowScenarios() {
    return List.of(
        new Churn(NODES, 1, 30, 1, MINUTE),
        new Lies(NODES, 1, 10, MINUTE),
        new Halves(NODES, 1, MINUTE),
        new Killed(NODES, 1, 6, 3, MINUTE),
        new Restart(NODES, 1, 8),
        new MembersScript(NODES, 1, 3, Duration.ofSeconds(31), Duration.ofSeconds(93)));
  }

  @ParameterizedTest
  @MethodSource("scenarios")
  void keepsItsPromises(Script scenario) {
    assertThatNoException().isThrownBy(() -> Runs.run(scenario));
  }

  @ParameterizedTest
  @MethodSource("slowScenarios")
  @Tag("system")
  void slowScenarioKeepsItsPromises(Script scenario) {
    keepsItsPromises(scenario);
  }
}
