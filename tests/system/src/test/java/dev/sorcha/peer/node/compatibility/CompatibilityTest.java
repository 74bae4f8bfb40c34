package dev.sorcha.peer.node.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import dev.sorcha.peer.support.UpgradeNotes;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/**
 * What the user docs of the last release show stays, unless the changelog gives an upgrade step.
 * The controls edit a copy of that release. {@code ReleasedApiTest} covers the Java types.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class CompatibilityTest {

  private static final UpgradeNotes NO_NOTES = new UpgradeNotes(Set.of());
  private static final String BATCH = "/paths/~1api~1v1~1topics~1{topic}~1batch/post";

  private Sources sources;
  private Surface released;

  @BeforeAll
  void readRelease(@TempDir Path scratch) throws IOException {
    sources = Sources.ofCommit(UpgradeNotes.RELEASED_COMMIT, scratch);
    released = Surface.of(sources);
  }

  @Test
  void checkoutBreaksNothingWithoutAnUpgradeStep() throws IOException {
    List<String> breaks =
        released.breaksIn(Surface.of(Sources.ofCheckout()), UpgradeNotes.current());

    assertThat(breaks)
        .withFailMessage("%s:%n%s", UpgradeNotes.REMEDY, String.join("\n", breaks))
        .isEmpty();
  }

  @Test
  void removedNamesFailUntilTheUpgradeNotesHaveThem() {
    String[][] removals = {
      {"queue", "gone: command `queue`"},
      {"--symbols", "gone: command `sketch`, option `--symbols`"},
      {"csv", "gone: command `members`, option `--output`, value `csv`"},
      {"130", "gone: exit code `130`"},
      {"69", "gone: exit code of a sink `69`"},
      {"/livez", "gone: route `GET /livez`"},
      {"afterId", "gone: route `GET /api/v1/messages/stream`, query parameter `afterId`"},
      {"ValueWritten", "gone: schema `ValueWritten`"},
      {"TOO_MANY_BANS", "gone: error `TOO_MANY_BANS`"},
      {"GetParts", "gone: gRPC method `GetParts`"},
      {"in_outbox", "gone: gRPC message `GetStatusResponse`, field `in_outbox`"},
      {"Topics.MaxWait", "gone: configuration key `Topics.MaxWait`"},
      {"address_changes_total", "gone: metric `address_changes_total`"},
      {"stun", "gone: metric `address_answers_total`, label `source`, value `stun`"},
      {"node-stopping", "gone: event `node-stopping`"},
      {"clock.skew", "gone: finding `clock.skew`"},
      {"mqtt_messages_skipped_total", "gone: bridge metric `mqtt_messages_skipped_total`"},
      {"prefix", "gone: sink program, key `mqtt`, key `retain-at-broker`, key `prefix`"},
      {"change_topics", "gone: Python class `Subscriber`, member `change_topics`"},
      {"valid_keys_only", "gone: Python class `Peer`, member `topic`, member `valid_keys_only`"},
      {"confirmed_at", "gone: Python class `ValueEntry`, member `confirmed_at`"},
      {"messagesAfter", "gone: TypeScript type `Topic`, member `messagesAfter`"},
      {"onGap", "gone: TypeScript type `MessageConsumeOptions`, member `onGap`"},
      {"isEnvelope", "gone: TypeScript function `isEnvelope`"}
    };
    List<String> names = Stream.of(removals).map(removal -> removal[0]).toList();
    Pattern any = Pattern.compile("(?<=[ `\"|/(])(" + String.join("|", names) + ")(?![\\w/-])");
    Surface later = edited(text -> any.matcher(text).replaceAll("$1x"));

    assertThat(released.breaksIn(later, NO_NOTES))
        .containsAll(Stream.of(removals).map(removal -> removal[1]).toList());
    assertThat(released.breaksIn(later, new UpgradeNotes(Set.copyOf(names))))
        .doesNotContainAnyElementsOf(Stream.of(removals).map(removal -> removal[1]).toList());
  }

  @Test
  void requestThatDemandsMoreFailsUntilTheUpgradeNotesHaveIt() {
    Surface later =
        withDocument(api -> {
          object(api, BATCH + "/parameters/1").put("required", true);
          object(api, BATCH + "/parameters/2/schema").put("maximum", 2);
          object(api, BATCH + "/parameters/3/schema").put("maximum", 60);
          object(api, BATCH)
              .withArray("parameters")
              .addObject()
              .put("name", "tenant")
              .put("in", "query")
              .put("required", true);
          ObjectNode message = object(api, "/components/schemas/TopicNewMessage");
          message.withArray("required").add("priority");
          ObjectNode optional = message.withObject("properties").putObject("optional");
          optional.putArray("required").add("inner");
        });

    String route = "new: route `POST /api/v1/topics/{topic}/batch`, ";
    assertThat(released.breaksIn(later, NO_NOTES))
        .containsExactly(
            route + "query parameter `copies`, stricter maximum",
            route + "query parameter `tenant`, required",
            route + "query parameter `wait`, required",
            route + "request, member `messages`, each item, member `priority`, required");
    Set<String> names = Set.of("copies", "tenant", "wait", "priority");
    assertThat(released.breaksIn(later, new UpgradeNotes(names))).isEmpty();
  }

  @Test
  void responseThatOffersLessFails() {
    Surface later =
        withDocument(api -> {
          ObjectNode receipt = object(api, "/components/schemas/TopicPublished");
          receipt.withObject("properties").remove("epoch");
          object(receipt, "/properties/count").put("type", "string");
          receipt.withArray("required").removeIf(name -> name.asString().matches("epoch|topic"));
        });

    String response = "route `POST /api/v1/topics/{topic}/batch`, response 202, member ";
    assertThat(released.breaksIn(later, NO_NOTES))
        .contains(
            "gone: " + response + "`epoch`",
            "gone: " + response + "`topic`, always present",
            "new: " + response + "`count`, type string");
  }

  @Test
  void commandThatDemandsMoreFails() {
    Surface later = edited(text -> text.replace("[--symbols=N]", "--symbols=N TARGET"));

    assertThat(released.breaksIn(later, NO_NOTES))
        .containsExactly(
            "new: command `sketch`, option `--symbols`, required",
            "new: command `sketch`, required arguments");
  }

  @Test
  void callThatIsStillInThePagesButNotInItsLibraryFails() {
    Surface later = edited(text -> text.replace("def lookup(", "def look_up("));

    assertThat(released.breaksIn(later, NO_NOTES))
        .contains("gone: Python class `Values`, member `lookup`");
  }

  @Test
  void undocumentedCallMayGo() {
    Surface later = edited(text -> text.replace("removeSubscriberWithReport", "other"));

    assertThat(sources.text(Sources.TYPESCRIPT)).contains("async removeSubscriberWithReport(");
    assertThat(released.breaksIn(later, NO_NOTES)).isEmpty();
  }

  @Test
  void pagesMayBeMergedAndMoved() {
    Map<String, String> files = new TreeMap<>(sources.files());
    files.keySet().removeIf(path -> path.endsWith(".md"));
    files.put("README.md", sources.text(Sources.PAGES));

    assertThat(released.breaksIn(Surface.of(new Sources(files)), NO_NOTES)).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({
    "0.6.0, Upgrading from 0.5.0, `queue`, true",
    "0.7.0, Upgrading from 0.6.0, `sorcha-peer queue`, true",
    "0.6.0, Upgrading from 0.5.0, queue, false",
    "0.6.0, Upgrading from 0.5.0, `dead queue`, false",
    "0.6.0, Changed, `queue`, false",
    "0.5.0, Upgrading, `queue`, false"
  })
  void onlyTheExactNameInALaterUpgradingSectionCounts(
      String version, String section, String text, boolean counts) {
    String changelog =
        "# Changelog\n\n## %s\n\n### %s\n\n%s\n\n## 0.5.0\n".formatted(version, section, text);

    assertThat(Name.of("command", "queue").isMentionedIn(UpgradeNotes.in(changelog)))
        .isEqualTo(counts);
  }

  private Surface edited(UnaryOperator<String> edit) {
    Map<String, String> files = new TreeMap<>(sources.files());
    files.replaceAll((_, text) -> edit.apply(text));
    return Surface.of(new Sources(files));
  }

  private Surface withDocument(Consumer<JsonNode> edit) {
    Map<String, String> files = new TreeMap<>(sources.files());
    JsonNode document = JsonMapper.shared().readTree(sources.text(Sources.OPEN_API));
    edit.accept(document);
    files.put("docs/openapi.json", document.toString());
    return Surface.of(new Sources(files));
  }

  private static ObjectNode object(JsonNode document, String pointer) {
    return (ObjectNode) document.at(pointer);
  }
}
