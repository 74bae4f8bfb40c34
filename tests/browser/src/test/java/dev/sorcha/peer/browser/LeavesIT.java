package dev.sorcha.peer.browser;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;

import com.microsoft.playwright.BrowserContext;
import com.microsoft.playwright.Locator;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.options.ColorScheme;
import dev.sorcha.peer.test.BrowserNodes;
import dev.sorcha.peer.test.TestNode;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests the dashboards of a real hub and its leaf. */
@Timeout(value = 300, unit = TimeUnit.SECONDS)
@Tag("system")
@Tag("browser")
final class LeavesIT {

  @Test
  void invitedLeafIsListedWithWhatItLacksAndGetsNewRights() {
    try (Chromium chromium = Chromium.start();
        PrivateNodes nodes = new PrivateNodes();
        BrowserContext atHub = chromium.context(Chromium.look(1_280, ColorScheme.LIGHT))) {
      Page page = PrivateNodes.open(atHub, nodes.first());
      TestNode shop = nodes.join(invite(page));
      nodes.first().publish("prices", "1");
      shop.awaitMessages("prices", 1);
      try (BrowserContext atLeaf = chromium.context(Chromium.look(1_280, ColorScheme.LIGHT))) {
        Page its = PrivateNodes.open(atLeaf, shop);
        assertThat(its.locator("main")).containsText("Up to date");
        MockedNode.look(its, "leaves-own");

        shop.publish("sales.shop-1", "tea");
        its.locator("a.tile:has-text('queued')").click();
        assertThat(its.locator("main")).containsText("has accepted 1 message since its start");
        assertThat(its.locator("main")).containsText("The last acknowledgement came");
      }
      Locator tile = page.locator("a.tile[href*=leaves]");
      assertThat(tile).containsText("1 of 1 online");
      assertThat(tile).containsText("none lacks a message");

      BrowserNodes.running(shop).close();
      nodes.first().publish("prices", "2");
      // The leaf may have stopped before it acknowledged the first price.
      assertThat(tile).containsText(Pattern.compile("1 leaf lacks [12] message"));
      tile.click();
      Locator row = page.locator("tbody tr[data-row]");
      assertThat(row).containsText("Away");
      assertThat(row).containsText(Pattern.compile("messages?oldest \\d+ sunknown.* ago"));
      assertThat(row).containsText("sales.shop-1");
      assertThat(page.locator(".affected")).hasCount(0);
      MockedNode.look(page, "leaves-list");

      row.locator("a").click();
      changeRights(page);
      assertThat(page.locator(".facts").first()).containsText("stock.shop-1");

      String envelope = nodes.first().awaitMessages("sales.shop-1", 1).getFirst().envelope();
      page.navigate(
          nodes.first().api().orElseThrow().resolve("/admin/transactions/" + envelope).toString());
      assertThat(page.locator(".timeline .lane-end")).containsText(" ms");
    }
  }

  @Test
  void changesKeepOtherRightsAndReportWhatTheCommandsReport() throws Exception {
    try (Chromium chromium = Chromium.start();
        PrivateNodes nodes = new PrivateNodes();
        BrowserContext context = chromium.context(Chromium.look(1_280, ColorScheme.LIGHT))) {
      Page page = PrivateNodes.open(context, nodes.first());
      TestNode shop = nodes.join(invite(page));
      Locator dialog = page.locator("dialog[open]");
      Locator submit = dialog.locator("button[type=submit]");

      page.locator("button:text-is('Invite')").click();
      dialog.getByLabel("Name of the new member").fill("depot");
      dialog.getByLabel("receives").fill("stock*");
      submit.click();
      assertThat(dialog.locator("[role=alert]")).containsText("'*' must stand alone");
      assertThat(dialog.getByLabel("Name of the new member")).hasValue("depot");
      nodes.post("network/invitations", "{\"name\":\"depot\"}");
      dialog.locator(".tabs >> text=Full").click();
      submit.click();
      assertThat(dialog).containsText("invitation for depot is withdrawn");
      submit.click();

      page.navigate(
          nodes.first().api().orElseThrow().resolve("/admin/peers/" + shop.id()).toString());
      page.locator("text=Change rights").click();
      nodes.post("network/members/shop-1/rights", "{\"removeReceive\":[\"prices\"]}");
      dialog.getByLabel("receives").fill("prices, news");
      assertThat(dialog.locator("code"))
          .containsText("rights shop-1 --add-receive news --data-dir");
      submit.click();
      assertThat(dialog.locator("li").first()).hasText("shop-1: receive +news");
      assertThat(dialog).containsText("invitation for shop still grants more");
      MockedNode.look(page, "leaves-notices");
      page.setViewportSize(390, 844);
      MockedNode.look(page, "leaves-notices-phone");
      submit.click();

      page.locator("button:has-text('Remove')").click();
      submit.click();
      assertThat(dialog).containsText("invitation for shop (199 uses left) is withdrawn");
    }
  }

  private static String invite(Page page) {
    page.locator("button:text-is('Invite')").click();
    Locator dialog = page.locator("dialog[open]");
    dialog.getByLabel("Name of the new member").fill("shop");
    dialog.locator(".tabs >> text=Leaf").click();
    dialog.getByLabel("receives").fill("prices");
    dialog.getByLabel("publishes").fill("sales.{name}");
    dialog.getByLabel("Number of leaves").fill("200");
    assertThat(dialog.locator("code"))
        .containsText("--role leaf --uses 200 --receive prices --publish 'sales.{name}'");
    MockedNode.look(page, "leaves-invite");
    dialog.locator("button[type=submit]").click();
    assertThat(dialog.locator("h2")).hasText("Invitation for shop");
    assertThat(dialog).containsText("first 200 nodes");
    String line = dialog.locator("code").first().innerText();
    dialog.locator("button[type=submit]").click();
    return line;
  }

  private static void changeRights(Page page) {
    page.locator("text=Change rights").click();
    Locator dialog = page.locator("dialog[open]");
    dialog.getByLabel("publishes").fill("stock*");
    dialog.locator("button[type=submit]").click();
    assertThat(dialog.locator("[role=alert]")).containsText("'*' must stand alone");
    assertThat(dialog.getByLabel("publishes")).hasValue("stock*");
    MockedNode.look(page, "leaves-rights");
    dialog.getByLabel("publishes").fill("stock.{name}");
    dialog.locator("button[type=submit]").click();
    assertThat(dialog).containsText("publish +stock.shop-1 -sales.shop-1");
    dialog.locator("button[type=submit]").click();
  }
}
