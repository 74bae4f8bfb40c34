package dev.sorcha.peer.app.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.sorcha.peer.app.cli.terminal.Console;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;

final class RootHelpTest {

  private static final Path FILE = Path.of("src/main/resources/dev/sorcha/peer/app/cli/help.txt");

  private static String ofPicocli(boolean colour) {
    StringWriter text = new StringWriter();
    CommandLine line =
        Cli.commandLine(new Console(System.in, System.out, System.err, Map.of(), colour));
    line.usage(new PrintWriter(text));
    return text.toString();
  }

  /** With {@code -Dupdate} it only writes the file. */
  @Test
  void fileEqualsTheHelpOfPicocli() throws IOException {
    if (System.getProperty("update") != null) {
      Files.writeString(FILE, ofPicocli(true));
      return;
    }

    assertThat(Files.readString(FILE)).as("run this test with -Dupdate").isEqualTo(ofPicocli(true));
    assertThat(CommandRun.of("--help").out()).isEqualTo(ofPicocli(false));
    assertThat(CommandRun.of("-h").out()).isEqualTo(ofPicocli(false));
  }
}
