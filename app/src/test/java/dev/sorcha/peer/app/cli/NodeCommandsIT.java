package dev.sorcha.peer.app.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.sorcha.peer.app.cli.client.CommandHints;
import dev.sorcha.peer.app.cli.terminal.ExitCode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests commands about a node and its peers with a fake node that implements the documented API.
 */
@Timeout(60)
@Tag("system")
final class NodeCommandsIT {

  @TempDir private Path folder = Path.of("");
  @AutoClose private FakeNode node;
  private Instant nextCheck = Instant.EPOCH;
  private String linked = "";
  private String failing = "";
  private String heardOf = "";

  @BeforeEach
  void start() throws IOException {
    node = new FakeNode(Files.createDirectory(folder.resolve("node")));
    Instant now = Instant.now();
    nextCheck = now.plusSeconds(3_600);
    failing =
        node.peers.add(
            "abcdef01",
            "failing",
            "\"failures\":2,\"lastFailure\":\"no answer\\u001b[2J in 10 s\",\"nextCheck\":"
                + nextCheck.toEpochMilli()
                + ",\"lastSeen\":"
                + now.minusSeconds(7_300).toEpochMilli());
    heardOf = node.peers.add("abcdef02", "unverified", "\"lastSeen\":null,\"latencyMs\":null");
    linked =
        node.peers.add(
            "c0ffee",
            "online",
            "\"path\":\"stream out\",\"bootstrap\":true,\"distributes\":false,"
                + "\"source\":\"10.0/16\",\"latencyMs\":0.412,\"failures\":0,\"lastFailure\":\"\","
                + "\"firstSeen\":"
                + now.minusSeconds(90_000).toEpochMilli()
                + ",\"lastSeen\":"
                + now.minusSeconds(95).toEpochMilli());
  }

  @Test
  void statusDescribesTheNode() {
    CommandRun table = run("status");

    assertThat(table.lines())
        .contains(
            "network    online, 4 of 5 known peers reachable",
            "roles      full, bootstrap",
            "discovery  initial, not started; no peer has answered",
            "address    127.0.0.1:5001",
            "started    2 h ago")
        .noneMatch(line -> line.startsWith("partition") || line.startsWith("round"));
    assertThat(run("status", "--output", "json").out())
        .startsWith("{\"schema\":\"status/v1\",")
        .endsWith("}\n");
  }

  @Test
  void statusShowsTheExternalAddressAndExplainsPassingStates() {
    node.answer(
        "/api/v1/status",
        """
        {"state":"degraded","verdict":"healthy","peerAddress":"0.0.0.0:5001","discovery":{"phase":"discovery"}}\
        """);
    node.answer("/api/v1/address", "{\"advertised\":\"203.0.113.7:5001\",\"source\":\"STUN\"}");

    assertThat(run("status").lines())
        .contains(
            "health     healthy, but a finding follows if the network stays degraded",
            "discovery  running, finding new peers; no peer has answered",
            "external   203.0.113.7:5001, source: STUN",
            "address    0.0.0.0:5001 (listening on every interface)");
  }

  @Test
  void membersWithoutSummariesHasNoEmptyColumnsOnATerminalAndDoesNotDoubtItself() {
    node.answer(
        "/api/v1/network/status",
        """
        {"members":[{"id":"aaaaaaaaaa","name":"alder","self":true,"state":"online"},\
        {"id":"bbbbbbbbbb","name":"birch","state":"silent","heardAgeMillis":20000}]}\
        """);

    assertThat(CommandRun.onTerminal("members", "--data-dir", node.folder().toString()).lines())
        .contains(
            "NAME      ID          STATE   LAST SEEN",
            "alder     aaaaaaaaaa  online  this node",
            "\"birch\"?  bbbbbbbbbb  silent  20 s ago");
    assertThat(run("members").lines())
        .contains("alder     aaaaaaaaaa  online  -       -       -          -     -");
  }

  @Test
  void statusNamesTheSignsOfAPartitionAndTheLastRound() {
    long now = System.currentTimeMillis();
    node.look(
        """
        "answering":4,\
        "network":{"active":4,"wanted":5,"departed":2,"partitionSigns":["3 of 4 links fell silent",\
        "no news\\u001b[31m"],"partitionSince":%d},\
        "discovery":{"phase":"active","round":13,"lastRound":{"number":12,"asked":4,"answered":3,\
        "heard":40,"added":2,"refused":1,"known":7},"lastSuccess":%d,"nextRound":%d}\
        """
            .formatted(now - 185_000, now - 25_500, now + 605_000));

    assertThat(run("status").lines())
        .contains(
            "network    online, 4 of 5 known peers reachable; 2 gone, see",
            "partition  suspected, began 3 min ago",
            "           3 of 4 links fell silent",
            "           no news?[31m",
            "discovery  active; a peer answered 25 s ago; next search in 10 min",
            "round      12: 3 of 4 peers answered, 2 new of 40 named, 1 refused");
    assertThat(run("status").out())
        .contains("'sorcha-peer peers --data-dir ", CommandHints.word(node.folder()) + "'");
  }

