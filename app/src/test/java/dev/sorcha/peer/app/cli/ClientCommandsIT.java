package dev.sorcha.peer.app.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.sorcha.peer.app.cli.terminal.Console;
import dev.sorcha.peer.app.cli.terminal.ExitCode;
import dev.sorcha.peer.app.cli.transactions.SubmissionBuffer;
import dev.sorcha.peer.app.input.TransactionLines;
import dev.sorcha.peer.core.model.TxId;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests commands with a fake node that implements the documented API. */
@Timeout(120)
@Tag("system")
final class ClientCommandsIT {

  private static final Duration SOON = Duration.ofSeconds(30);

  @TempDir private Path folder = Path.of("");
  @AutoClose private FakeNode node;

  @BeforeEach
  void start() throws IOException {
    node = new FakeNode(Files.createDirectory(folder.resolve("node")));
  }

  @Test
  void submitPrintsHashAndSequenceOfEachFile() throws IOException {
    Path first = Files.writeString(folder.resolve("first"), "one");
    Path second = Files.writeString(folder.resolve("second"), "two");

    CommandRun run = run("submit", first.toString(), second.toString(), first.toString());

    assertThat(run.exitCode()).isZero();
    assertThat(run.lines())
        .containsExactly(
            hash("one") + "  1  new", hash("two") + "  2  new", hash("one") + "  1  already");
    assertThat(run.err()).contains("3 accepted, 1 already known");
  }

  @Test
  void submitKeepsEveryByteOfALine() {
    CommandRun run =
        CommandRun.withInput("a\r\n\nb\nc", "submit", "--lines", "-", "--data-dir", node.folder());

    assertThat(run.exitCode()).isZero();
    assertThat(node.delivered())
        .extracting(ClientCommandsIT::text)
        .containsExactly("a\r", "b", "c");
    assertThat(run.err()).contains("3 accepted", "1 blank line skipped");
  }

  @Test
  void submitTakesStandardInputAsOneTransaction() {
    CommandRun run = CommandRun.withInput("a\nb\n", "submit", "-", "--data-dir", node.folder());

    assertThat(run.lines()).containsExactly(hash("a\nb\n") + "  1  new");
    assertThat(run.err()).isEmpty();
  }

  @Test
  void numbersHaveAsciiDigitsInEveryLocale() {
    Locale.setDefault(Locale.Category.FORMAT, Locale.forLanguageTag("ar-EG-u-nu-arab"));
    try {
      CommandRun run = CommandRun.withInput("a", "submit", "-", "--data-dir", node.folder());

      assertThat(run.lines()).containsExactly(hash("a") + "  1  new");
    } finally {
      Locale.setDefault(Locale.Category.FORMAT, Locale.ROOT);
    }
  }

  @Test
  void variableNamesTheFolder() {
    Map<String, String> variable = Map.of("SORCHA_PEER_DATA_DIR", node.folder());
    Map<String, String> key =
        Map.of("PeerService__DataDir", node.folder(), "SORCHA_PEER_DATA_DIR", "nowhere");

    assertThat(CommandRun.with("", variable, "peers", "--quiet").exitCode()).isZero();
    assertThat(CommandRun.with("", key, "peers", "--quiet").exitCode()).isZero();
    assertThat(CommandRun.with("", variable, "status", "--data-dir", "nowhere").err())
        .contains("there is no folder nowhere");
  }

  @Test
  void hashThatBeginsWithAHyphenIsNoOption() {
    CommandRun run = run("tx", "-ICa_01pvs552r41vgxwi4kNfq-4QfEhMwZnt30uJZA");

    assertThat(run.exitCode()).isEqualTo(ExitCode.NOT_FOUND);
    assertThat(run.err()).contains("this node has no transaction f88");
  }

  @Test
  void submitSpeaksJson() {
    CommandRun run =
        CommandRun.withInput("a", "submit", "-", "--output", "json", "--data-dir", node.folder());

    assertThat(run.out())
        .isEqualTo(
            "{\"schema\":\"submit/v1\",\"already\":false,\"hash\":\"%s\",\"sequence\":1}\n"
                .formatted(hash("a")));
  }

  @ParameterizedTest
  @ValueSource(ints = {900, 11 * 1024})
  void submitCarriesALargeBody(int kibibytes) throws IOException {
    byte[] body = new byte[kibibytes * 1024];
    Path file = Files.write(folder.resolve("large"), body);

    assertThat(run("submit", file.toString()).exitCode()).isZero();
    assertThat(node.delivered()).singleElement().isEqualTo(body);
  }

