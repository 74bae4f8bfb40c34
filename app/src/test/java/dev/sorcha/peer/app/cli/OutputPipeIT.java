package dev.sorcha.peer.app.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.sorcha.peer.app.cli.terminal.OutputPipe;
import dev.sorcha.peer.support.Command;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that a command that follows an idle node ends with the reader of its output. */
@Tag("system")
final class OutputPipeIT {

  @TempDir private static Path root = Path.of("");

  @ParameterizedTest
  @ValueSource(
      strings = {
        // The code occurs once, so no later event ends the command.
        "events -f --code node-started",
        "top --interval 1",
        "status --watch 1",
        "watch --after 0"
      })
  void commandEndsWithTheReaderOfItsOutput(String command) throws Exception {
    try (LocalNodes nodes = new LocalNodes(root)) {
      var node = nodes.start("quiet", changes -> {});
      node.submit(dev.sorcha.peer.core.model.Transaction.of(new byte[] {1}))
          .get(60, TimeUnit.SECONDS);
      String pipe =
          "\"$0\" -XX:TieredStopAtLevel=1 --enable-native-access=ALL-UNNAMED -cp \"$1\""
              + " dev.sorcha.peer.app.Main "
              + command
              + " --data-dir \"$2\" | head -n 1";
      Command shell =
          Command.of("sh", "-c", pipe, Command.JAVA, Command.CLASS_PATH, root.resolve("quiet"));

      // The shell ends after both programs of the pipe.
      String output = shell.separateErrors().timeout(Duration.ofSeconds(60)).run().output();

      assertThat(output.lines()).first().asString().isNotEmpty();
    }
  }

  @Test
  void openOutputIsNotBroken() {
    assertThat(OutputPipe.isBroken()).isFalse();
  }
}
