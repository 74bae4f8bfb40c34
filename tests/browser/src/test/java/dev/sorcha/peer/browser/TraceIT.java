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
    page.screenshot(
        new Page.ScreenshotOptions()
            .setPath(Path.of("target", "screenshots", "long-way-dark-390.png"))
            .setFullPage(true));
  }

  @Test
  void whatPeersSayAndWhatTheNodeSawIsOneAnswer() {
    Page page = STAGE.signedIn();
    answer(
        page,
        "trace",
        trace()
            .replace(
                "\"peers\":[]",
                "\"peers\":["
                    + "{\"id\":\"%s\",\"reachable\":true,\"has\":false,\"since\":null,\"why\":\"linked; not announced to it\"},"
                        .formatted(id(1))
                    + "{\"id\":\"%s\",\"reachable\":true,\"has\":false,\"since\":null,\"why\":\"linked; not announced to it\"}]"
                        .formatted(id(2))));
    answer(
        page,
        "hops",
        "{\"hops\":[{\"peer\":\"%s\",\"state\":\"held\",\"at\":1003,\"withinMs\":0.3,\"from\":null},{\"peer\":\"%s\",\"state\":\"lacks\",\"at\":null,\"withinMs\":0,\"from\":null}],\"silent\":[]}"
            .formatted(id(1), id(2)));
    answer(page, "status", "{\"stage\":\"offered\",\"custody\":0,\"attempts\":0,\"reason\":\"\"}");
    STAGE.open(page, "transactions/" + "a".repeat(64));

    assertThat(page.locator(".reach-bar")).containsText("1 of 2 linked peers has it");
    assertThat(page.locator(".without li")).hasCount(1);
    assertThat(page.locator("main")).containsText("Missing on 1 of 2 peers");
    assertThat(page.locator("main")).not().containsText("0 peers");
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
        "**/api/v1/transactions/*/" + what,
        route ->
            route.fulfill(
                new Route.FulfillOptions().setContentType("application/json").setBody(body)));
  }
}
