package dev.sorcha.peer.browser;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.microsoft.playwright.Locator;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.Route;
import com.microsoft.playwright.options.ColorScheme;
import dev.sorcha.peer.client.Peer;
import dev.sorcha.peer.test.BrowserNodes;
import dev.sorcha.peer.test.TestNode;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** No list loses or hides rows, and each search covers what the node stores. */
@Timeout(300)
@Tag("system")
@Tag("browser")
final class ListsIT {

  private static Chromium chromium;
  private static PrivateNodes nodes;
  private static Page page;

  @BeforeAll
  static void start() {
    chromium = Chromium.start();
    nodes = new PrivateNodes((_, it) -> it.topics = it.topics.withValues(List.of("prices")));
    page =
        PrivateNodes.open(chromium.context(Chromium.look(1_280, ColorScheme.LIGHT)), nodes.first());
  }

  @AfterAll
  static void stop() {
    chromium.close();
    nodes.close();
  }

  private static void open(String path) {
    page.navigate(nodes.first().api().orElseThrow().resolve("/admin/" + path).toString());
    Chromium.awaitLive(page);
  }

  private static Locator rows() {
    return page.locator("tr[data-row]");
  }

  private static void look(String name) {
    page.setViewportSize(390, 844);
    MockedNode.look(page, name + "-390");
    page.setViewportSize(1_280, 860);
    MockedNode.look(page, name + "-1280");
  }

  /** Answers for a log of 450 events, which a node would not record in such a burst. */
  private static void answerEvents(Route route) {
    Matcher cursor = Pattern.compile("before=(\\d+)").matcher(route.request().url());
    int before = cursor.find() ? Integer.parseInt(cursor.group(1)) : 451;
    String event =
        """
        {"sequence":%d,"at":1,"code":"action","kind":"action","severity":"info","fields":{}}\
        """;
    route.fulfill(
        new Route.FulfillOptions()
            .setContentType("application/json")
            .setBody(
                IntStream.range(Math.max(1, before - 201), before)
                    .mapToObj(event::formatted)
                    .collect(Collectors.joining(",", "{\"newest\":450,\"events\":[", "]}"))));
  }

  @Test
  void pagesOfEventsJoinWithoutAGap() {
    page.route("**/api/v1/events?*", ListsIT::answerEvents);
    open("events");
    assertThat(rows().last()).hasAttribute("data-row", "251");

    page.getByText("Next page").click();
    assertThat(rows().first()).hasAttribute("data-row", "250");
    page.getByText("Next page").click();
    assertThat(rows()).hasCount(50);
    assertThat(page.getByText("Next page")).hasCount(0);
    look("events-older");
    page.unrouteAll();
  }

  @Test
  void filterOfEventsAsksTheNodeAndAPausedListKeepsItsRows() throws Exception {
    nodes.post("peers/refresh", "{}");
    page.waitForRequest("**/api/v1/events?q=refresh*", () -> open("events?filter=refresh"));
    assertThat(rows()).hasCount(1);

    page.getByText("Pause").click();
    nodes.post("peers/refresh", "{}");
    assertThat(page.locator(".card-head .tag")).hasText("new events");
    assertThat(rows()).hasCount(1);

    page.getByText("Continue").click();
    assertThat(rows()).hasCount(2);
  }

  @Test
  void batchIsPagedToItsEnd() throws Exception {
    nodes.post(
        "topics/sales/batch",
        IntStream.range(0, 100)
            .mapToObj(number -> "{\"text\":\"Receipt " + number + "\"}")
            .collect(Collectors.joining(",", "{\"messages\":[", "]}")));
    nodes.first().awaitMessages("sales", 100);
    open("topics/sales?since=hour");

    page.getByText("Next page").click();

    assertThat(page.locator(".message-start").last()).hasText("Receipt 99");
    assertThat(page.getByText("Next page")).hasCount(0);
    look("topic-paged");
  }

  @Test
  void oldTransactionIsFoundByTextAnywhereInIt() {
    String hash = nodes.first().submit(("x".repeat(1_000) + "Pallet 17").getBytes(UTF_8));
    IntStream.range(0, 110).forEach(i -> nodes.first().submit(("hay " + i).getBytes(UTF_8)));

    open("transactions?search=pallet");

    assertThat(rows()).hasAttribute("data-row", hash);
    assertThat(page.locator("main")).containsText("found 1 plain transaction");
    assertThat(page.locator("main")).not().containsText("0 messages");
    look("transactions-found");
  }

  @Test
  void enterRepeatsASearchWhoseResultsShowTheirDeadlines() throws Exception {
    open("topics");
    Locator search = page.getByLabel("Find messages in all topics");
    search.fill("open the gate");
    assertThat(page.locator("main")).containsText("found 0 messages");
    nodes.post(
        "topics/commands/batch",
        "{\"messages\":[{\"text\":\"open the gate\",\"expiresAt\":%d}]}"
            .formatted(System.currentTimeMillis() + 2_000));
    assertThat(page.locator("tbody")).containsText("commands");

    search.press("Enter");

    assertThat(page.locator(".message-row summary .deadline")).hasText("Expired");
  }

  @Test
  void tableIsPagedAndSearchedAndItsOwnerSeesTheVersionOfEachSite() throws Exception {
    Map<String, String> prices =
        IntStream.range(100, 250)
            .boxed()
            .collect(Collectors.toMap(i -> "sku-" + i, i -> "<b>" + i));
    try (Peer office = nodes.first().connect()) {
      office.values("prices").replace(prices).toCompletableFuture().join();
      TestNode shop = nodes.admitLeaf("shop", "prices");
      open("values");

      Locator keys = page.locator("[aria-label='Keys and values'] tr[data-row]");
      assertThat(keys.first()).containsText("sku-100");
      page.getByText("Next page").click();
      assertThat(keys.first()).containsText("sku-150");
      page.getByLabel("Find keys").fill("sku-249");
      assertThat(keys).hasCount(1);
      keys.locator("button").press("Enter");
      assertThat(page.locator(".payload")).hasText("<b>249");

      Locator site = page.locator("[aria-label='Versions at the sites'] tr[data-row]");
      assertThat(site).containsText(Pattern.compile("shop.*Same"));
      BrowserNodes.running(shop).close();
      office.values("prices").update(Map.of("sku-249", "9")).toCompletableFuture().join();
      assertThat(site).containsText(Pattern.compile("shop.*Older"));
      assertThat(page.locator(".payload")).hasText("9");
      look("values-owner");
    }
  }
}
