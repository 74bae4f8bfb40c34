package dev.sorcha.peer.app.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.sorcha.peer.api.model.RejectionJson;
import dev.sorcha.peer.app.cli.client.NodeClient;
import dev.sorcha.peer.app.cli.json.CliJson;
import dev.sorcha.peer.app.cli.terminal.Console;
import dev.sorcha.peer.app.cli.terminal.ExitCode;
import dev.sorcha.peer.node.NodeServices;
import dev.sorcha.peer.node.PeerNode;
import dev.sorcha.peer.node.StartException;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.FutureTask;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/** Tests the commands about topics with a real node. */
@Timeout(120)
@Tag("system")
final class TopicCommandsIT {

  private Path root;
  @AutoClose private LocalNodes nodes;
  private PeerNode node;

  @BeforeEach
  void start(@TempDir Path folder) throws StartException {
    root = folder;
    nodes = new LocalNodes(root);
    node = nodes.start("one", _ -> {});
  }

  private CommandRun run(String... arguments) {
    return feed("", arguments);
  }

  private CommandRun feed(String input, String... arguments) {
    return CommandRun.with(
        input, Map.of("SORCHA_PEER_DATA_DIR", root.resolve("one").toString()), arguments);
  }

  /** Runs a command that must succeed, with arguments that spaces separate. */
  private CommandRun ok(String command) {
    CommandRun run = run(command.split(" "));
    assertThat(run.exitCode()).as("%s: %s", command, run.err()).isZero();
    return run;
  }

  private static JsonNode json(CommandRun run) {
    return CliJson.parse(run.outBytes());
  }

  private static List<String> payloads(CommandRun run) {
    return run.lines().stream().map(line -> line.split("  ", 4)[3]).toList();
  }

  @Test
  void publishedMessagesAreShownInOrderAndCounted() {
    assertThat(run("publish", "stock.eu", "größe\n5", "--header", "Source= Köln+50%").out())
        .matches("\\p{XDigit}{64}  stock.eu  1  new\n");
    ok("publish orders other");
    ok("publish stock.eu 4");
    ok("publish stock.eu 4");
    String origin = node.id().hex().substring(0, 10);

    CommandRun all = ok("subscribe stock.* --since 1h --count 3");

    assertThat(all.lines().getFirst()).matches("\\d{4}-\\S+Z  stock.eu  " + origin + "  .*");
    assertThat(payloads(all)).containsExactly("[source= Köln+50%] größe\\n5", "4", "4");
    assertThat(json(ok("subscribe stock.eu --last 1 --count 1 -o json")).path("number").asInt())
        .isEqualTo(3);
    assertThat(ok("topics").lines().getLast()).matches("stock.eu +3 +\\d KB .* " + origin);
    assertThat(ok("topics -o csv").lines().get(1)).matches("orders,1,\\d+,\\d+," + origin + ",0");
    assertThat(json(ok("topics -o json")).path("topics")).hasSize(2);
    assertThat(ok("topics --limit 1").err()).contains("--after=orders");
    assertThat(ok("topics --after=orders").out()).contains("stock.eu").doesNotContain("orders");
    assertThat(ok("topics --topic taxes.*").err()).contains("no topic matches");
    assertThat(ok("topics waiting").err()).contains("no messages are waiting");
    assertThat(ok("topics release stock.*").out()).contains("released 0 messages");
    assertThat(run("subscribe", "*", "--count", "1", "--timeout", "1").exitCode())
        .isEqualTo(ExitCode.TIMED_OUT);
  }

