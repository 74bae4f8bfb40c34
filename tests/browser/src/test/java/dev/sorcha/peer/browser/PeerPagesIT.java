package dev.sorcha.peer.browser;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static org.assertj.core.api.Assertions.assertThat;

import com.microsoft.playwright.BrowserContext;
import com.microsoft.playwright.Locator;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.options.ColorScheme;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Tests how the pages show absent and refused peers, long names, and figures that are unknown. */
@Timeout(300)
@Tag("system")
@Tag("browser")
final class PeerPagesIT {

  private static final String NAME = "warehouse-north-17";

  @RegisterExtension static final Stage STAGE = new Stage();

  private static String peer(String presence) {
    return MockedNode.peers(1, "connection refused")
        .replace(
            "\"ways\"",
            "\"presence\":\"%s\",\"since\":%d,\"name\":\"%s\",\"ways\""
                .formatted(presence, System.currentTimeMillis(), NAME));
  }

  private static Page showing(BrowserContext context, String presence) {
    MockedNode.answer(
        context,
        "names",
        "{\"names\":[{\"id\":\"%s\",\"name\":\"%s\"}]}".formatted(MockedNode.id(0), NAME));
    return MockedNode.signedIn(STAGE, context, MockedNode.live("alder", peer(presence)));
  }

  private static void assertWhole(Locator text) {
    assertThat(text.evaluate("it => it.scrollWidth - it.clientWidth")).as("cut off").isEqualTo(0);
  }

  @Test
  void rowOfAGonePeerCountsItsFailures() {
    Page page = showing(STAGE.context(), "gone");

    assertThat(page.locator("tr[data-row]")).containsText(Pattern.compile("Gone.*2/3 failures"));
    MockedNode.look(page, "gone-peer");
  }

  @Test
  void refusedPeerIsNotOnline() {
    Page page = showing(STAGE.context(), "refused");

    assertThat(page.locator("tr[data-row] .chip")).hasText("Refused");
  }

  @Test
  void shortIdOpensThePageOfAPeer() {
    Page page = STAGE.signedIn();
    String id = STAGE.network().status().peers().getFirst().info().id().hex();

    STAGE.open(page, "peers/" + id.substring(0, 10));

    assertThat(page.locator(".id-line code")).hasText(id);
  }

  @Test
  void namesFitAtTheUsualWidth() {
    BrowserContext context = STAGE.context();
    MockedNode.answer(context, "network/status", "{\"sharing\":true,\"members\":[]}");
    MockedNode.answer(context, "subscribers", StoragePagesIT.subscribers("billing-" + NAME));
    Page page = showing(context, "gone");

    assertThat(page.locator("th:has-text('Lacks')")).isVisible();
    assertWhole(page.locator("tbody .peer-name"));
    MockedNode.look(page, "long-peer-name");
    page.locator(".nav >> text=Subscribers").click();
    assertWhole(page.locator("tbody .peer-name").first());
    MockedNode.look(page, "long-subscriber-name");
  }

  @Test
  void longNameDoesNotWidenThePathOnAPhone() {
    BrowserContext context = STAGE.context(Chromium.look(390, ColorScheme.LIGHT));
    String name = "{\"id\":\"%s\",\"name\":\"" + NAME.repeat(3) + "\"}";
    MockedNode.answer(
        context,
        "names",
        STAGE.network().status().peers().stream()
            .map(peer -> name.formatted(peer.info().id().hex()))
            .collect(Collectors.joining(",", "{\"names\":[", "]}")));
    Page page = context.newPage();
    STAGE.signIn(page);

    STAGE.open(page, "transactions/" + STAGE.network().submit(1, 100).getFirst());

    assertThat(page.locator(".hops")).containsText(NAME);
    MockedNode.look(page, "long-name-in-path");
  }

  @Test
  void chartWithoutTwoSamplesShowsNoRate() {
    BrowserContext context = STAGE.context();
    MockedNode.answer(
        context,
        "history?*",
        """
        {"at":[],"sentBytes":[],"receivedBytes":[],"submitted":[],"received":[],"reachable":[],
         "outbox":[]}
        """);
    Page page = showing(context, "gone");

    page.locator(".tabs >> text=24h").click();

    assertThat(page.locator(".legend strong").first()).hasText("unknown");
  }

  @Test
  void addressFromStunIsShownWithItsSource() {
    BrowserContext context = STAGE.context();
    MockedNode.answer(
        context,
        "address",
        "{\"advertised\":\"203.0.113.7:5001\",\"source\":\"stun\",\"verdict\":\"unknown\"}");
    Page page = context.newPage();
    STAGE.signIn(page);

    Locator tile = page.locator(".tile:has-text('External address')");
    assertThat(tile).containsText("203.0.113.7:5001not yet confirmed from outside");
    tile.click();
    assertThat(page.locator("dd:has-text('203.0.113.7')")).containsText("source: stun");
  }
}