  @Test
  void peersHasTheColumnsOfTheOriginalServicesAndStatesInWords() {
    CommandRun table = run("peers");

    String clock =
        DateTimeFormatter.ofPattern("HH:mm").format(nextCheck.atZone(ZoneId.systemDefault()));
    assertThat(table.exitCode()).isZero();
    assertThat(table.lines())
        .containsExactly(
            "PEER ID     NAME  ADDRESS        LAST SEEN  LATENCY  STATUS",
            "c0ffee0000  -     10.0.0.3:5001  1 min ago  0.4 ms   online",
            "abcdef0100  -     10.0.0.1:5001  2 h ago    -        failing 2/3",
            "abcdef0200  -     10.0.0.2:5001  never      -        unverified");
    assertThat(run("peers", "--wide").out())
        .contains("stream out", "failing 2 of 3, next check " + clock);
  }

  @Test
  void absentAndSilentPeersAreListedWithTheirAges() {
    long now = System.currentTimeMillis();
    node.peers.add(
        "aa0001", "gone", "\"since\":%d,\"nextCheck\":%d".formatted(now - 185_500, now + 40_900));
    node.peers.add("aa0002", "left", "\"since\":%d".formatted(now - 65_000));
    node.peers.add(
        "aa0003",
        "online",
        "\"presence\":\"silent\",\"since\":%d,\"latencyMs\":0.5,\"latencyAt\":%d"
            .formatted(now - 12_300, now - 545_000));

    assertThat(run("peers", "--wide").lines())
        .anyMatch(line -> line.matches("aa0001.* gone 3 min ago, next check in \\d+ s .*"))
        .anyMatch(line -> line.matches("aa0002.* left 1 min ago .*"))
        .anyMatch(line -> line.matches("aa0003.* 0\\.5 ms \\(9 min old\\) .* silent 1\\d s .*"));
    assertThat(run("peers", "--quiet", "--state", "gone").lines())
        .singleElement()
        .asString()
        .startsWith("aa0001");
  }

  @Test
  void absentPeerShowsItsLastFailureAndNoTimeOfReaching() {
    node.peers.add("aa0001", "gone", "\"firstSeen\":1,\"lastSeen\":1,\"lastFailure\":\"refused\"");

    assertThat(run("peers", "--wide").lines())
        .filteredOn(line -> line.startsWith("aa0001"))
        .singleElement()
        .asString()
        .endsWith("refused")
        .doesNotContain("never");
  }

  @Test
  void absentPeerIsBannedByItsPrefix() {
    node.peers.add("aa0001", "gone", "");

    assertThat(run("peers", "ban", "aa0001", "--dry-run").out())
        .startsWith("would ban  aa0001")
        .contains("  10.0.0.4:5001  ");
  }

  @Test
  void numberWithoutAUnitIsShownAsSeconds() {
    assertThat(run("peers", "ban", "c0ffee", "--for", "24", "--dry-run").out())
        .endsWith("  for 24 s\n");
  }

  @Test
  void wideShowsReasonsWithoutControlCharacters() {
    assertThat(run("peers", "--wide").lines())
        .satisfiesExactly(
            heading ->
                assertThat(heading)
                    .containsSubsequence(
                        "STATUS", "BOOTSTRAP", "ROLE", "SOURCE", "FIRST SEEN", "REACHED", "WHY"),
            online ->
                assertThat(online)
                    .containsSubsequence("online", "yes", "read-only", "10.0/16", "1 d ago", "-"),
            fails -> assertThat(fails).endsWith("no answer?[2J in 10 s"),
            heard -> assertThat(heard).contains("unverified"));
  }

  @ParameterizedTest
  @CsvSource({
    "state, 'c0, abcdef01, abcdef02'",
    "id, 'abcdef01, abcdef02, c0'",
    "address, 'abcdef01, abcdef02, c0'",
    "seen, 'c0, abcdef01, abcdef02'",
    "latency, 'c0, abcdef01, abcdef02'"
  })
  void quietPrintsIdsInTheRequestedOrder(String sort, String order) {
    List<String> lines = run("peers", "--quiet", "--sort", sort).lines();

    List<String> beginnings = List.of(order.split(", "));
    assertThat(lines).hasSize(3).allMatch(line -> line.length() == 64);
    for (int i = 0; i < 3; i++) {
      assertThat(lines.get(i)).startsWith(beginnings.get(i));
    }
  }