  @Test
  void deadlinesArePublishedAndShownAndARepeatAddsNoMessage() throws Exception {
    String past = "publish valve open --key a --wait custody --expires 2001-01-01T00:00Z";
    assertThat(run((past + " --timeout 1").split(" ")).err()).contains("has passed");
    assertThat(ok(past.replace("--wait custody ", "")).out()).endsWith("already\n");
    long before = System.currentTimeMillis();
    ok("publish valve close --key b --expires 1d");
    CommandRun repeated = run("publish valve close --key b --expires 1441m".split(" "));
    feed("x\ny\n", "publish", "valve", "--lines", "--expires", "2100-01-01T00:00Z");

    assertThat(repeated.exitCode()).isEqualTo(ExitCode.REFUSED);
    assertThat(repeated.err()).contains("is already published").doesNotContain("new key");
    List<String> shown = payloads(ok("subscribe valve --after 0 --count 4 --accept expired"));
    assertThat(shown)
        .startsWith("(expired 2001-01-01T00:00:00.000Z) open")
        .endsWith("(expires 2100-01-01T00:00:00.000Z) x", "(expires 2100-01-01T00:00:00.000Z) y");
    JsonNode second = json(ok("subscribe valve --after 1 --count 1 -o json"));
    assertThat(second.path("expiresAt").asLong() - Duration.ofDays(1).toMillis())
        .isBetween(before, System.currentTimeMillis());
    CommandRun raw = ok("subscribe valve --after 0 --count 1 --raw");
    assertThat(raw.out()).isEqualTo("close");
    assertThat(raw.err()).contains("position 1 is withheld (expired)");
    assertThat(ok("subscribe valve --after 0 --count 1 --raw --accept expired").err())
        .contains("has expired");
    assertThat(ok("list --topic valve").out()).contains("(expired 2001-");
    Path file = root.resolve("envelope");
    run("topics", "save", second.path("envelope").asString(), file.toString());
    assertThat(Files.getPosixFilePermissions(file)).doesNotContain(PosixFilePermission.OTHERS_READ);
    assertThat(
            json(run("topics", "verify", file.toString(), "-o", "json"))
                .at("/messages/0/expiresAt"))
        .isEqualTo(second.path("expiresAt"));
  }

  @Test
  void watchDetectsARollback() throws Exception {
    // The second node stands for the first after a rollback: their histories differ at sequence 2.
    nodes.start("two", _ -> {});
    feed("a\nb\n", "submit", "--lines", "-");
    feed("a\nc\nd\n", "submit", "--lines", "-", "--data-dir", root.resolve("two").toString());
    Path link = Files.createSymbolicLink(root.resolve("current"), root.resolve("one"));
    Path inbox = root.resolve("inbox");
    String[] arguments = {
      "watch", "--after=1", "--count=2", "--save=" + inbox, "--data-dir=" + link
    };
    FutureTask<CommandRun> watch = new FutureTask<>(() -> run(arguments));
    Thread.ofVirtual().start(watch);
    await().atMost(Duration.ofMinutes(1)).until(() -> Files.exists(inbox));

    Files.delete(link);
    Files.createSymbolicLink(link, root.resolve("two"));
    node.close();

    assertThat(watch.get().err()).contains("CURSOR_AHEAD", "the disk was set back");
    assertThat(watch.get().exitCode()).isNotZero();
    assertThat(watch.get().lines()).hasSize(1);
  }

  @Test
  void publishAndSubmitNameFilesAndTextInTheSameWay() throws IOException {
    String file = Files.writeString(root.resolve("price.txt"), "tea").toString();
    String likeAHash = "-ICa_01pvs552r41vgxwi4kNfq-4QfEhMwZnt30uJZA";
    String[] expected = {"tea", file, "-", likeAHash, "a", "b"};

    for (String command : List.of("submit", "publish prices")) {
      ok(command + " --file " + file);
      assertThat(ok(command + " --text " + file).err()).isEmpty();
      ok(command + " --text -");
      ok(command + " --text " + likeAHash);
      ok(command + " --lines --text a\nb");
    }

    assertThat(ok("watch --after 0 --count 6 --raw --lines").lines()).containsExactly(expected);
    assertThat(payloads(ok("subscribe prices --after 0 --count 6"))).containsExactly(expected);
  }

  @Test
  void payloadThatNamesAFileIsPublishedWithAHint() throws IOException {
    String file = Files.writeString(root.resolve("price.txt"), "tea").toString();

    assertThat(ok("publish prices " + file).err()).contains("use --file for the file");
    assertThat(ok("subscribe prices --after 0 --count 1 --raw").out()).isEqualTo(file);
  }

