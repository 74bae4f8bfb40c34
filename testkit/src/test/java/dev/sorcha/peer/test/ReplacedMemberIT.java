package dev.sorcha.peer.test;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.sorcha.peer.app.cli.Cli;
import dev.sorcha.peer.app.cli.terminal.Console;
import dev.sorcha.peer.net.keys.KeyFiles;
import dev.sorcha.peer.node.enrollment.Networks;
import dev.sorcha.peer.topics.envelope.Envelope;
import dev.sorcha.peer.topics.envelope.EnvelopeHeader;
import dev.sorcha.peer.topics.envelope.EnvelopeSigner;
import dev.sorcha.peer.topics.envelope.KnownSignatures;
import dev.sorcha.peer.topics.envelope.MessageBatch;
import dev.sorcha.peer.topics.envelope.MessageContent;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyPair;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Runs the runbook's commands for a lost machine and a stolen key, with messages in flight. */
@Tag("system")
final class ReplacedMemberIT {
  private static final int HUB = 0;
  private static final int SHOP = 1;
  private static final int BRANCH = 2;
  private static final String NAME = Members.nameOf(SHOP);

  private final Members members = new Members(Duration.ofDays(1));
  @RegisterExtension final TestNetwork network = members.network;
  @TempDir Path folder;
  private String memberId = "";
  private String invitation = "";
  private long forgedEpoch;

  @BeforeEach
  void addMembers() {
    memberId = network.join().id();
    network.join();
    network.awaitLinked();
    network.awaitEverywhere(network.node(SHOP).publish("sales", "first"));
  }

  private static List<String> steps(String heading) throws IOException {
    String page = Files.readString(Path.of("../docs/runbook.md"));
    int begin = page.indexOf("```sh\n", page.indexOf("## " + heading)) + "```sh\n".length();
    return page.substring(begin, page.indexOf("```", begin)).lines().toList();
  }

  /** Runs a line on the machine that its comment names. The test network stands in for "run". */
  private void run(String line) {
    String command = line.substring("sorcha-peer ".length(), line.indexOf('#')).strip();
    if (command.equals("run")) {
      network.restart(SHOP);
      return;
    }
    String[] words = command.replace("shop", NAME).replace("'acme:…'", invitation).split(" ");
    CommandRun run =
        CommandRun.of(network.node(line.contains("# on the authority") ? HUB : SHOP), words);
    assertThat(run.exitCode()).as("%s: %s", line, run.err()).isZero();
    if (command.startsWith("network invite")) {
      invitation = run.out().strip();
      assertThat(run.err()).contains("keys of " + NAME + " are retired");
    } else if (line.contains("is behind")) {
      assertThat(run.out()).contains("BEHIND");
    }
  }

  private List<JsonNode> messages(int node, int count) {
    var _ = network.node(node).awaitMessages("sales", count);
    return JsonMapper.shared()
        .readTree(Members.get(network.node(node), "/messages?topics=sales&accept=retired"))
        .path("messages")
        .valueStream()
        .toList();
  }

  private void assertDelivered(int node, String... expected) {
    List<JsonNode> messages = messages(node, expected.length);
    assertThat(messages)
        .map(it ->
            "%s: %s, %s"
                .formatted(
                    it.path("text").asString(),
                    it.path("order").asString(),
                    it.path("keyStatus").asString()))
        .zipSatisfy(List.of(expected), (found, pattern) -> assertThat(found).matches(pattern));
    assertThat(messages)
        .map(it -> it.path("origin").valueStream().map(JsonNode::asString).toList())
        .containsOnly(List.of(memberId, NAME, "member"));
  }

  private static byte[] envelope(KeyPair key, long epoch, String text) {
    long nextYear = Instant.now().plus(Duration.ofDays(365)).toEpochMilli();
    var content = new MessageContent(ByteString.copyFromUtf8(text), Map.of());
    return Envelope.seal(
            "acme",
            new EnvelopeHeader("sales", epoch, 1, 0, 0, nextYear + epoch, 0),
            List.of(new MessageBatch("till", "", List.of(content))),
            new EnvelopeSigner(key, new KnownSignatures()))
        .bytes();
  }

  private void forge(KeyPair key, String text) {
    network.awaitAt(network.node(BRANCH).submit(envelope(key, ++forgedEpoch, text)), HUB);
  }

