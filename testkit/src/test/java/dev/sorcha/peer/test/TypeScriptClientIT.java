package dev.sorcha.peer.test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.sorcha.peer.support.Command;
import java.io.Writer;
import java.lang.ProcessBuilder.Redirect;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * The npm package of {@code client-typescript}: its own tests, and its contract with real nodes.
 */
@Timeout(value = 180, unit = TimeUnit.SECONDS)
@Tag("system")
final class TypeScriptClientIT {

  private static final Path PACKAGE = Path.of("../client-typescript");

  /** Starts a line in which the contract asks for something to be done to the network. */
  private static final String CONTROL = "control: ";

  @RegisterExtension final TestNetwork network = TestNetwork.of(3).withApi();

  @Test
  void clientPassesItsOwnTestsAndTheContract() throws Exception {
    assumeTrue(Command.isInstalled("node", "npm"), "Node.js or npm is not installed");
    if (Files.notExists(PACKAGE.resolve("node_modules"))) {
      Command.of("npm", "ci", "--no-audit", "--no-fund").in(PACKAGE).succeed();
    }
    System.out.print(Command.of("npm", "test").in(PACKAGE).output());

    Process contract =
        Command.of("node", "test/contract.js", network.node(0).dataFolder())
            .in(PACKAGE)
            .errorsTo(Redirect.INHERIT)
            .start();
    List<String> output = new ArrayList<>();
    try (Writer replies = contract.outputWriter()) {
      for (String line = contract.inputReader().readLine();
          line != null;
          line = contract.inputReader().readLine()) {
        output.add(line);
        System.out.println(line);
        if (line.startsWith(CONTROL)) {
          control(line.substring(CONTROL.length()));
          replies.write("done\n");
          replies.flush();
        }
      }
      assertThat(contract.waitFor()).as(String.join("\n", output)).isZero();
    } finally {
      contract.destroyForcibly();
    }
    assertThat(output).as("the last case ran").contains(CONTROL + "isolate");
  }

  private void control(String command) {
    switch (command) {
      case "stop" -> network.node(0).peer().close();
      case "start" -> {
        network.restart(0);
        network.awaitLinked();
      }
      case "isolate" -> network.partition(0);
      case "submit elsewhere" -> network.node(1).submit(command.getBytes(StandardCharsets.UTF_8));
      default -> throw new IllegalArgumentException("unknown command: " + command);
    }
  }
}