  @Test
  void listsOneState() {
    assertThat(run("peers", "--quiet", "--state", "failing").lines()).containsExactly(failing);
    run("peers", "rm", failing);
    CommandRun none = run("peers", "--state", "failing");
    assertThat(none.exitCode()).isZero();
    assertThat(none.out()).isEmpty();
    assertThat(none.err()).contains("no peer is failing");
  }

  @Test
  void peersSpeaksJsonWithAllPagesInOneAnswer() {
    String json = run("peers", "--output", "json", "--sort", "id").out();

    assertThat(json)
        .startsWith(
            "{\"schema\":\"peers/v1\",\"absent\":[],\"bans\":[],\"failureThreshold\":3,\"peers\":[{")
        .endsWith("}],\"total\":3}\n")
        .containsSubsequence(failing, heardOf, linked)
        .contains("\"latencyMs\":0.412");
  }

  @Test
  void removesByIdOrPrefix() {
    CommandRun run = run("peers", "rm", "C0FFEE", failing, failing);

    assertThat(run.exitCode()).as(run.err()).isZero();
    assertThat(run.lines())
        .containsExactly(
            "removed  " + linked + "  10.0.0.3:5001", "removed  " + failing + "  10.0.0.1:5001");
    assertThat(node.peers.removed()).containsExactly(linked, failing);
  }

  @Test
  void aDryRunRemovesNothing() {
    CommandRun run = run("peers", "rm", "--dry-run", "c0ffee");

    assertThat(run.lines()).containsExactly("would remove  " + linked + "  10.0.0.3:5001");
    assertThat(run("peers", "rm", "--dry-run", "c0ffee", "--output", "json").out())
        .isEqualTo("{\"schema\":\"peer-removal/v1\",\"dryRun\":true,\"id\":\"" + linked + "\"}\n");
    assertThat(node.peers.removed()).isEmpty();
  }

  @Test
  void ambiguousPrefixRemovesNothingAndListsMatches() {
    CommandRun run = run("peers", "rm", "c0ffee", "abcdef");

    assertThat(run.exitCode()).isEqualTo(ExitCode.USAGE);
    assertThat(run.err())
        .contains(
            "'abcdef' matches 2 peers",
            "nothing was removed",
            failing + "  10.0.0.1:5001",
            heardOf + "  10.0.0.2:5001");
    assertThat(node.peers.removed()).isEmpty();
  }

  @Test
  void unknownPeerExitsWith4() {
    CommandRun beginning = run("peers", "rm", "c0ffee", "123456");
    assertThat(beginning.exitCode()).isEqualTo(ExitCode.NOT_FOUND);
    assertThat(beginning.err()).contains("no peer 123456 is known", "nothing was removed");
    assertThat(node.peers.removed()).isEmpty();

    // The node decides about a complete ID, because the peer may have left the table.
    CommandRun whole = run("peers", "rm", "12".repeat(32), "c0ffee");
    assertThat(whole.exitCode()).isEqualTo(ExitCode.NOT_FOUND);
    assertThat(whole.err()).contains("no peer " + "12".repeat(32) + " is known");
    assertThat(node.peers.removed()).containsExactly(linked);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {" C0FFEE ", "'c0ffee'", "c0ffee00\u2026", "\ufeffc0ffee", "c0ffee0000..."})
  void acceptsCopiedForms(String id) {
    assertThat(run("peers", "rm", id).exitCode()).isZero();
    assertThat(node.peers.removed()).containsExactly(linked);
  }

  @ParameterizedTest
  @ValueSource(strings = {"c0ffe", "nobody", "../status", "c0ffee%20"})
  void invalidIdIsWrongUsage(String id) {
    CommandRun run = run("peers", "rm", id);

    assertThat(run.exitCode()).isEqualTo(ExitCode.USAGE);
    assertThat(run.err())
        .contains(
            "ID: '"
                + id
                + "' (expected: the name or ID of a known peer, or at least the first 6 digits of"
                + " an ID)")
        .contains("'sorcha-peer peers rm --help'");
  }

