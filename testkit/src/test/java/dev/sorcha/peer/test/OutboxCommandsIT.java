package dev.sorcha.peer.test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.sorcha.peer.app.cli.json.CliJson;
import dev.sorcha.peer.app.cli.terminal.ExitCode;
import dev.sorcha.peer.core.model.TxId;
import dev.sorcha.peer.core.outbox.OutboxConfig;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** Tests the commands for the outbox and dead letters with real nodes. */
@Timeout(180)
@Tag("system")
final class OutboxCommandsIT {

  /** A node whose only peer accepts ten bytes, and which makes one attempt. */
  @RegisterExtension
  static final TestNetwork linked =
      TestNetwork.of(2)
          .withApi()
          .with((number, changes) -> {
            changes.outbox = OutboxConfig.DEFAULT.withAttempts(1);
            if (number == 1) {
              changes.gossip = changes.gossip.withMaxTransactionBytes(10);
            }
          });

  @RegisterExtension
  static final TestNetwork alone =
      TestNetwork.of(1)
          .withApi()
          .with((number, changes) -> changes.outbox = OutboxConfig.DEFAULT.withMaxEntries(2));

  @TempDir static Path root;

  private static CommandRun alder(String... command) {
    return CommandRun.of(linked.node(0), command);
  }

  private static CommandRun lonely(String... command) {
    return CommandRun.of(alone.node(0), command);
  }

  private static Path file(String text) throws IOException {
    return Files.writeString(root.resolve("tx " + TxId.hash(bytes(text)).hex()), text);
  }

  private static byte[] bytes(String text) {
    return text.getBytes(StandardCharsets.UTF_8);
  }

  private static String hash(String text) {
    return TxId.hash(bytes(text)).hex();
  }

  /** Submits a transaction that the only peer refuses, and waits until it is a dead letter. */
  private static String buried(String text) throws IOException {
    CommandRun run = alder("submit", "--wait", "custody", file(text).toString());
    assertThat(run.exitCode()).as(run.err()).isEqualTo(ExitCode.REFUSED);
    assertThat(run.lines().getLast())
        .startsWith(hash(text) + "  dead  held by 0 of 1 connected peer");
    return hash(text);
  }

  @Test
  void submitWaitsUntilEveryLinkedPeerHasIt() throws Exception {
    CommandRun run = alder("submit", "--wait", "all", file("one").toString());

    assertThat(run.exitCode()).as(run.err()).isZero();
    assertThat(run.lines())
        .hasSize(2)
        .last()
        .asString()
        .startsWith(hash("one") + "  ")
        .endsWith("  held by 1 of 1 connected peer, confirmed on disk by 1");
    CommandRun custody = alder("submit", "--wait", "custody", file("two").toString());
    assertThat(custody.exitCode()).as(custody.err()).isZero();
    // The transaction was pushed, so no peer fetched it.
    assertThat(custody.lines().getLast())
        .startsWith(
            hash("two") + "  in-custody  held by 1 of 1 connected peer, confirmed on disk by 1");
    assertThat(alder("tx", hash("two")).out())
        .contains("stage", "in-custody", "on this node's disk", "ANNOUNCED");
    assertThat(alder("tx", hash("two"), "--output", "json").out())
        .contains("\"stage\":\"in-custody\"", "\"custody\":1");
  }

  @Test
  void waitTimeoutPrintsTheProgress() throws Exception {
    CommandRun run = lonely("submit", "--wait", "90%", "--timeout", "1s", file("alone").toString());

    assertThat(run.exitCode()).isEqualTo(ExitCode.TIMED_OUT);
    assertThat(run.lines().getLast())
        .isEqualTo(
            hash("alone") + "  queued  held by 0 of 0 connected peers, confirmed on disk by 0");
    assertThat(run.err()).contains("0 of 1 transaction reached this spread in 1 s", "continues");
    assertThat(lonely("outbox").out())
        .contains(hash("alone").substring(0, 10), "queued", "no peer is connected");
    assertThat(lonely("status").lines())
        .anyMatch(line -> line.matches("submitted  \\d+ transactions? on (its|their) way.*"));
    assertThat(lonely("tx", hash("alone").substring(0, 10)).out()).contains(hash("alone"));
    assertThat(lonely("outbox", "--output", "json").out())
        .startsWith("{\"schema\":\"queue/v1\"")
        .contains("\"capacity\":2", "\"hash\":\"" + hash("alone"));
  }

