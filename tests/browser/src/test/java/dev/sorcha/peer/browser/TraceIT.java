package dev.sorcha.peer.browser;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static org.assertj.core.api.Assertions.assertThat;

import com.microsoft.playwright.Locator;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.Route;
import com.microsoft.playwright.options.ColorScheme;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The way of a transaction: who told whom, and when. */
@Timeout(value = 300, unit = TimeUnit.SECONDS)
@Tag("system")
@Tag("browser")
final class TraceIT {

  @RegisterExtension static final Stage STAGE = new Stage();

  private static String submitted() throws Exception {
    STAGE.network().awaitAllLinked();
    return STAGE.network().submit(1, 600).getFirst();
  }

  private static Locator hops(Page page) {
    return page.locator(".hops li");
  }

  private static String hops(String here, String... peers) {
    return "{\"hops\":[],\"silent\":[],\"where\":{\"here\":\"%s\",\"reason\":\"\",\"peers\":[%s]}}"
        .formatted(here, String.join(",", peers));
  }

  @Test
  void pathHasEveryNode() throws Exception {
    Page page = STAGE.signedIn();
    STAGE.open(page, "transactions/" + submitted());
    assertThat(hops(page)).hasCount(5);
    assertThat(page.locator(".hop-dot.seen")).hasCount(1);
    assertThat(page.locator("main")).containsText("5 nodes had it after");
  }

  /** A deep tree in which two say that each has it from the other, and some came much later. */
  @Test
  void anyWayIsATree() {
    Page page = STAGE.signedIn(390, ColorScheme.DARK);
    String hops =
        IntStream.range(1, 40)
            .mapToObj(i ->
                "{\"peer\":\"%s\",\"state\":\"held\",\"at\":%d,\"withinMs\":0.3,\"from\":\"%s\"}"
                    .formatted(id(i), 1_000 + (i < 30 ? 3 * i : 9_000 * i), id(parent(i))))
            .collect(Collectors.joining(","));
    answer(page, "trace", trace());
    answer(page, "hops", "{\"hops\":[" + hops + "],\"silent\":[\"" + id(99) + "\"]}");
    answer(page, "status", "{\"stage\":\"not-ours\",\"custody\":0,\"attempts\":0,\"reason\":\"\"}");
    STAGE.open(page, "transactions/" + "a".repeat(64));

    assertThat(hops(page)).hasCount(40);
    assertThat(page.locator("main")).containsText("The axis is logarithmic");
    assertThat(Axe.violations(page)).isEmpty();
    screenshot(page, "long-way-dark-390");
  }

  @ParameterizedTest
  @ValueSource(ints = {1280, 390})
  void nodeThatLacksItShowsEachAnswer(int width) {
    Page page = STAGE.signedIn(width, ColorScheme.LIGHT);
    answer(
        page,
        "hops",
        hops(
            "lacks",
            peer(1, "has", ""),
            peer(2, "invalid", "rejected it as invalid: <b>overdrawn</b>"),
            peer(3, "pruned", "has pruned it, or found it damaged"),
            peer(4, "unknown", "did not answer")));
    STAGE.open(page, "transactions/" + "a".repeat(64));

    assertThat(page.locator(".reach")).containsText("not on this node");
    assertThat(page.locator(".reach-bar")).containsText("1 of 4 linked peers has it, 1 unknown");
    assertThat(page.locator(".without li"))
        .containsText(
            new String[] {"lacks it", "invalid: <b>overdrawn</b>", "pruned", "unknown", "has it"});
    assertThat(Axe.violations(page)).isEmpty();
    screenshot(page, "where-" + width);
  }

  @ParameterizedTest
  @CsvSource({"not-ours, no longer in the outbox, 1280", "discarded, discarded, 390"})
  void ownTransactionThatLeftTheOutboxIsNeitherRelayedNorConfirmed(
      String stage, String word, int width) {
    Page page = STAGE.signedIn(width, ColorScheme.LIGHT);
    String hash = "a".repeat(64);
    MockedNode.answer(
        page.context(),
        "transactions?*",
        "{\"transactions\":[{\"sequence\":1,\"hash\":\"%s\",\"size\":4,\"receivedAt\":1,\"from\":\"\"}]}"
            .formatted(hash));
    answer(page, "status", "{\"stage\":\"%s\",\"custody\":0,\"attempts\":0}".formatted(stage));
    answer(page, "hops", hops("has", peer(1, "has", ""), peer(2, "has", "")));
    STAGE.open(page, "transactions/" + hash);

    assertThat(page.locator(".reach .chip")).hasText(word);
    assertThat(page.locator(".reach-bar")).containsText("2 of 2 linked peers have it");
    screenshot(page, "own-" + stage);
  }

  private static void screenshot(Page page, String name) {
    page.screenshot(
        new Page.ScreenshotOptions()
            .setPath(Path.of("target", "screenshots", name + ".png"))
            .setFullPage(true));
  }

  private static String peer(int number, String state, String reason) {
    return "{\"id\":\"%s\",\"linked\":true,\"state\":\"%s\",\"reason\":\"%s\"}"
        .formatted(id(number), state, reason);
  }

  private static int parent(int i) {
    return i == 7 ? 8 : i == 8 ? 7 : i / 3;
  }

  private static String id(int i) {
    return "%08x".formatted(0x9e37_79b9 * (i + 1)).repeat(8);
  }

  private static String trace() {
    return """
    {"node":"%1$s","name":"alder","here":{"at":1000,"how":"submitted","from":null,"firstHeard":1000},
     "steps":[{"at":1000,"what":"accepted","peer":null,"detail":""}],"more":0,"peers":[],
     "partitionSigns":[]}\
    """
        .formatted(id(0));
  }

  private static void answer(Page page, String what, String body) {
    page.route(
        "**/api/v1/transactions/*/" + what + "*",
        route ->
            route.fulfill(
                new Route.FulfillOptions().setContentType("application/json").setBody(body)));
  }
}
