package dev.sorcha.peer.test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The npm package of {@code client-typescript}: its own tests, and orders at a real node. */
@Timeout(value = 180, unit = TimeUnit.SECONDS)
@Tag("promise")
@Tag("system")
final class TypeScriptClientIT {

  private static final Path PACKAGE = Path.of("../client-typescript");

  @RegisterExtension final TestNetwork network = TestNetwork.of(1).withApi();

  @Test
  void ordersArriveOnceWhileTheNodeRestarts() throws Exception {
    assumeTrue(isInstalled("node") && isInstalled("npm"), "Node.js or npm is not installed");
    if (Files.notExists(PACKAGE.resolve("node_modules"))) {
      assertThat(exitCode(run("npm", "ci", "--no-audit", "--no-fund"))).as("npm ci").isZero();
    }
    assertThat(exitCode(run("npm", "test"))).as("npm test").isZero();

    Process orders = run("node", "test/real-node.js", network.node(0).dataFolder().toString());
    List<String> said = new ArrayList<>();
    for (String line = orders.inputReader().readLine();
        line != null;
        line = orders.inputReader().readLine()) {
      said.add(line);
      if (line.equals("submitting")) {
        network.restart(0);
      }
    }

    assertThat(orders.waitFor()).as(String.join("\n", said)).isZero();
    assertThat(said).contains("received 1000").anyMatch(line -> line.startsWith("retry:"));
  }

  private static Process run(String... command) throws IOException {
    return new ProcessBuilder(command)
        .directory(PACKAGE.toFile())
        .redirectError(ProcessBuilder.Redirect.INHERIT)
        .start();
  }

  /** Copies the output, because Maven reads its own messages from the inherited one. */
  private static int exitCode(Process process) throws IOException, InterruptedException {
    process.getInputStream().transferTo(System.out);
    return process.waitFor();
  }

  private static boolean isInstalled(String program) throws InterruptedException {
    try {
      return new ProcessBuilder(program, "--version").start().waitFor() == 0;
    } catch (IOException missing) {
      return false;
    }
  }
}