  @Test
  void fullOutboxIsReported() throws Exception {
    lonely("submit", file("first").toString());
    lonely("submit", file("second").toString());
    CommandRun refused = lonely("submit", file("third").toString());

    assertThat(refused.exitCode()).isEqualTo(ExitCode.REFUSED);
    assertThat(refused.err()).contains("QUEUE_FULL: ", "sorcha-peer outbox");
  }

  @Test
  void deadLettersAreListedShownExportedRetriedAndDiscarded() throws Exception {
    String first = buried("first of those that are too long");
    String second = buried("second of those that are too long");

    assertThat(alder("dead", "--quiet").lines()).contains(first, second);
    assertThat(alder("dead").out())
        .contains(first.substring(0, 10), "1 peer refused: larger than it carries");
    assertThat(alder("dead", "--output", "json").out())
        .startsWith("{\"schema\":\"dead-letters/v1\"");
    assertThat(alder("dead", "show", first.substring(0, 8)).out())
        .containsPattern("hash +" + first)
        .contains("attempts", "1 peer refused");
    Path exported =
        Files.write(root.resolve("dead.jsonl"), alder("dead", "export").written().toByteArray());
    assertThat(alder("dead", "export", "--reason", "larger").out())
        .contains("\"data\":\"Zmlyc3Qgb2YgdGhvc2UgdGhhdCBhcmUgdG9vIGxvbmc=\"");
    assertThat(alder("status").out()).containsPattern("see\\s+'sorcha-peer dead --data-dir ");

    CommandRun dry = alder("dead", "discard", "--dry-run", first);
    assertThat(dry.out()).contains("would be discarded: 1 dead letter");
    assertThat(alder("dead", "retry", first).out()).contains("retried: 1 dead letter");
    await()
        .atMost(TestNode.TIMEOUT)
        .untilAsserted(() ->
            assertThat(alder("dead", "show", first, "--output", "json").out())
                .contains("\"retried\":1"));
    assertThat(alder("dead", "discard", first.substring(0, 12)).out())
        .contains("discarded: 1 dead letter");
    assertThat(alder("dead", "discard", "--reason", "larger").exitCode()).isZero();
    assertThat(alder("dead").err()).contains("there are no dead letters");
    assertThat(alder("dead", "discard", first).exitCode()).isEqualTo(ExitCode.NOT_FOUND);

    assertThat(alder("submit", "--exported", exported.toString()).out())
        .contains(first + "  ", second + "  ");
  }

  @Test
  void deadLetterIsFoundByItsMessageButNotDiscardedWithOthers() throws IOException {
    String envelope =
        alder("publish", "sales", "--lines", file("tea\nrice\n").toString(), "--wait", "custody")
            .out()
            .substring(0, 64);
    List<String> ids =
        alder("subscribe", "sales", "--after", "0", "--count", "2", "-o", "json").lines().stream()
            .map(line -> CliJson.parse(bytes(line)).path("id").asString().substring(0, 10))
            .toList();

    assertThat(alder("dead").out()).contains(ids.getFirst() + " and 1 more in sales");
    assertThat(alder("dead", "show", ids.getLast()).out()).contains(envelope);
    assertThat(alder("dead", "discard", ids.getLast()).err()).contains("with 1 other message");
    assertThat(alder("dead", "discard", envelope).exitCode()).isZero();
  }

  @Test
  void emptySelectionIsWrongUsage() {
    assertThat(alder("dead", "discard").exitCode()).isEqualTo(ExitCode.USAGE);
    assertThat(alder("dead", "retry", "--all", "abcdef").exitCode()).isEqualTo(ExitCode.USAGE);
    assertThat(alder("dead", "show", "xyz").exitCode()).isEqualTo(ExitCode.USAGE);
    assertThat(alder("tx", "xyz").exitCode()).isEqualTo(ExitCode.USAGE);
    assertThat(alder("tx", "ab".repeat(32)).exitCode()).isEqualTo(ExitCode.NOT_FOUND);
    assertThat(alder("submit", "--wait", "101%", "-").exitCode()).isEqualTo(ExitCode.USAGE);
  }
}
