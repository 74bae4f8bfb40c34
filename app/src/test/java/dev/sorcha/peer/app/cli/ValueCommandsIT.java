package dev.sorcha.peer.app.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.sorcha.peer.app.Main;
import dev.sorcha.peer.app.cli.terminal.Console;
import dev.sorcha.peer.app.cli.terminal.ExitCode;
import dev.sorcha.peer.node.PeerNode;
import dev.sorcha.peer.node.StartException;
import dev.sorcha.peer.support.Command;
import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.FutureTask;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests the commands about tables of values, with a real node or the responses of one. */
@Timeout(120)
@Tag("system")
final class ValueCommandsIT {

  private static final String INCOMPLETE =
      """
      {"schema":"values/v1","topic":"prices","origin":{"id":"ab","name":"hq","standing":"member"},
       "version":7,"complete":false,"confirmedAt":1,"keys":1,"etag":"e","values":{"tea":"270"}}
      """;

  private Path root;
  @AutoClose private LocalNodes nodes;

  @BeforeEach
  void prepare(@TempDir Path folder) {
    root = folder;
    nodes = new LocalNodes(root);
  }

  private PeerNode start() throws StartException {
    return nodes.start("one", it -> it.topics = it.topics.withValues(List.of("prices")));
  }

  private Map<String, String> environment() {
    return Map.of("SORCHA_PEER_DATA_DIR", root.resolve("one").toString());
  }

  /** Runs a subcommand of {@code values}, with arguments that spaces separate. */
  private CommandRun feed(String input, String command) {
    return CommandRun.with(input, environment(), ("values " + command).split(" "));
  }

  private CommandRun run(String command) {
    return feed("", command);
  }

  private static void assertFailed(CommandRun run, int exitCode, String message) {
    assertThat(run.err()).contains(message);
    assertThat(run.exitCode()).isEqualTo(exitCode);
    assertThat(run.out()).isEmpty();
  }

  @Test
  void droppedTableIsUnknown() throws Exception {
    start();
    feed("{\"tea\":\"250\"}", "replace prices -").succeeded();

    assertThat(run("drop prices").succeeded().out())
        .contains("prices: dropped the table with 1 key here and at its readers");

    assertFailed(run("drop prices"), 4, "has no table prices");
  }

  @Test
  void tableIsWrittenAndRead() throws Exception {
    start();
    assertThat(run("list").succeeded().err()).contains("values replace TOPIC FILE");
    assertThat(feed("tea;2,50\nmilk;1\n", "replace prices - --dry-run").out())
        .startsWith(
            "prices: would add 2 keys, change 0 and delete 0; the table would have 2 keys\n");
    assertFailed(run("list prices"), ExitCode.NOT_FOUND, "TABLE_UNKNOWN");
    assertFailed(run("set prices tea 1"), ExitCode.REFUSED, "values replace prices FILE");

    feed("tea;2,50\nmilk;1\n", "replace prices -").succeeded();
    run("set prices cold&ü -5").succeeded();
    assertThat(run("delete prices milk milk absent").out())
        .isEqualTo("prices: added 0 keys, changed 0 and deleted 1; the table has 2 keys\n");

    assertThat(run("get prices cold&ü").succeeded().out()).isEqualTo("-5");
    assertFailed(run("get prices milk"), ExitCode.NOT_FOUND, "no key 'milk'");
    assertThat(run("list prices").lines())
        .containsExactly("KEY     VALUE", "cold&ü  -5", "tea     2,50");
    assertThat(run("list").lines().getLast()).matches("prices .* 2 .* complete +owner +\\d+");
    assertFailed(run("list orders"), ExitCode.REFUSED, "Topics.Values");
  }

  @Test
  void dryRunShowsTheFirstEntriesAndTheChangedKeys() throws Exception {
    start();
    feed("tea,1\nmilk,2\nrice,3", "replace prices -").succeeded();
    String list = "Prices\nsku;name;price\ntea;Tea;1\nmilk;Milk;2,10\nsalt;Salt;\n";
    String command = "replace prices - --key-column sku --value-column price --dry-run";

    CommandRun run = feed(list, command).succeeded();

    assertThat(run.out())
        .isEqualTo(
            """
            prices: would add 1 key, change 1 and delete 1; the table would have 3 keys

            The file begins with:
              tea  1
              milk  2,10
              salt  (empty)

            Changes:
            + salt  (empty)
            ~ milk  2 -> 2,10
            - rice  3
            """);
    assertThat(run.err()).contains("line 5: the key 'salt' has an empty value");
    assertThat(feed(list, command + " -o json").out())
        .contains("{\"key\":\"tea\",\"text\":\"1\"}")
        .contains("\"added\":[\"salt\"],\"changed\":[\"milk\"],\"deleted\":[\"rice\"]");
    assertThat(run("get prices rice").succeeded().out()).isEqualTo("3");
  }

