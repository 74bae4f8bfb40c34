package dev.sorcha.peer.app.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.sorcha.peer.app.cli.terminal.ExitCode;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests how commands show the names of peers, and which peer a name selects. */
@Tag("system")
final class PeerNamesIT {

  @AutoClose private FakeNode node;

  @BeforeEach
  void start(@TempDir Path folder) throws IOException {
    node = new FakeNode(folder);
  }

  @Test
  void certifiedNameWinsOverAPeerThatClaimsIt() {
    add("111111", "lab", false);
    String member = add("222222", "lab", true);

    assertThat(run("peers ban lab --for forever").lines())
        .containsExactly("banned  " + member + "  10.0.0.2:5001  for good  lab");
    assertThat(node.peers.banned()).containsExactly(member + " {\"reason\":\"\"}");
  }

  @Test
  void displayNameIsShownBesideTheCertifiedNameAndSelectsNoPeer() {
    node.peers.add(
        "111111", "online", "\"name\":\"depot\",\"nameCertified\":true,\"displayName\":\"東京\"");

    assertThat(run("peers").out()).contains("1111110000  東京 (depot)  ");
    assertThat(run("peers rm --dry-run 東京").exitCode()).isNotEqualTo(ExitCode.OK);
    assertThat(run("peers rm --dry-run depot").exitCode()).isEqualTo(ExitCode.OK);
  }

  @Test
  void idWinsOverAPeerThatClaimsItAsItsName() {
    String owner = add("111111", "", false);
    add("222222", "111111", false);
    add("333333", owner, true);
    add("444444", "abcdef", false);

    assertThat(run("peers rm --dry-run 111111").out()).startsWith("would remove  " + owner);
    assertThat(run("peers rm --dry-run " + owner).out()).startsWith("would remove  " + owner);
    assertThat(run("ping abcdef").exitCode()).isEqualTo(ExitCode.NOT_FOUND);
  }

  @ParameterizedTest
  @ValueSource(strings = {"peers ban", "peers rm", "peers unban", "ping"})
  void claimedNameChangesNothingAndIsAnsweredWithTheId(String command) {
    String claimant = add("111111", "lab", false);
    node.answer(
        "/api/v1/bans", "{\"bans\":[{\"id\":\"%s\",\"name\":\"lab\"}]}".formatted(claimant));

    CommandRun refused = run(command + " lab");

    assertThat(refused.exitCode()).isEqualTo(ExitCode.USAGE);
    assertThat(refused.err()).contains("is not a certified name", claimant);
    assertThat(node.peers.banned()).isEmpty();
    assertThat(node.peers.removed()).isEmpty();
  }

  @Test
  void nameInASharedSummarySelectsNoPeerToPing() {
    String claimant = add("111111", "lab", false);
    node.answer(
        "/api/v1/network/status",
        "{\"sharing\":true,\"members\":[{\"id\":\"%s\",\"summary\":{}}]}".formatted(claimant));

    assertThat(run("ping lab").err()).contains("is not a certified name", claimant);
  }

  @Test
  void listedPeerThatTheNodeHasLostGivesNoReply() {
    String id = add("111111", "depot", true);
    node.handle(
        "/api/v1/peers/" + id + "/ping",
        exchange -> FakeNode.problem(exchange, 404, "NO_SUCH_PEER"));

    CommandRun ping = run("ping depot");

    assertThat(ping.exitCode()).isEqualTo(ExitCode.FAILED);
    assertThat(ping.out()).startsWith("no reply from depot 1111110000: it has left the network");
  }

  @ParameterizedTest
  @ValueSource(strings = {"lab", "decade"})
  void ambiguousTextIsRefusedWithItsCandidates(String text) {
    String first = add("decade", "lab", true);
    String second = add("222222", text, true);

    CommandRun refused = run("peers rm " + text);

    assertThat(refused.exitCode()).isEqualTo(ExitCode.USAGE);
    assertThat(refused.err()).contains("matches 2 peers", first, second);
    assertThat(node.peers.removed()).isEmpty();
  }

  @Test
  void listsAndEventsMarkAClaimedNameAndShowItAsText() {
    String id = add("111111", "=x\\u001b[2J\\n", false);
    node.answer(
        "/api/v1/events",
        """
        {"events":[{"fields":{"peer":"%s","claimedName":"x\\u001b"}},{"fields":{"peer":"%1$s","peerName":"lab"}}]}\
        """
            .formatted(id));

    assertThat(run("peers").out()).contains("1111110000  \"=x_[2J_\"?  ");
    assertThat(run("peers --output csv").out()).doesNotContain("\u001b", ",=x", ",\"=x");
    assertThat(run("events").out()).contains("peer=\"x_\"? 1111110000\n", "peer=lab 1111110000\n");
  }

  @Test
  void terminalShowsAnEventAsASentenceAndAPipeAsFields() {
    node.answer(
        "/api/v1/events",
        """
        {"events":[{"code":"peer-banned","fields":{"for":"PT1H"},"text":"Banned lab\\u001b."}]}\
        """);

    assertThat(CommandRun.onTerminal("events", "--data-dir", node.folder()).out())
        .endsWith("  Banned lab?.\n");
    assertThat(run("events").out()).contains("peer-banned", "for=PT1H");
  }

  @Test
  void peerWhoseLinkBrokeIsGoneWhileItsChecksAreStillCounted() {
    String id = node.peers.add("111111", "failing", "\"presence\":\"gone\",\"failures\":1");

    assertThat(run("peers").lines().getLast()).endsWith("  gone");
    assertThat(run("peers --quiet --state failing").lines()).containsExactly(id);
  }

  @Test
  void slowPeerIsListedAsSlowAndAlsoAsOnline() {
    String slow = node.peers.add("111111", "online", "\"status\":\"slow\"");
    String fast = add("222222", "", false);

    assertThat(run("peers --quiet --state slow").lines()).containsExactly(slow);
    assertThat(run("peers --quiet --state online").lines()).containsExactly(slow, fast);
  }

  @ParameterizedTest
  @ValueSource(strings = {"Warehouse-North-17", "wareh...th-17"})
  void inexactNameChangesNothingAndIsAnsweredWithTheExactOne(String text) {
    String id = add("111111", "warehouse-north-17", true);

    CommandRun refused = run("peers ban " + text);

    assertThat(refused.exitCode()).isEqualTo(ExitCode.USAGE);
    assertThat(refused.err()).contains(id, "warehouse-north-17");
    assertThat(node.peers.banned()).isEmpty();
  }

  private String add(String digits, String name, boolean certified) {
    return node.peers.add(
        digits, "online", "\"name\":\"%s\",\"nameCertified\":%b".formatted(name, certified));
  }

  private CommandRun run(String command) {
    return CommandRun.of((command + " --data-dir " + node.folder()).split(" "));
  }
}