  @Test
  void keyMakesARepeatedCommandHarmless() {
    ok("publish orders one --key k");
    feed("a\nb\n", "publish", "orders", "--lines", "--key", "k");

    assertThat(ok("publish orders one --key k").out()).endsWith("  1  already\n");
    assertThat(run("publish", "orders", "two", "--key", "k").err()).contains("KEY_REUSED");
    assertThat(feed("a\nb\nc\n", "publish", "orders", "--lines", "--key", "k").err())
        .contains("3 messages published, 2 of them already");
    assertThat(payloads(ok("subscribe orders --after 0 --count 4")))
        .containsExactly("one", "a", "b", "c");
  }

  @Test
  void linesComeFromAFileThatIsNamedAsForSubmit() throws IOException {
    Path file = Files.writeString(root.resolve("prices.txt"), "tea\nrice\n");

    assertThat(run("publish", "prices", "--lines", file.toString()).err())
        .contains("2 messages published");
    assertThat(payloads(ok("subscribe prices --after 0 --count 2"))).containsExactly("tea", "rice");
  }

  @Test
  void linesShareRequestsAndKeepTheirOrder() {
    List<String> numbers = IntStream.range(0, 1_500).mapToObj(Integer::toString).toList();

    CommandRun published =
        feed(String.join("\n", numbers) + "\n", "publish", "n", "--lines", "--header", "a=b");

    assertThat(published.lines())
        .as(published.err())
        .hasSize(2)
        .first()
        .asString()
        .endsWith("  1-1024  new");
    assertThat(payloads(ok("subscribe n --after 0 --count 1500")))
        .isEqualTo(numbers.stream().map("[a=b] "::concat).toList());
  }

  @Test
  void largeBinaryPayloadAndOneThatLooksLikeAHashStayAsTheyAre() throws IOException {
    byte[] large = new byte[(10 << 20) - 4_096];
    Arrays.fill(large, (byte) 0xfe);
    String likeAHash = "-" + "A".repeat(42);

    ok("publish files --file " + Files.write(root.resolve("large"), large));
    ok("publish words -- " + likeAHash);

    assertThat(Arrays.equals(ok("subscribe files --after 0 --count 1 --raw").outBytes(), large))
        .isTrue();
    assertThat(ok("subscribe words --after 0 --count 1 --raw").out()).isEqualTo(likeAHash);
  }

  @Test
  void waitEndsWhenAPeerHasTheEnvelope() throws StartException {
    assertThat(run("publish", "orders", "alone", "--wait", "strict", "--timeout", "1").exitCode())
        .isEqualTo(ExitCode.TIMED_OUT);
    nodes.start("two", changes -> changes.bootstrap = LocalNodes.at(node.peerAddress().port()));

    assertThat(ok("publish orders copied --wait strict --copies 2").lines()).hasSize(2);
  }

  @Test
  void subscribeContinuesAfterARestartOfTheNode() throws Exception {
    ok("publish orders before");
    var out = new ByteArrayOutputStream();
    var console =
        new Console(
            InputStream.nullInputStream(),
            new PrintStream(out, true, UTF_8),
            new PrintStream(new ByteArrayOutputStream(), true, UTF_8),
            Map.of("SORCHA_PEER_DATA_DIR", root.resolve("one").toString()),
            false);
    var reader =
        new FutureTask<>(() ->
            Cli.run(
                console, "subscribe orders --after 0 --count 2 --raw --timeout 100".split(" ")));
    Thread.ofVirtual().start(reader);
    await("the first message is shown").atMost(Duration.ofSeconds(60)).until(() -> out.size() > 0);

    node.close();
    nodes.start("one", _ -> {});
    ok("publish orders after");

    assertThat(reader.get()).isZero();
    assertThat(out.toString(UTF_8)).isEqualTo("beforeafter");
  }

