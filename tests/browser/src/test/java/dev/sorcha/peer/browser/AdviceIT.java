package dev.sorcha.peer.browser;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;

import com.google.gson.JsonParser;
import com.microsoft.playwright.BrowserContext;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.options.ColorScheme;
import dev.sorcha.peer.test.TestNode;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** What a dashboard advises fits the member that shows it. */
@Timeout(value = 300, unit = TimeUnit.SECONDS)
@Tag("system")
@Tag("browser")
final class AdviceIT {

  private static Chromium chromium;
  private static PrivateNodes nodes;

  @BeforeAll
  static void start() {
    chromium = Chromium.start();
    nodes =
        new PrivateNodes((_, changes) ->
            changes.topics = changes.topics.withValues(List.of("prices", "stock.*")));
  }

  @AfterAll
  static void stop() {
    nodes.close();
    chromium.close();
  }

  private static BrowserContext context() {
    return chromium.context(Chromium.look(1_280, ColorScheme.LIGHT));
  }

  private static void lookAtBothWidths(Page page, String name) {
    MockedNode.look(page, name);
    page.setViewportSize(390, 800);
    MockedNode.picture(page, name + "-phone");
    page.setViewportSize(1_280, 800);
  }

  @Test
  void removedMemberSaysSoAndBlamesNobody() throws Exception {
    TestNode laptop = nodes.admit("laptop");
    try (BrowserContext context = context()) {
      Page page = PrivateNodes.open(context, laptop);
      assertThat(page.locator(".answers")).containsText("members online");

      nodes.post("network/members/laptop/remove", "{\"reason\":\"à l'aéroport\"}");

      assertThat(page.locator("[data-finding='network.removed']")).containsText("à l'aéroport");
      assertThat(page.locator(".answers .tile").first()).containsText("Removed");
      assertThat(page.locator("[data-finding='network.removed'] .remedy code"))
          .hasText("sorcha-peer network join --data-dir " + laptop.dataFolder());
      assertThat(page.locator("tbody tr[data-row]").first()).containsText("Unknown");
      assertThat(page.locator("main")).not().containsText(Pattern.compile("Cut off|Crashed|Gone"));
      lookAtBothWidths(page, "advice-removed");

      page.locator(".nav >> text=This node").click();
      assertThat(page.locator(".network")).containsText("none: this node was removed");
      assertThat(page.locator(".network")).not().containsText("renews its certificate");
      lookAtBothWidths(page, "advice-removed-node");
    }
  }

  @Test
  void leafIsAdvisedToPublishOnlyWhereItMay() throws Exception {
    String invited =
        nodes.post(
            "network/invitations",
            """
            {"name":"shop","role":"leaf","receive":["prices","stock.*"],"publish":["stock.shop"]}
            """);
    TestNode shop =
        nodes.join(
            JsonParser.parseString(invited).getAsJsonObject().get("invitation").getAsString());
    try (BrowserContext context = context()) {
      Page page = PrivateNodes.open(context, shop);
      String folder = " --data-dir " + shop.dataFolder();

      page.navigate(shop.api().orElseThrow().resolve("/admin/topics").toString());
      assertThat(page.locator(".empty .command code"))
          .hasText("sorcha-peer publish stock.shop hello" + folder);
      lookAtBothWidths(page, "advice-leaf");

      page.navigate(shop.api().orElseThrow().resolve("/admin/values").toString());
      assertThat(page.locator(".empty .command code"))
          .hasText("sorcha-peer values replace stock.shop prices.csv" + folder);
    }
  }
}
