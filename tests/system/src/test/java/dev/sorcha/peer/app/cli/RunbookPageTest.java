package dev.sorcha.peer.app.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.sorcha.peer.app.cli.terminal.ExitCode;
import dev.sorcha.peer.support.Checkout;
import dev.sorcha.peer.support.Command;
import java.io.IOException;
import java.lang.reflect.Field;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** An operator finds the alert, the message or the exit code in docs/runbook.md. */
final class RunbookPageTest {

  private static final String PAGE = "docs/runbook.md";
  private static final List<String> MESSAGES =
      List.of("Start failures", "Damaged database", "Lost database or folder");

  private static String sources = "";

  @BeforeAll
  static void readSources() throws IOException {
    StringBuilder all = new StringBuilder();
    for (Path file : Checkout.programSources()) {
      all.append(Files.readString(file));
    }
    all.append(Checkout.read("sorcha-peer"));
    all.append(Checkout.read("build/jdk.sh").replace("$jdk_needed", "25"));
    sources = all.toString().replaceAll("\"\\s*\\+\\s*\"", "");
  }

  @Test
  void eachAlertHasOneRow() throws IOException {
    List<String> alerts =
        Checkout.read("deploy/prometheus/alerts.yml")
            .lines()
            .filter(line -> line.strip().startsWith("- alert: "))
            .map(line -> line.substring(line.indexOf(':') + 1).strip())
            .toList();

    List<String> rows = Pages.code(String.join("\n", Pages.firstCells(PAGE, "Alerts")));

    assertThat(alerts).isNotEmpty();
    assertThat(rows).containsExactlyInAnyOrderElementsOf(alerts);
  }

  @Test
  void eachExitCodeHasOneRow() throws Exception {
    List<String> codes = new ArrayList<>();
    for (Field code : ExitCode.class.getFields()) {
      codes.add(Objects.requireNonNull(code.get(null)).toString());
    }

    List<String> rows =
        Pages.firstCells(PAGE, "Exit codes").stream().filter(cell -> !cell.equals("code")).toList();

    assertThat(rows).containsExactlyInAnyOrderElementsOf(codes);
  }

  @Test
  void commandThatMovesADatabaseMovesNothingOntoAnotherOne(@TempDir Path home) throws Exception {
    String script =
        Pages.section("docs/operate/backup.md", "A database outside the data folder")
            .replaceFirst("(?s).*```sh\n(.*?)```.*", "$1");
    assertThat(script).startsWith("mkdir");
    Command move = Command.of("sh", "-c", script).in(home);
    Path from = Files.createDirectory(home.resolve("peer-data"));
    Path to = Files.createDirectory(home.resolve("data"));
    Files.writeString(from.resolve("tx_queue.db"), "in use");
    Files.createFile(from.resolve("tx_queue.db-wal"));
    Path other = Files.writeString(to.resolve("tx_queue.db"), "unused");

    move.run();
    assertThat(other).hasContent("unused");
    assertThat(to.resolve("tx_queue.db-wal")).doesNotExist();

    Files.delete(other);
    assertThat(move.run().exitCode()).isZero();
    assertThat(other).hasContent("in use");
    assertThat(from).isEmptyDirectory();
  }

  static Set<String> messages() throws IOException {
    Set<String> messages = new TreeSet<>();
    for (String heading : MESSAGES) {
      messages.addAll(Pages.code(String.join("\n", Pages.firstCells(PAGE, heading))));
    }
    assertThat(messages).hasSizeGreaterThan(30);
    return messages;
  }

  @ParameterizedTest
  @MethodSource("messages")
  void programSaysTheseWords(String message) {
    assertThat(sources.contains(message)).as(message).isTrue();
  }
}
