package dev.sorcha.peer.app.cli;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/** The help and the everyday tables fit a standard terminal, even with the longest values. */
final class EightyColumnsTest {

  private static final String LONG_NAME = "n".repeat(60) + "-17";

  @TempDir private Path folder = Path.of("");

  /** The simulator has its own help, which SimulatorHelpTest checks. */
  static Stream<String> commands() {
    return CliNames.commands().keySet().stream().filter(name -> !name.equals("simulate"));
  }

  @Test
  void helpOfTheProgramFits() {
    assertFits(CommandRun.of("--help"));
  }

  @ParameterizedTest
  @MethodSource("commands")
  @Tag("system")
  void helpFitsWithoutBreakingAnExample(String command) {
    List<String> lines = assertFits(CommandRun.of((command + " --help").split(" ")));

    assertThat(lines)
        .containsAll(
            Stream.of(requireNonNull(CliNames.commands().get(command)).usageMessage().footer())
                .filter(line -> line.contains("  "))
                .toList());
  }

  @Test
  void peersFitAndKeepTheirStatus() throws IOException {
    try (FakeNode node = new FakeNode(folder)) {
      node.answer(
          "/api/v1/peers",
          """
          {"failureThreshold":3,"peers":[{"id":"%s","name":"%s","status":"failing","failures":2,\
          "address":"[2001:db8:aaaa:bbbb:cccc:dddd:eeee:ffff]:65535","latencyMs":12345,"lastSeen":%d}]}\
          """
              .formatted("a".repeat(64), LONG_NAME, System.currentTimeMillis() - 3_000_000));
      node.answer(
          "/api/v1/bans",
          "{\"bans\":[{\"id\":\"%s\",\"name\":\"%s\",\"reason\":\"%s\"}]}"
              .formatted("b".repeat(64), LONG_NAME, "r".repeat(200)));

      assertThat(assertFits(run("peers")).get(1))
          .contains("17\"? ", ":65535 ")
          .endsWith("failing 2/3");
    }
  }

  @Test
  void subscribersFitAndKeepTheirFigures() throws IOException {
    try (FakeNode node = new FakeNode(folder)) {
      answerWithStuckSubscriber(node);

      assertThat(assertFits(run("subscribers")).get(1))
          .matches("n+\\.\\.\\.n*-17 +9000000000 +8000000 tx +stuck +50 min +25000/s +12");
    }
  }

  @Test
  void statusFitsAndNamesTheMemberItsSubscribersAndItsStorage() throws IOException {
    try (FakeNode node = new FakeNode(folder)) {
      answerWithStuckSubscriber(node);
      node.look(
          """
          "networkName":"acme","memberName":"lab","verdict":"degraded","summary":"%s","findings":[\
          {"severity":"warning","code":"peer.gone","cause":"%1$s","remedy":"run 'sorcha-peer peers rm %s'"}]\
          """
              .formatted("a long cause ".repeat(12), "a".repeat(64)));
      node.answer(
          "/api/v1/storage",
          """
          {"disk":{"usedBytes":70000000,"freeBytes":2000000000,"totalBytes":9000000000},\
          "retention":{"transactions":1000,"bytes":4000000,"coveredMillis":720000,"limitedBy":"size"},\
          "scrub":{"running":true,"progress":0.5},"repairs":{"found":3,"repaired":2}}\
          """);

      assertThat(assertFits(run("status")))
          .contains(
              "member     lab, in the network acme (private)",
              "           1 subscriber, up to 8000000 transactions behind; stuck:",
              "stored     1000 transactions, 4 MB, covering 12 min; limited by size",
              "disk       70 MB used, 2.0 GB of 9.0 GB free",
              "scrub      running, 50 % checked; 3 damaged, 2 repaired")
          .containsSequence(
              "             'sorcha-peer peers rm \\", "             " + "a".repeat(64) + " \\");
    }
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      textBlock =
          """
          36000000    | set to 7 d, but at today's rate there is room for only 10 h
          3801600000  | set to 7 d; at today's rate there is room for 44 d
          99000000000 | set to 7 d; at today's rate there is room for over a year
          null        | set to 7 d
          """)
  void statusSaysHowLongRetentionLasts(String capacity, String expected) throws IOException {
    try (FakeNode node = new FakeNode(folder)) {
      node.look("\"verdict\":\"healthy\"");
      node.answer(
          "/api/v1/storage",
          "{\"retention\":{\"configuredMillis\":604800000,\"capacityMillis\":" + capacity + "}}");

      assertThat(assertFits(run("status"))).contains("retention  " + expected);
    }
  }

  @Test
  void statusShowsHowMuchOfTheHistoryIsLeft() throws IOException {
    try (FakeNode node = new FakeNode(folder)) {
      node.look("\"history\":{\"phase\":\"fetching\",\"reached\":400,\"end\":1000}");

      assertThat(assertFits(run("status")))
          .contains("history    fetching, 40 % done, 600 transactions to go");
    }
  }

  private static void answerWithStuckSubscriber(FakeNode node) {
    node.answer(
        "/api/v1/subscribers",
        """
        {"subscribers":[{"name":"%s","acknowledged":9000000000,"behind":8000000,"state":"stuck",\
        "perSecond":25000,"waitingMillis":3000000,"workers":12}]}\
        """
            .formatted(LONG_NAME));
  }

  private CommandRun run(String command) {
    return CommandRun.with("", Map.of("SORCHA_PEER_DATA_DIR", folder.toString()), command);
  }

  private static List<String> assertFits(CommandRun run) {
    assertThat(run.exitCode()).as(run.err()).isZero();
    assertThat(run.lines()).isNotEmpty().allMatch(line -> line.length() <= 80);
    return run.lines();
  }
}
