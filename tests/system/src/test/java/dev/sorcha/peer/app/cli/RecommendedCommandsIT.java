package dev.sorcha.peer.app.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.sorcha.peer.app.cli.terminal.Console;
import dev.sorcha.peer.app.cli.terminal.ExitCode;
import dev.sorcha.peer.core.model.Transaction;
import dev.sorcha.peer.node.PeerNode;
import dev.sorcha.peer.support.Checkout;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests that every command recommended by a message or finding works with a running node. */
@Tag("system")
final class RecommendedCommandsIT {

  private static final Pattern COMMAND = Pattern.compile("'sorcha-peer ([a-z][^'\\\\\"]*)'");

  /**
   * Commands that run until they are stopped, that stop the node, or that need a file of another
   * node; only their arguments are parsed.
   */
  private static final Set<String> ENDLESS =
      Set.of(
          "run",
          "drain",
          "subscribe",
          "watch",
          "top",
          "restore",
          "export",
          "import",
          "sketch",
          "bundle");

  /** These need a private network or a validator, and are only parsed here. */
  private static final Pattern OF_OTHER_NODES =
      Pattern.compile(
          "(network"
              + " (change-key|invite|join|remove|renew-root|rights|take-over|withdraw)|invalid)\\b.*");

  private static final Map<String, String> CONSTANTS = Map.of("%d", "0", "RIGHTS", "read");

  @TempDir private static Path root = Path.of("");
  private static LocalNodes nodes = new LocalNodes(root);
  private static Map<String, String> examples = Map.of();

  @BeforeAll
  static void start() throws Exception {
    nodes = new LocalNodes(root);
    PeerNode alder =
        nodes.start(
            "alder", changes -> changes.topics = changes.topics.withValues(List.of("orders")));
    PeerNode birch =
        nodes.start(
            "birch", changes -> changes.bootstrap = LocalNodes.at(alder.peerAddress().port()));
    Transaction sent = Transaction.of(new byte[] {1});
    alder.submit(sent).get(60, TimeUnit.SECONDS);
    await()
        .atMost(Duration.ofSeconds(60))
        .until(() -> !nodes.run("alder", "peers", "--quiet", "--state", "online").out().isEmpty());
    examples =
        Map.of(
            "HASH",
            sent.id().hex(),
            "ID",
            birch.id().hex(),
            "NAME",
            "billing",
            "TOPIC",
            "orders",
            "%s",
            "orders",
            "%1$s",
            "orders",
            "%2$s",
            birch.id().hex(),
            "CODE",
            "net.offline",
            "BACKUP",
            root.resolve("backup").toString(),
            "FILE",
            Files.writeString(root.resolve("file"), "{\"tea\": \"270\"}").toString());
  }

  @AfterAll
  static void stop() {
    nodes.close();
  }

  /** Collects recommended commands from the string literals of the sources, joining split ones. */
  static Set<String> commands() throws IOException {
    Set<String> commands = new TreeSet<>();
    for (Path file : Checkout.programSources()) {
      String text = Files.readString(file).replaceAll("\"\\s*\\+\\s*\"", "");
      Matcher found = COMMAND.matcher(text);
      while (found.find()) {
        commands.add(found.group(1).split(" [|>]", 2)[0].strip());
      }
    }
    // This text names the origin of a folder and is no recommendation.
    commands.remove("backup");
    return commands;
  }

  @Test
  void sourcesRecommendCommands() throws IOException {
    assertThat(commands()).contains("peers refresh", "subscribers resume NAME", "netcheck");
  }

  @ParameterizedTest
  @MethodSource("commands")
  void recommendedCommandIsValid(String command) {
    String[] words =
        Stream.of(command.split(" "))
            .map(word -> examples.getOrDefault(word, CONSTANTS.getOrDefault(word, word)))
            .toArray(String[]::new);
    if (ENDLESS.contains(words[0])
        || OF_OTHER_NODES.matcher(command).matches()
        || command.contains("--help")
        || command.contains("--wait")) {
      Cli.commandLine(Console.ofProcess()).parseArgs(words);
      return;
    }

    CommandRun run =
        Set.of("help", "explain", "completion", "hash", "version").contains(words[0])
                || command.equals("config schema")
            ? CommandRun.of(words)
            : nodes.run("alder", words);

    assertThat(run.exitCode()).as(run.err()).isIn(ExitCode.OK, ExitCode.FAILED, ExitCode.NOT_FOUND);
    assertThat(run.err()).doesNotContain("internal error in");
  }
}