  @Test
  void submitCarriesThousandsOfLines() {
    String input =
        IntStream.range(0, 2_000).mapToObj(Integer::toString).collect(Collectors.joining("\n"));

    CommandRun run =
        CommandRun.withInput(input, "submit", "--lines", "-", "--data-dir", node.folder());

    assertThat(run.lines()).hasSize(2_000);
    assertThat(run.err()).contains("2000 accepted");
    assertThat(node.submissions).hasValueLessThan(20);
  }

  @Test
  void submitSendsNothingAfterALineThatIsTooLarge() {
    node.refusalOf = line -> line.length() > 1 ? "TOO_LARGE" : "";

    CommandRun run = submitLines("a\nb\nlong\nc\n");

    assertThat(run.exitCode()).isEqualTo(ExitCode.REFUSED);
    assertThat(node.delivered()).extracting(ClientCommandsIT::text).containsExactly("a", "b");
  }

  @Test
  void submitWaitsForRoomInAnOutboxThatItHasFilled() {
    node.refusalOf = line -> !line.equals("a") && node.submissions.get() < 5 ? "QUEUE_FULL" : "";

    assertThat(submitLines("a\nb\nc\n").exitCode()).isZero();
    assertThat(node.delivered()).extracting(ClientCommandsIT::text).containsExactly("a", "b", "c");
  }

  @Test
  void submitPrintsEveryAcceptedLineIfTheOutboxStaysFull() {
    node.refusalOf = line -> line.equals("b") ? "QUEUE_FULL" : "";

    CommandRun run = submitLines("a\nb\nc\n");

    assertThat(run.exitCode()).isEqualTo(ExitCode.REFUSED);
    assertThat(run.lines()).containsExactly(hash("a") + "  1  new", hash("c") + "  2  new");
  }

  @Test
  void submitWorksWithoutTheBatchRoute() {
    node.hasBatchRoute = false;

    assertThat(submitLines("a\nb\nc\n").lines()).hasSize(3);
  }

  private CommandRun submitLines(String input) {
    return CommandRun.withInput(input, "submit", "--lines", "-", "--data-dir", node.folder());
  }

