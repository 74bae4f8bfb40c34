package dev.sorcha.peer.browser;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static java.nio.charset.StandardCharsets.UTF_8;

import com.microsoft.playwright.Page;
import com.microsoft.playwright.options.ColorScheme;
import dev.sorcha.peer.client.Peer;
import dev.sorcha.peer.test.BrowserNodes;
import dev.sorcha.peer.test.TestNode;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests that each everyday task takes at most three clicks from the first screen. */
@Timeout(value = 300, unit = TimeUnit.SECONDS)
@Tag("system")
@Tag("browser")
final class OperatorTasksIT {

  private static Chromium chromium;

  @BeforeAll
  static void start() {
    chromium = Chromium.start();
  }

  @AfterAll
  static void stop() {
    chromium.close();
  }

  private static Page signIn(TestNode node) {
    Page page = chromium.context(Chromium.look(1_280, ColorScheme.LIGHT)).newPage();
    page.navigate(BrowserNodes.running(node).signInLink().orElseThrow().toString());
    Chromium.awaitLive(page);
    return page;
  }

  /** Returns to the first screen, and clicks on each of these elements. */
  private static void click(Page page, String... selectors) {
    org.assertj.core.api.Assertions.assertThat(selectors).hasSizeLessThanOrEqualTo(3);
    page.locator(".nav >> text=Overview").click();
    List.of(selectors).forEach(selector -> page.locator(selector).click());
  }

  private static void look(Page page, String name) {
    page.setViewportSize(390, 844);
    MockedNode.look(page, name + "-390");
    page.setViewportSize(1_280, 860);
    MockedNode.look(page, name + "-1280");
  }

  private static String order(TestNode node, int number) {
    return node.submit(("{\"order\":" + number + "}").getBytes(UTF_8));
  }

  @Test
  void orderIsFoundByItsTimeTextOrHash() {
    try (PrivateNodes nodes = new PrivateNodes()) {
      String hash = order(nodes.first(), 17);
      // The order is too old for the list of the newest transactions.
      for (int number = 100; number < 200; number++) {
        order(nodes.first(), number);
      }
      Page page = signIn(nodes.first());

      click(page, ".nav >> text=Transactions", "text=Yesterday", "td:has-text('\"order\":17}')");
      assertThat(page.locator(".payload")).hasText("{ \"order\": 17 }");
      look(page, "order");
      page.locator(".tabs >> text=Hex").click();
      assertThat(page.locator(".payload")).containsText("7b 22 6f");

      page.locator("input[type=search]").fill(":150}");
      assertThat(page.locator("tr[data-row]")).hasCount(1);
      page.locator("input[type=search]").fill("");
      page.locator(".tabs >> text=Newest").click();
      assertThat(page.locator("tr[data-row]").first()).containsText("199}");
      page.locator("input[type=search]").fill(hash.substring(0, 10));
      assertThat(page.locator("tr[data-row]")).hasAttribute("data-row", hash);

      nodes.first().publish("orders", "seven pallets");
      String id = nodes.first().awaitMessages("orders", 1).getFirst().id();
      click(page, ".nav >> text=Topics", "tbody a", "text=Yesterday");
      assertThat(page.locator(".foot")).containsText("1 message, oldest first");
      page.locator("input[type=search]").fill(id.substring(0, 10));
      assertThat(page.locator(".foot")).containsText("found 1 message");
      page.locator(".message-row summary").click();
      page.locator(".message-facts a").click();
      assertThat(page.locator(".inner-messages .payload")).containsText("73 65 76");
      page.close();
    }
  }

  @Test
  void stuckOrderIsExplainedSkippedRetriedAndReplayed() {
    List<String> billed = new CopyOnWriteArrayList<>();
    AtomicBoolean isFixed = new AtomicBoolean();
    try (PrivateNodes nodes = new PrivateNodes();
        Peer peer = nodes.first().connect()) {
      String broken = order(nodes.first(), 1);
      String next = order(nodes.first(), 2);
      var _ =
          peer.subscriber("billing")
              .startAfter(0)
              .consume(delivery -> {
                if (delivery.hash().equals(broken) && !isFixed.get()) {
                  throw new IllegalStateException("the order has no <b>price</b>");
                }
                billed.add(delivery.hash());
              });
      Page page = signIn(nodes.first());

      click(page, ".finding >> text=Subscribers");
      assertThat(page.locator(".stuck")).containsText("the order has no <b>price</b>");
      assertThat(page.locator(".stuck .payload")).hasText("{ \"order\": 1 }");
      look(page, "stuck");

      click(page, ".nav >> text=Subscribers", "button:text-is('Skip')", "dialog .primary");
      nodes.network().await(() -> billed.equals(List.of(next)));
      assertThat(page.locator(".stuck")).hasCount(0);
      assertThat(page.locator(".message .payload")).hasText("{ \"order\": 1 }");
      look(page, "skipped");

      isFixed.set(true);
      click(page, ".nav >> text=Subscribers", ".rejection >> text=Retry");
      nodes.network().await(() -> billed.equals(List.of(next, broken)));
      assertThat(page.locator(".rejection")).hasCount(0);

      click(page, ".nav >> text=Subscribers", "tbody >> text=Rewind", "dialog .primary");
      nodes.network().await(() -> billed.equals(List.of(next, broken, broken, next)));

      page.locator("tbody >> text=Rewind").click();
      page.locator("dialog .tabs >> text=A time").click();
      page.locator("dialog input").fill("2026-03-01T10:15");
      assertThat(page.locator("dialog code")).containsText("rewind billing --since 2026-0");
      look(page, "rewind");
      page.close();
    }
  }

  @Test
  void firstScreenSaysWhatADeadSiteLacks() throws Exception {
    try (PrivateNodes nodes = new PrivateNodes()) {
      TestNode depot = nodes.admit("depot");
      nodes.network().awaitEverywhere(order(nodes.first(), 0));
      Page page = signIn(nodes.first());
      assertThat(page.locator(".tiles")).containsText("Nobody");

      nodes.network().kill(depot.number());
      for (int number = 1; number <= 7; number++) {
        order(nodes.first(), number);
      }

      // The figure is an upper bound: the depot may not have reported the first order yet.
      assertThat(page.locator(".tiles"))
          .containsText(
              Pattern.compile("depot lacks up to [78] transactionsthis node can keep them"));
      look(page, "dead-site");
      click(page, ".tile:has-text('depot')");
      assertThat(page.locator("main"))
          .containsText(Pattern.compile("it lacks up to [78] transactions"));
      look(page, "dead-site-details");
      page.close();
    }
  }
}
