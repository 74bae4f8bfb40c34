package dev.sorcha.peer.sim.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import dev.sorcha.peer.sim.SimMain;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class DeterminismTest {

  private static final Scenario EVENTFUL =
      Runs.calm(40, 11)
          .withLossPercent(3)
          .withCrashes(6)
          .withPartition(Duration.ofSeconds(8))
          .withSilent(3)
          .withForgers(2);

  @Test
  @Tag("system")
  void givesTheSameDigestInAnotherJvm() throws IOException, InterruptedException {
    String here = Runs.run(EVENTFUL).digest();

    assertThat(inAnotherJvm(EVENTFUL)).contains("\"digest\":\"" + here + "\"");
  }

  @Test
  @Tag("system")
  void givesTheSameFiguresTwiceInOneJvm() {
    assertThat(Runs.run(EVENTFUL)).isEqualTo(Runs.run(EVENTFUL));
  }

  @Test
  @Tag("system")
  void givesAnotherDigestForEachSeed() {
    LinkedHashSet<String> digests = new LinkedHashSet<>();
    for (int seed = 0; seed < 10; seed++) {
      digests.add(Runs.run(Runs.calm(10, seed)).digest());
    }

    assertThat(digests).hasSize(10);
  }

  /** Another process has its own class path, hash salts and identity hashes. */
  private static String inAnotherJvm(Scenario scenario) throws IOException, InterruptedException {
    String options = scenario.command().replace("./sorcha-peer simulate ", "") + " --output json";
    ProcessBuilder builder =
        new ProcessBuilder(
            Path.of(System.getProperty("java.home"), "bin", "java").toString(),
            "-cp",
            System.getProperty("java.class.path"),
            SimMain.class.getName());
    builder.command().addAll(List.of(options.split(" ")));
    Process process = builder.redirectError(ProcessBuilder.Redirect.DISCARD).start();
    String out = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    assertThat(process.waitFor()).as(out).isZero();
    return out;
  }
}
