package dev.sorcha.peer.browser;

import static org.assertj.core.api.Assertions.assertThat;

import com.microsoft.playwright.BrowserContext;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.Route;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Answers that take the place of a real node's on their way to its page. */
final class MockedNode {

  private MockedNode() {}

  /** A page that gets this live stream, again and again. */
  static Page signedIn(Stage stage, BrowserContext context, String live) {
    // With a stream of its own for the page: what a worker asks for cannot be replaced.
    context.addInitScript("delete window.SharedWorker");
    live(context, live);
    Page page = context.newPage();
    page.navigate(stage.network().signInLink());
    page.locator(".tiles").waitFor();
    return page;
  }

  /** Every live stream from now on is this one. */
  static void live(BrowserContext context, String live) {
    String marker = "event: events\ndata: ";
    if (live.contains(marker)) {
      // The page of events asks the node for them.
      String rest = live.substring(live.lastIndexOf(marker) + marker.length());
      answer(context, "events?*", rest.lines().findFirst().orElseThrow());
    }
    context.route(
        "**/api/v1/live",
        route ->
            route.fulfill(
                new Route.FulfillOptions().setContentType("text/event-stream").setBody(live)));
  }

  /** For people who look at {@code tests/browser/target/screenshots}. */
  static void picture(Page page, String name) {
    page.screenshot(
        new Page.ScreenshotOptions()
            .setPath(Path.of("target", "screenshots", name + ".png"))
            .setFullPage(true));
  }

  /** Saves a picture, and checks that the page is accessible and that nothing is cut off. */
  static void look(Page page, String name) {
    picture(page, name);
    assertThat(Axe.violations(page)).as(name).isEmpty();
    assertThat(cutChips(page)).as(name).isEqualTo(List.of());
    assertThat(page.evaluate("document.documentElement.scrollWidth - innerWidth"))
        .as(name + ": what sticks out")
        .isEqualTo(0);
  }

  /** Returns the chips that are wider than their table cells, with the missing pixels. */
  static Object cutChips(Page page) {
    return Objects.requireNonNull(
        page.evaluate(
            """
            [...document.querySelectorAll('td .chip')].filter(chip => chip.checkVisibility()).flatMap(chip => {
              const cell = chip.closest('td');
              const end = cell.getBoundingClientRect().right - parseFloat(getComputedStyle(cell).paddingRight);
              const missing = Math.ceil(chip.getBoundingClientRect().right - end);
              return missing > 0 ? [`${chip.textContent}: ${missing}`] : [];
            })
            """));
  }

  static void answer(BrowserContext context, String path, String body) {
    context.route(
        "**/api/v1/" + path,
        route ->
            route.fulfill(
                new Route.FulfillOptions()
                    .setContentType("application/json")
                    .setBody(body.replace("\n", ""))));
  }

  static String id(int i) {
    return "%064x".formatted(0x1234_5678L * (i + 1));
  }

  static String peers(int count, String failure) {
    return IntStream.range(0, count)
        .mapToObj(i ->
            """
            {"id":"%s","address":"10.0.%d.%d:5001","state":"%s","path":"%s","bootstrap":false,
             "verified":true,"distributes":true,"source":"10.0/16","firstSeen":1,
             "lastSeen":%d,"reachedAt":null,"latencyMs":%d,"failures":%d,"lastFailure":"%s",
             "nextCheck":null,"ways":[]}\
            """
                .formatted(
                    id(i),
                    i / 250,
                    i % 250,
                    i % 3 == 0 ? "failing" : "online",
                    i % 7 == 1 ? "stream in" : "",
                    System.currentTimeMillis(),
                    i * 37 % 500,
                    i % 3 == 0 ? 2 : 0,
                    failure))
        .collect(Collectors.joining(","))
        .replace("\n", "");
  }

  /** The same stream with one more field in the node's status, before all that have the name. */
  static String with(String live, String field, String json) {
    return live.replace("\"findings\":[]", "\"" + field + "\":" + json + ",\"findings\":[]");
  }

  static String live(String name, String peers) {
    return live(name, peers, "/data");
  }

  /** The first words of a live stream, of which each connection gets the same. */
  static String live(String name, String peers, String dataDir) {
    int known = peers.split("\\{\"id\"", -1).length - 1;
    String status =
        """
        {"id":"%1$s","name":"%2$s","version":"%2$s","roles":["full"],"state":"degraded",
         "stateReason":"%2$s","peersKnown":%3$d,"peersReachable":3,"network":{"active":3,
         "wanted":5,"departed":0,"gone":0,"left":0,"partitionSigns":["%2$s"],"partitionSince":null},
         "discovery":{"phase":"active","round":1,"lastRound":null,"lastSuccess":null,
         "nextRound":null},"outbox":0,"outboxCapacity":10000,"deadLetters":1,"draining":false,
         "suspendedSubscribers":0,"pulling":0,"seen":0,"lastSequence":0,"peerAddress":"%2$s",
         "telemetry":"%2$s","dataDir":"%4$s","startedAt":"2026-03-01T10:15:30Z","verdict":"degraded",
         "summary":"%2$s","findings":[]}\
        """
            .formatted("f".repeat(64), name, known, dataDir)
            .replace("\n", "");
    String event =
        "{\"sequence\":1,\"at\":1,\"code\":\"peer-down\",\"kind\":\"disconnected\","
            + "\"severity\":\"info\",\"fields\":{\"reason\":\""
            + name
            + "\"}}";
    return "event: now\ndata: {\"at\":"
        + System.currentTimeMillis()
        + ",\"status\":"
        + status
        + ",\"flow\":{\"sentBytes\":1,\"receivedBytes\":1,\"submitted\":0,\"received\":0}}\n\n"
        + "event: peers\ndata: {\"full\":true,\"total\":"
        + known
        + ",\"failureThreshold\":3,\"changed\":["
        + peers
        + "],\"removed\":[]}\n\n"
        + "event: events\ndata: {\"events\":["
        + event
        + "]}\n\n";
  }
}
