package dev.sorcha.peer.sim.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Networks in which nodes differ in their abilities. */
@Tag("system")
class MixedTest {

  @ParameterizedTest
  @ValueSource(ints = {10, 50, 90})
  void deliversEverythingAmongLegacyPeers(int percent) {
    ScriptReport report = Runs.run(new Mixed(20, 7, percent, 10));

    assertThat(report.number("coverage")).isEqualTo(1.0);
  }

  @Test
  void deliversEverythingWithMostNodesBehindNat() {
    ScriptReport report = Runs.run(new Hidden(30, 7, 90, 10));

    assertThat(report.number("coverage")).isEqualTo(1.0);
  }

  /**
   * Only one node can be dialled. Each origin is linked only to it, and it is linked to all others.
   */
  @Test
  void hubPassesOnToNodesBehindNat() {
    ScriptReport report = Runs.run(new Hidden(40, 7, 97, 10));

    assertThat(report.number("coverage")).isEqualTo(1.0);
    assertThat(report.number("ms until the last node")).isLessThan(1_000);
  }
}