  @Test
  void submitRefusesOversizedTransactions() throws IOException {
    Path file = Files.write(folder.resolve("huge"), new byte[SubmissionBuffer.MAX_BYTES + 1]);

    CommandRun run = run("submit", file.toString());

    assertThat(run.exitCode()).isEqualTo(ExitCode.REFUSED);
    assertThat(run.err()).contains("TOO_LARGE: " + file);
    assertThat(node.delivered()).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({
    "429, QUEUE_FULL, 7, 6, try again in 7 s",
    "413, TOO_LARGE, , 6, send fewer bytes",
    "403, READ_ONLY, , 6, remove ReadOnly",
    "400, EMPTY, , 6, at least one byte",
    "421, WRONG_HOST, , 6, Api.HostNames",
    "503, BUSY, 2, 75, try again in 2 s",
    "503, SHUTTING_DOWN, , 75, try again later",
    "507, DISK_LOW, 60, 75, free space",
    "503, STORAGE_ERROR, , 75, cannot write to its disk"
  })
  void aRefusalNamesItsCodeAndWhatToDo(
      int status, String code, String retryAfter, int exitCode, String remedy) {
    node.refuse(status, code, retryAfter == null ? "" : retryAfter);

    CommandRun run =
        CommandRun.withInput("a\nb\n", "submit", "--lines", "-", "--data-dir", node.folder());

    assertThat(run.exitCode()).isEqualTo(exitCode);
    assertThat(run.out()).isEmpty();
    assertThat(run.err())
        .contains("the node refused: " + code + ": said by the test", remedy)
        .doesNotContain("0 accepted");
  }

  @Test
  void remedyOfARefusalNamesTheNode() {
    node.refuse(429, "QUEUE_FULL", "");

    assertThat(CommandRun.withInput("a", "submit", "-", "--data-dir", node.folder()).err())
        .contains("'sorcha-peer outbox --data-dir " + node.folder() + "'");
  }

  @Test
  void aWrongTokenIsRefused() throws IOException {
    Path token = Files.writeString(folder.resolve("token"), "other");

    CommandRun run = CommandRun.of("status", "--api", node.api(), "--token-file", token.toString());

    assertThat(run.exitCode()).isEqualTo(ExitCode.REFUSED);
    assertThat(run.err()).contains("UNAUTHORIZED", "--token-file");
  }

  @Test
  void stoppedNodeExitsWith3() {
    node.crash();

    CommandRun run = run("status");

    assertThat(run.exitCode()).isEqualTo(ExitCode.UNREACHABLE);
    assertThat(run.err()).contains("no node answers at " + "http://127.0.0.1:", "node.json");
  }

  @Test
  void watchShowsEverythingAfterTheCursor() {
    submitted("one", "two", "three");

    CommandRun run = run("watch", "--after", "1", "--count", "2");

    assertThat(run.exitCode()).isZero();
    assertThat(run.lines())
        .containsExactly(
            "2  " + hash("two") + "  3  c0ffeec0ff", "3  " + hash("three") + "  5  local");
  }

  @Test
  void watchSpeaksJson() {
    submitted("one");

    CommandRun run = run("watch", "--after", "0", "--count", "1", "--output", "json");

    assertThat(run.out())
        .isEqualTo(
            "{\"schema\":\"watch/v1\",\"from\":\"\",\"hash\":\"%s\",\"receivedAt\":1700000000000,\"sequence\":1,\"size\":3}\n"
                .formatted(hash("one")));
  }

  @Test
  void watchWithoutACursorShowsNewTransactions() throws Exception {
    submitted("old");
    CompletableFuture<CommandRun> watch = inBackground("watch", "--count", "1");
    await().atMost(SOON).until(() -> node.streamCursors().size() == 1);

    submitted("new");

    assertThat(watch.get().lines()).singleElement().asString().contains(hash("new"));
  }

  @Test
  void rawPrintsOnlyTheBytes() {
    byte[] body = new byte[900 * 1024];
    for (int i = 0; i < body.length; i++) {
      body[i] = (byte) (i * 31);
    }
    node.deliver(body);

    CommandRun run = run("watch", "--after", "0", "--raw", "--count", "1");

    assertThat(run.outBytes()).isEqualTo(body);
  }

  @Test
  void saveWritesEachBodyUnderItsHash() throws IOException {
    submitted("one", "two");
    Path inbox = folder.resolve("inbox");

    CommandRun run = run("watch", "--after", "0", "--count", "2", "--save", inbox.toString());

    assertThat(run.lines()).hasSize(2);
    assertThat(inbox.resolve(hash("one"))).hasContent("one");
    assertThat(inbox.resolve(hash("two"))).hasContent("two");
    assertThat(inbox).isDirectoryNotContaining("glob:**.part");
  }

  @Test
  void watchResumesAfterTheNodeRestarts() throws Exception {
    submitted("one");
    CompletableFuture<CommandRun> watch = inBackground("watch", "--after", "0", "--count", "3");
    await().atMost(SOON).until(() -> node.streamCursors().size() == 1);

    node.crash();
    submitted("two");
    node.restart();
    submitted("three");

    CommandRun run = watch.get();
    assertThat(run.exitCode()).isZero();
    assertThat(run.lines()).extracting(line -> line.charAt(0)).containsExactly('1', '2', '3');
    assertThat(run.err()).contains("the connection to the node was lost; continuing after ");
    assertThat(node.streamCursors()).first().isEqualTo("0");
    assertThat(node.streamCursors()).last().isIn("0", "1");
  }

  @Test
  void watchStopsAtItsTimeout() {
    submitted("one");

    CommandRun tooFew = run("watch", "--after", "0", "--count", "2", "--timeout", "300ms");
    // A busy machine may need longer to show the first transaction.
    for (int seconds = 1; tooFew.lines().isEmpty() && seconds <= 16; seconds *= 2) {
      tooFew = run("watch", "--after", "0", "--count", "2", "--timeout", seconds + "s");
    }
    assertThat(tooFew.exitCode()).isEqualTo(ExitCode.TIMED_OUT);
    assertThat(tooFew.lines()).hasSize(1);
    assertThat(tooFew.err()).contains("1 of 2 arrived before the time-out");

    assertThat(run("watch", "--after", "0", "--timeout", "300ms").exitCode()).isZero();
  }

  @Test
  void tooOldCursorIsReported() {
    CommandRun run = run("watch", "--after", "99");

    assertThat(run.exitCode()).isEqualTo(ExitCode.NOT_FOUND);
    assertThat(run.err()).contains("CURSOR_TOO_OLD", "leave out --after");
  }

  @Test
  void tooSlowReaderIsReported() {
    CommandRun run = run("watch", "--after", "98");

    assertThat(run.exitCode()).isEqualTo(ExitCode.NOT_FOUND);
    assertThat(run.err()).contains("CURSOR_TOO_OLD: pruned");
  }

  private CommandRun run(String command, String... arguments) {
    return CommandRun.of(withNode(command, arguments));
  }

  private CompletableFuture<CommandRun> inBackground(String command, String... arguments) {
    return CompletableFuture.supplyAsync(() -> CommandRun.of(withNode(command, arguments)));
  }

  private String[] withNode(String command, String... arguments) {
    String[] all = new String[arguments.length + 3];
    all[0] = command;
    System.arraycopy(arguments, 0, all, 1, arguments.length);
    all[all.length - 2] = "--data-dir";
    all[all.length - 1] = node.folder();
    return all;
  }

  private void submitted(String... texts) {
    for (String text : texts) {
      node.deliver(text.getBytes(StandardCharsets.UTF_8));
    }
  }

  private static String hash(String text) {
    return TxId.hash(text.getBytes(StandardCharsets.UTF_8)).hex();
  }

  private static String text(byte[] bytes) {
    return new String(bytes, StandardCharsets.UTF_8);
  }

  @Test
  void partialSubmissionOfAnExportNamesTheLineAtWhichItResumes() {
    String export =
        "{\"data\":\"YQ==\"}\n{\"data\":null}\n{\"data\":\"Yg==\"}\n{\"data\":\"Yw==\"}\n";
    String[] submit = {
      "submit", "--exported", "-", "--data-dir", node.folder(), "--from-line", "1"
    };
    node.refusalOf = text -> text.equals("b") ? "READ_ONLY" : "";
    assertThat(CommandRun.withInput(export, submit).err()).contains("resume with --from-line 3");

    node.refusalOf = _ -> "";
    submit[submit.length - 1] = "3";
    assertThat(CommandRun.withInput(export, submit).lines())
        .containsExactly(hash("b") + "  2  new", hash("c") + "  3  new");
    assertThat(CommandRun.withInput("", submit).err())
        .contains("no dead letter at or after line 3");
  }

  @Test
  void submissionResumesAfterALineThatIsTooLarge() {
    node.refusalOf = line -> line.length() > 1 ? "TOO_LARGE" : "";
    String[] resume = {"submit", "--lines", "-", "--data-dir", node.folder(), "--from-line", "4"};

    for (int bytes : new int[] {2, TransactionLines.MAX_BYTES + 1}) {
      String input = "a\n\n" + "x".repeat(bytes) + "\nb\n";

      assertThat(submitLines(input).err())
          .contains("line 3; split that line", "then resume with --from-line 4");
      assertThat(CommandRun.withInput(input, resume).out()).startsWith(hash("b"));
    }
  }

  @Test
  void partialSubmissionNamesTheLineAtWhichItResumes() {
    String input = "a\n\nb\nc\nd\n";
    node.refusalOf = line -> line.compareTo("c") >= 0 ? "READ_ONLY" : "";
    assertThat(submitLines(input).err()).contains("line 4; resume with --from-line 4");

    node.refusalOf = _ -> "";
    String[] resume = {"submit", "--lines", "-", "--data-dir", node.folder(), "--from-line", "4"};
    assertThat(CommandRun.withInput(input, resume).lines())
        .containsExactly(hash("c") + "  3  new", hash("d") + "  4  new");
    assertThat(CommandRun.withInput("a\n", resume).err()).contains("no line 4");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"watch --raw --after 0 --count 1", "watch --after 0", "submit -", "status --help"})
  void commandFailsIfItsOutputCannotBeWritten(String command) throws IOException {
    submitLines("one\n");
    OutputStream unwritable = OutputStream.nullOutputStream();
    unwritable.close();
    ByteArrayOutputStream err = new ByteArrayOutputStream();
    Console console =
        new Console(
            new ByteArrayInputStream(new byte[1]),
            new PrintStream(unwritable, true, StandardCharsets.UTF_8),
            new PrintStream(err, true, StandardCharsets.UTF_8),
            Map.of("SORCHA_PEER_DATA_DIR", node.folder()),
            false);

    assertThat(Cli.run(console, command.split(" "))).isEqualTo(ExitCode.FAILED);
    assertThat(err.toString(StandardCharsets.UTF_8)).contains("output cannot be written");
  }
}