  @Test
  void optionsThatCannotBeMeantAreRefused() {
    for (String options :
        List.of(
            "--encoding latin-99",
            "--key-column a",
            "--key-column a --value-column A",
            "--no-header --key-column a --value-column b")) {
      String first = options.substring(0, options.indexOf(' '));
      assertFailed(feed("a,b", "replace prices - " + options), ExitCode.USAGE, first);
    }
  }

  @Test
  void longKeyMovesOnlyItsOwnValue() throws Exception {
    start();
    String key = "x".repeat(600);
    feed("rice,1\n" + key + ",2", "replace prices -").succeeded();

    assertThat(run("list prices").lines()).containsExactly("KEY   VALUE", "rice  1", key + "  2");
  }

  @Test
  @Timeout(600)
  void largestTableFitsIntoTheMemoryOfACommand() throws Exception {
    start();
    String rows =
        IntStream.range(0, 250_000)
            .mapToObj(it -> "緑茶の葉小袋" + (100_000 + it) + "\t12\n")
            .collect(Collectors.joining());
    Path file = Files.writeString(root.resolve("large.txt"), rows, StandardCharsets.UTF_16);

    assertThat(launch("replace", "prices", file)).contains("added 250000 keys");
    assertThat(launch("replace", "prices", file, "--dry-run")).contains("change 0 and delete 0");
    assertThat(launch("list", "prices").lines().count()).isEqualTo(250_001);
  }

  /** Runs a subcommand with the heap that the launcher gives it. */
  private String launch(Object... arguments) {
    return Command.smallJvm("-Xmx128m", "-XX:+UseCompactObjectHeaders", "-cp", Command.CLASS_PATH)
        .arguments(Main.class.getName(), "values")
        .arguments(arguments)
        .with(environment())
        .separateErrors()
        .timeout(Duration.ofMinutes(3))
        .succeed()
        .output();
  }

  @Test
  void listedOriginOfAnOpenNetworkNamesItsTable() throws Exception {
    start();
    feed("tea,1", "replace prices -").succeeded();
    String listed = run("list").lines().getLast().split(" +", -1)[1];

    assertThat(run("get prices tea --origin " + listed).succeeded().out()).isEqualTo("1");
    assertThat(run("list -o csv").out()).contains("prices," + listed + ",");
    for (String origin : List.of("one", listed.substring(0, 10))) {
      assertFailed(
          run("get prices tea --origin " + origin),
          ExitCode.NOT_FOUND,
          "neither a full ID nor a certified name that it knows; name an origin that has one: "
              + listed);
    }
  }

  @Test
  void listingsStayTextAndReplaceATableWithoutChangingIt() throws Exception {
    start();
    feed("{\"=a\":\"@b\",\"c\":\"1\\n\\\"2\\\"\"}", "replace prices -").succeeded();
    String csv = run("list prices -o csv").succeeded().out();
    assertThat(csv).startsWith("key,value\n'=a,'@b\n");
    assertThat(feed(csv, "replace prices -").out()).contains("0 keys, changed 0 and deleted 0");

    feed("{\"d\\u202e\":\"\\u001b[2J\",\"e\":{\"data\":\"/w==\"}}", "replace prices -").succeeded();

    String json = run("list prices -o json").succeeded().out();
    assertThat(feed(json, "replace prices -").out()).contains("0 keys, changed 0 and deleted 0");
    assertThat(run("get prices e").outBytes()).containsExactly(0xff);
    assertFailed(run("list prices -o csv"), ExitCode.FAILED, "use --output json");
    for (String shown :
        List.of(json, run("list prices").out(), run("watch prices --count 1").out())) {
      assertThat(shown).contains("d\\u202e").containsIgnoringCase("\\u001b[2J");
    }
  }

