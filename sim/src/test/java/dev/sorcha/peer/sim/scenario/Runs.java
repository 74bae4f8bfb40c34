package dev.sorcha.peer.sim.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import dev.sorcha.peer.seeds.Seeds;
import dev.sorcha.peer.sim.world.Digest;
import dev.sorcha.peer.sim.world.ProgressBar;
import dev.sorcha.peer.sim.world.Sabotage;
import java.io.PrintWriter;
import java.io.Writer;
import java.time.Duration;
import java.util.function.IntConsumer;
import java.util.stream.IntStream;

/** Runs simulations for tests. */
public final class Runs {

  private Runs() {}

  /** Returns a progress bar that shows nothing. */
  public static ProgressBar silent() {
    return new ProgressBar(new PrintWriter(Writer.nullWriter()), false);
  }

  /** Honest nodes, 20 transactions of 1 KiB, and no faults. */
  static Scenario calm(int nodes, long seed) {
    return new Scenario(nodes, seed, 20, 1_024, 0, 0, Duration.ZERO, 0, 0, Scenario.SETTLING);
  }

  /** Runs a scenario without planted bugs. A failure names the seed and the command. */
  static SimulationReport run(Scenario scenario) {
    return run(scenario, Sabotage.NONE);
  }

  static SimulationReport run(Scenario scenario, Sabotage sabotage) {
    return new Simulation(scenario, sabotage, silent()).run();
  }

  /** Runs a scenario without planted bugs. A failure names the seed and the command. */
  static ScriptReport run(Script script) {
    return script.run(Sabotage.NONE, silent());
  }

  /** Runs several seeds in parallel, because runs share nothing. */
  static void forSeeds(int first, int end, IntConsumer run) {
    IntStream.range(first, end).parallel().forEach(run);
  }

  /** Runs the seeds of a random test, which are the given ones unless {@link Seeds} has others. */
  static void forRandomSeeds(int first, int end, IntConsumer run) {
    IntStream.of(Seeds.range(first, end)).parallel().forEach(run);
  }

  /** Runs a scenario and requires every transaction on every honest node. */
  static SimulationReport complete(Scenario scenario) {
    SimulationReport report = run(scenario);
    assertThat(report.coverage()).as(scenario.command()).isEqualTo(1.0);
    return report;
  }

  /** A number of nodes from 20 to 60 that depends on the seed. */
  static int someNodes(long seed) {
    return 20 + (int) Math.floorMod(Digest.mix(seed), 41L);
  }
}