  @Test
  void subscriberResumesAndItsRejectionsAreShownAndDiscarded() throws Exception {
    ok("publish orders a");
    ok("publish orders b");
    String shop = "subscribe orders --subscriber shop --after 0 --count 1 -o json";
    long first = json(ok(shop)).path("position").asLong();
    JsonNode second = json(ok(shop));
    assertThat(second.path("text").asString()).isEqualTo("b");
    String token = Files.readString(root.resolve("one/api.token")).strip();
    try (NodeClient client = new NodeClient(node.api().orElseThrow(), token, "test", null)) {
      for (long position : List.of(first, second.path("position").asLong())) {
        client.post(
            "/api/v1/subscribers/shop/rejections",
            new RejectionJson.Reject(position, "no such item"),
            RejectionJson.Changed.class);
      }
    }

    assertThat(ok("subscribers").err())
        .contains("shop reads orders", "shop has rejected 2 messages");
    assertThat(ok("subscribers --wide").lines().getLast()).matches(".* 2 +0 +orders");
    assertThat(ok("subscribers rejected shop").out())
        .matches("position " + first + ", rejected .*: no such item\n  .*  a\n.*\n  .*  b\n");
    assertThat(ok("subscribers discard shop " + first).out()).isEqualTo("discarded  1 item\n");
    assertThat(run("subscribers", "discard", "shop", "" + first).exitCode())
        .isEqualTo(ExitCode.NOT_FOUND);
    assertThat(json(ok("subscribers rejected shop -o json")).at("/message/text").asString())
        .isEqualTo("b");
    ok("subscribers discard shop --all");
    assertThat(ok("subscribers rejected shop").out()).isEmpty();
  }

  @Test
  void savedEnvelopeIsVerifiedWithoutANodeUnlessItIsAltered() throws IOException {
    String hash = json(ok("publish orders 100 -o json")).path("envelope").asString();
    JsonNode message = json(ok("subscribe orders --after 0 --count 1 -o json"));
    Path file = root.resolve("proof");
    ok("topics save " + hash + " " + file);
    assertThat(run("topics", "save", hash, file.toString()).err()).contains("it exists");
    node.close();

    assertThat(ok("topics verify " + file + " --origin " + node.id().hex()).lines())
        .contains(
            "key        " + node.id().hex(),
            "topic      orders",
            "1  " + message.path("id").asString() + "  100");
    assertThat(json(ok("topics verify -o json " + file)).path("epoch"))
        .isEqualTo(message.path("epoch"));
    CommandRun other = run("topics", "verify", file.toString(), "--origin", "a".repeat(64));
    assertThat(other.exitCode()).isEqualTo(ExitCode.FAILED);
    assertThat(other.err()).contains("signed by another key");

    Files.writeString(
        file,
        Files.readString(file, StandardCharsets.ISO_8859_1).replace("100", "900"),
        StandardCharsets.ISO_8859_1);
    CommandRun altered = run("topics", "verify", file.toString());
    assertThat(altered.exitCode()).isEqualTo(ExitCode.FAILED);
    assertThat(altered.err()).contains("its signature is wrong");
    assertThat(altered.out()).isEmpty();
  }

  @Test
  void watchMarksEnvelopesOrLeavesThemOut() {
    ok("publish orders one");
    feed("plain", "submit", "-");

    List<String> both = ok("watch --after 0 --count 2 --envelopes -o json").lines();

    assertThat(both.getFirst()).contains("\"envelope\":true");
    assertThat(both.getLast()).doesNotContain("envelope");
    assertThat(ok("watch --after 0 --count 1 --raw").out()).isEqualTo("plain");
    assertThat(ok("watch --after 0 --count 1 --no-envelopes --raw").out()).isEqualTo("plain");
  }