  @Test
  void accidentalInputDeletesNothing() throws Exception {
    start();
    feed("tea,1\nmilk,2", "replace prices -").succeeded();
    String one = run("get prices tea -o json").out();

    assertFailed(run("replace prices - --allow-empty"), ExitCode.USAGE, "input: it is empty");
    assertFailed(feed("{}", "replace prices -"), ExitCode.USAGE, "--allow-empty");
    assertFailed(feed(one, "replace prices -"), ExitCode.USAGE, "only 1 of its table's 2 keys");
    assertFailed(feed(INCOMPLETE, "replace prices -"), ExitCode.USAGE, "--allow-incomplete");

    assertThat(feed(INCOMPLETE, "replace prices - --allow-incomplete").out()).contains("deleted 1");
    assertThat(feed("{}", "replace prices - --allow-empty").out()).contains("has 0 keys");
  }

  @Test
  void incompleteTableReachesAPipeOnlyIfItSaysSoOrIsAccepted() throws Exception {
    try (FakeNode node = new FakeNode(Files.createDirectory(root.resolve("one")))) {
      node.answer("/api/v1/values/prices", INCOMPLETE);

      for (String command : List.of("get prices tea", "list prices", "list prices -o csv")) {
        assertFailed(run(command), ExitCode.FAILED, "prices of hq is incomplete");
        CommandRun accepted = run(command + " --allow-incomplete").succeeded();
        assertThat(accepted.out()).contains("270");
        assertThat(accepted.err()).contains("is incomplete");
      }
      assertThat(run("list prices -o json").out()).contains("\"complete\":false");
      assertThat(run("list prices -o json").exitCode()).isEqualTo(ExitCode.FAILED);
      assertThat(run("watch prices --count 1").lines().getFirst()).contains("INCOMPLETE");
    }
  }

  @Test
  void watchPrintsWholeTablesAsJsonAndShowsAConfirmationWithoutCountingIt() throws Exception {
    String confirmed = INCOMPLETE.replace("\"confirmedAt\":1", "\"confirmedAt\":2");
    String values = "\"etag\":\"e\",\"values\":{\"tea\":\"270\"}";
    String none = "'etag':'e','base':'e','deleted':[],'values':{}";
    String jam = "'etag':'f','base':'e','deleted':[],'values':{'jam':'5'}";
    String tea = "'etag':'g','base':'f','deleted':['tea'],'values':{}";
    try (FakeNode node = new FakeNode(Files.createDirectory(root.resolve("one")))) {
      node.answer(
          "/api/v1/values/prices",
          INCOMPLETE,
          confirmed.replace(values, none.replace('\'', '"')),
          confirmed.replace(values, jam.replace('\'', '"')),
          confirmed.replace(values, tea.replace('\'', '"')));

      assertThat(run("watch prices --count 3 -o json").succeeded().lines())
          .map(it -> it.substring(it.indexOf("confirmedAt")).replace("\"", ""))
          .containsExactly(
              "confirmedAt:1,keys:1,etag:e,values:{tea:270}}",
              "confirmedAt:2,keys:1,etag:e,values:{tea:270}}",
              "confirmedAt:2,keys:1,etag:f,values:{jam:5,tea:270}}",
              "confirmedAt:2,keys:1,etag:g,values:{jam:5}}");
    }
  }

  @Test
  void watchWaitsForTheTableAndOutlastsARestart() throws Exception {
    PeerNode first = start();
    assertFailed(run("watch prices --timeout 1s"), ExitCode.TIMED_OUT, "time-out");
    var output = new ByteArrayOutputStream();
    var stream = new PrintStream(output, true, UTF_8);
    var console = new Console(InputStream.nullInputStream(), stream, stream, environment(), false);
    var watch =
        new FutureTask<>(
            () -> Cli.run(console, "values", "watch", "prices", "--count=2", "--timeout=100s"));
    Thread.ofVirtual().start(watch);
    var patiently = await().atMost(Duration.ofMinutes(1));
    patiently.until(() -> output.toString(UTF_8).contains("waiting for the table"));
    feed("a,1\nb,2\nc,3", "replace prices -").succeeded();
    patiently.until(() -> output.toString(UTF_8).contains("+ c  3"));

    first.close();
    start();
    feed("a,1\nb,5\nd,4", "replace prices -").succeeded();

    assertThat(watch.get()).isZero();
    assertThat(output.toString(UTF_8)).endsWith("\n~ b  5\n+ d  4\n- c\n");
  }
}
