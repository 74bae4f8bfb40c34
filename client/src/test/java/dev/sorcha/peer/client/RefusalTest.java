package dev.sorcha.peer.client;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

final class RefusalTest {

  /** Answers to operators and browsers; this client never makes their requests. */
  private static final Set<String> OF_OTHERS =
      Set.of(
          "BAD_PEER_ID",
          "BAD_SIGN_IN",
          "FOREIGN_ORIGIN",
          "NO_SUCH_DEAD_LETTER",
          "NO_SUCH_PEER",
          "NO_SUCH_BAN",
          "NO_SUCH_PATH",
          "METHOD_NOT_ALLOWED",
          "NETWORK_REFUSED",
          "OTHER_NETWORK",
          "SKETCH_TOO_SMALL",
          "WRONG_CONTENT_TYPE",
          "WRONG_CONTENT_ENCODING",
          "TOO_MANY_BANS");

  @Test
  void everyDocumentedRefusalHasItsException() throws IOException {
    Set<String> documented =
        Pattern.compile("(?m)^\\| `([A-Z_]+)` \\| \\d{3}")
            .matcher(Files.readString(Path.of("..", "docs", "reference", "api.md")))
            .results()
            .map(row -> row.group(1))
            .filter(code -> !OF_OTHERS.contains(code))
            .collect(Collectors.toCollection(TreeSet::new));

    Set<String> classes = new TreeSet<>();
    for (String code : documented) {
      classes.add(new Refusal(code, 400, "", -1).exception().getClass().getSimpleName());
    }
    classes.add("Unreachable");

    assertThat(documented).hasSizeGreaterThan(20);
    assertThat(classes)
        .hasSize(documented.size() + 1)
        .containsExactlyInAnyOrderElementsOf(
            Arrays.stream(PeerException.class.getClasses()).map(Class::getSimpleName).toList());
  }

  @Test
  void bulkRefusalAsksForAPauseThatDoesNotEndThePatienceEarly() throws IOException {
    String refused =
        """
        {"topics":[{"published":[],"problem":{"status":507,"code":"DISK_LOW"},"retryAfterSeconds":600}]}
        """;
    String stored = "{\"topics\":[{\"published\":[{\"envelope\":\"ab\",\"count\":1}]}]}\n";
    AtomicBoolean isLow = new AtomicBoolean(true);
    try (FakeNode node =
            new FakeNode((exchange, request) ->
                FakeNode.say(exchange, 200, isLow.getAndSet(false) ? refused : stored));
        PeerClient client = node.client().build()) {
      assertThat(client.topic("orders").publish("tea")).succeedsWithin(Duration.ofMinutes(1));
      assertThat(node.requests).hasSize(2);
    }
    assertThat(HttpTopics.refusalOf(Json.object("{\"retryAfterSeconds\":60}")).retryAfterMillis())
        .isEqualTo(60_000);
  }

  @Test
  void answerOfAProxyKeepsItsStatus() {
    PeerException refusal = Refusal.parse(502, "<html>Bad Gateway</html>", -1).exception();
    assertThat(refusal.code()).isEqualTo("HTTP_502");
    assertThat(refusal.isTemporary()).isTrue();
  }
}