  @Test
  void limitedTokenReachesOnlyItsTopics() throws IOException {
    String token = ok("token add shop --rights publish:orders,read:stock.*").out();
    String as = " --token-file " + Files.writeString(root.resolve("token"), token);
    ok("publish stock.eu 5");
    await("the node knows the token")
        .atMost(Duration.ofSeconds(60))
        .until(() -> run(("topics" + as).split(" ")).exitCode() == 0);

    ok("publish orders one" + as);
    ok("topics waiting" + as);
    JsonNode stock = json(ok("subscribe stock.* --after 0 --count 1 -o json" + as));
    String id = stock.path("id").asString();
    for (String name : List.of(id, id.substring(0, 10), stock.path("envelope").asString())) {
      ok("topics save " + name + " " + root.resolve(name) + as);
    }
    assertThat(ok("subscribe stock.* --subscriber shop --since 1h --count 1 --raw" + as).out())
        .isEqualTo("5");
    assertThat(run(("publish orders two --wait custody --timeout 1s" + as).split(" ")).exitCode())
        .as("it may wait, but this node has no peers")
        .isEqualTo(ExitCode.TIMED_OUT);
    ok("subscribers resume shop" + as);
    for (String refused : List.of("publish stock.eu 4", "subscribe orders", "watch --after 0")) {
      assertThat(run((refused + as).split(" ")).exitCode()).as(refused).isEqualTo(ExitCode.REFUSED);
    }
  }

  @Test
  void subscriberChangesItsTopicsAndItsRemovalSaysWhatWasLeft() {
    ok("publish orders one");
    ok("subscribe orders --subscriber erp --after 0 --count 1");
    ok("publish orders two");
    ok("publish returns three");
    ok("subscribe returns --after 0 --count 1");

    assertThat(ok("subscribers topics erp orders returns").out())
        .contains("reads orders,returns after 1, and is 2 messages behind");
    assertThat(ok("subscribers -o csv").lines().getFirst())
        .endsWith(",unacknowledged,behind,state,topics,rejected,retrying");
    assertThat(ok("subscribers topics erp returns").err())
        .contains("passes over messages of orders");
    assertThat(ok("subscribers rm erp").err()).contains("it was 1 message behind", "after 1");
  }

  @Test
  void errorOfAHandlerIsEscapedInJsonAndItsRetryIsMarked() {
    feed("9\n5\n3\n", "publish", "stock", "--lines");
    ok("subscribe stock --subscriber erp --after 0 --count 1");
    var _ =
        NodeServices.of(node)
            .subscriberControl()
            .reportFailure("erp", 2, Character.toString(0x9b) + Character.toString(0x202e));

    assertThat(ok("subscribers -o json").out()).contains("\\u009b\\u202e");

    ok("subscribers skip erp");
    ok("subscribe stock --subscriber erp --count 1");
    ok("subscribers retry erp");
    assertThat(payloads(ok("subscribe stock --subscriber erp --count 1")))
        .containsExactly("(late, retry) 5");
  }

  @Test
  void commandsSelectOriginsButNotByAnUncertifiedName() {
    String own = " --origin " + node.id().hex();
    String other = " --origin " + "ab".repeat(32);
    ok("publish prices tea");

    assertThat(payloads(ok("subscribe prices --subscriber till --after 0 --count 1" + own + other)))
        .containsExactly("tea");
    assertThat(ok("list" + own).out()).contains("tea");
    assertThat(ok("list" + other).out()).isEmpty();
    assertThat(ok("subscribers topics till prices" + other).err()).contains("replaces its filter");
    assertThat(run("subscribe", "prices", "--origin", "one").err()).contains("no member 'one'");
    assertThat(run("list", "--valid-keys-only").err()).contains("open network");
    assertThat(run("list", "--origin", "").exitCode()).isEqualTo(ExitCode.USAGE);
  }

  @Test
  void lingerGathersLinesIntoOneEnvelope() {
    // Without its line feed, the last line has not arrived until the input ends.
    assertThat(feed("a\nb", "publish", "readings", "--lines").lines()).hasSize(2);
    assertThat(feed("c\nd", "publish", "readings", "--lines", "--linger", "1h").lines()).hasSize(1);

    assertThat(payloads(ok("subscribe readings --after 0 --count 4")))
        .containsExactly("a", "b", "c", "d");
    assertThat(run("publish", "readings", "--lines", "--linger=1s", "--key=k").err())
        .contains("without --key");
  }
}