  @Test
  void newMachineContinuesALostMember() throws Exception {
    network.cut(BRANCH);
    network.awaitAt(network.node(SHOP).publish("sales", "in flight"), HUB);
    network.node(SHOP).peer().close();
    Files.move(network.node(SHOP).dataFolder(), folder.resolve("lost"));

    steps("Lost member").forEach(this::run);
    assertDelivered(SHOP, "first: next, former", "in flight: next, former");
    network.node(SHOP).publish("sales", "new");
    network.heal();

    assertDelivered(HUB, "first: next, valid", "in flight: next, valid", "new: next, valid");
    // The message and the news about its key race each other to the branch.
    assertDelivered(
        BRANCH, "first: next, valid", "in flight: next, (valid|former)", "new: next, valid");
  }

  @Test
  void stolenKeyIsMarkedAndCannotDisturbItsSuccessor() throws Exception {
    KeyPair stolen = KeyFiles.readKeyPair(network.node(SHOP).dataFolder().resolve("node.key"));
    network.cut(SHOP);
    network.node(SHOP).publish("stock", "in the outbox");
    network.node(SHOP).peer().close();
    network.heal();
    // The control: until the first step, the thief passes as the member.
    forge(stolen, "unnoticed");

    List<String> steps = steps("Stolen key");
    run(steps.getFirst());
    forge(stolen, "before the join");
    steps.stream().skip(1).forEach(this::run);
    network.node(SHOP).publish("sales", "new 1");
    var _ = messages(HUB, 4);
    forge(stolen, "after the join");
    network.node(SHOP).publish("sales", "new 2");

    String[] expected = {
      "first: next, valid",
      "unnoticed: next, valid",
      "before the join: next, retired",
      "new 1: next, valid",
      "after the join: late, retired",
      "new 2: next, valid"
    };
    assertDelivered(HUB, expected);
    assertThat(network.node(HUB).awaitMessages("stock", 1).getFirst().origin().id())
        .isEqualTo(memberId);
    rebuildIndexOfHub();
    assertDelivered(HUB, expected);
    assertOfflineChecks(messages(HUB, expected.length));
  }

  private void rebuildIndexOfHub() throws IOException {
    network.node(HUB).peer().close();
    Files.delete(network.node(HUB).dataFolder().resolve("topics.db"));
    network.restart(HUB);
  }

  private void assertOfflineChecks(List<JsonNode> messages) throws IOException {
    List<byte[]> saved =
        messages.stream()
            .map(it -> network.node(HUB).find(it.path("envelope").asString()).orElseThrow())
            .toList();
    network.node(HUB).peer().close();
    Path list = network.node(HUB).dataFolder().resolve("network");
    String root = "--root=" + list.resolve("ca.crt");
    byte[] genuine = saved.getLast();
    byte[] forged = saved.get(4);

    // The control: a comparison of bare keys gets both of them wrong.
    assertThat(verify(forged, "--origin", memberId)).startsWith("0 ");
    assertThat(verify(genuine, "--origin", memberId)).startsWith("1 ").contains("--root");

    assertThat(verify(forged, root, "--origin", memberId)).startsWith("1 ").contains("was retired");
    assertThat(verify(genuine, root, "--origin", memberId))
        .startsWith("0 ")
        .containsPattern("member +" + NAME);
    assertThat(verify(saved.getFirst(), root, "--origin", NAME, "--output", "json"))
        .startsWith("0 ")
        .contains("keyRetiredAt", NAME);
    assertThat(verify(genuine, root, "--origin", Members.nameOf(HUB))).startsWith("1 ");
    assertThat(verify(envelope(KeyFiles.newKey(), 1, "x"), root))
        .startsWith("1 ")
        .contains("not in the member list");
    assertThat(verify(genuine, root, "--members=" + folder)).startsWith("2 ");
    Networks.create(folder, "acme", "other", List.of(), false, "", Duration.ofDays(1));
    assertThat(verify(genuine, "--root=" + folder.resolve("network/ca.crt"), "--members=" + list))
        .startsWith("1 ")
        .contains("not signed by this root");
  }

  /** Returns the exit code, followed by all output. */
  static String verify(byte[] envelope, String... options) {
    var written = new ByteArrayOutputStream();
    var out = new PrintStream(written, true, UTF_8);
    var console = new Console(new ByteArrayInputStream(envelope), out, out, Map.of(), false);
    Stream<String> words = Stream.concat(Stream.of("topics", "verify", "-"), Stream.of(options));
    return Cli.run(console, words.toArray(String[]::new)) + " " + written.toString(UTF_8);
  }
}