  @Test
  void bansByIdOrPrefixAndUnknownPeers() {
    String stranger = "12".repeat(32);
    CommandRun run = run("peers", "ban", "C0FFEE", stranger, "--for", "2h", "--reason", "a \"b\"");

    assertThat(run.exitCode()).as(run.err()).isZero();
    assertThat(run.lines())
        .containsExactly(
            "banned  " + linked + "  10.0.0.3:5001  for 2h", "banned  " + stranger + "  -  for 2h");
    String asked = " {\"seconds\":7200,\"reason\":\"a \\\"b\\\"\"}";
    assertThat(node.peers.banned()).containsExactly(linked + asked, stranger + asked);
  }

  @Test
  void banLastsADayByDefault() {
    run("peers", "ban", "c0ffee");
    run("peers", "ban", "c0ffee", "--for", "good");

    assertThat(node.peers.banned())
        .containsExactly(
            linked + " {\"seconds\":86400,\"reason\":\"\"}", linked + " {\"reason\":\"\"}");
  }

  @Test
  void banPrintsTheNodesAnswerAndItsArgumentsAsJson() {
    assertThat(run("peers", "ban", "c0ffee", "--output", "json").out())
        .isEqualTo(
            FakePeers.BAN.formatted(linked).replaceFirst("}$", "")
                + ",\"id\":\"%s\",\"for\":\"24h\",\"dryRun\":false}\n".formatted(linked));
    assertThat(
            run("peers", "ban", "c0ffee", "--for", "good", "--dry-run", "--output", "json").out())
        .matches(
            "\\{\"schema\":\"ban/v1\",\"ban\":\\{\"id\":\""
                + linked
                + "\",\"address\":\"10\\.0\\.0\\.3:5001\",\"reason\":\"\",\"since\":\\d+,\"until\":null,\"byOperator\":true,\"number\":0,\"range\":\"\",\"name\":\"\",\"nameCertified\":false},\"id\":\""
                + linked
                + "\",\"for\":\"good\",\"dryRun\":true}\n");
    assertThat(node.peers.banned()).hasSize(1);
  }

  @Test
  void oneInvalidArgumentBansNobody() {
    assertThat(run("peers", "ban", "c0ffee", "--dry-run").lines())
        .containsExactly("would ban  " + linked + "  10.0.0.3:5001  for 24h");
    CommandRun several = run("peers", "ban", "c0ffee", "abcdef");
    assertThat(several.exitCode()).isEqualTo(ExitCode.USAGE);
    assertThat(several.err()).contains("matches 2 peers", "nobody was banned");
    assertThat(run("peers", "ban", "c0ffee", "123456").exitCode()).isEqualTo(ExitCode.NOT_FOUND);
    CommandRun never = run("peers", "ban", "c0ffee", "--for", "soon");
    assertThat(never.exitCode()).isEqualTo(ExitCode.USAGE);
    assertThat(never.err())
        .contains("--for: 'soon' (expected: a time such as 1h or 7d, or forever)");
    assertThat(node.peers.banned()).isEmpty();
    assertThat(run("peers", "unban", "c0ffee").err())
        .contains("no peer c0ffee is banned; nothing was lifted");
  }

  @Test
  void refreshPrintsTheStartedChecks() {
    assertThat(run("peers", "refresh").lines())
        .containsExactly("3 checks and 2 bootstrap dials started");
    assertThat(run("peers", "refresh", "--output", "json").out())
        .isEqualTo("{\"schema\":\"peers-refresh/v1\",\"checks\":3,\"bootstrapDials\":2}\n");

    node.peers.linkAll();
    assertThat(run("peers", "refresh").lines())
        .containsExactly("nothing to check: 3 peers known, all linked or without an address");
    run("peers", "rm", linked, failing, heardOf);
    assertThat(run("peers", "refresh").lines())
        .containsExactly("nothing to check: no peer and no bootstrap node is known");
    assertThat(run("peers").err()).contains("the node knows no peers");
  }

  /** The position of an option must not select the wrong node. */
  @Test
  void nodeOptionsMayFollowTheSubcommand() {
    assertThat(CommandRun.of("peers", "--data-dir", node.folder(), "rm", "c0ffee").exitCode())
        .isZero();
    assertThat(CommandRun.of("peers", "rm", "--data-dir", node.folder(), failing).exitCode())
        .isZero();
    assertThat(node.peers.removed()).containsExactly(linked, failing);
    CommandRun elsewhere =
        CommandRun.of("peers", "--data-dir", folder.toString(), "rm", "abcdef02");
    assertThat(elsewhere.exitCode()).isEqualTo(ExitCode.UNREACHABLE);
    assertThat(elsewhere.err()).contains("no node runs in " + folder);
  }

  private CommandRun run(String... arguments) {
    return CommandRun.in(node.folder(), arguments);
  }
}
