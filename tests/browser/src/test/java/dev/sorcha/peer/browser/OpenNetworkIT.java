package dev.sorcha.peer.browser;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;

import com.microsoft.playwright.BrowserContext;
import com.microsoft.playwright.Locator;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.options.ColorScheme;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** In an open network, the dashboard shows what the specification lists for its peer page. */
@Timeout(value = 300, unit = TimeUnit.SECONDS)
@Tag("system")
@Tag("browser")
final class OpenNetworkIT {

  @RegisterExtension static final Stage STAGE = new Stage();

  @Test
  void peersPageShowsEverythingThatTheSpecificationLists() {
    BrowserContext context = STAGE.context();
    MockedNode.answer(
        context, "address", "{\"advertised\":\"203.0.113.7:5001\",\"verdict\":\"public\"}");
    Page page = context.newPage();
    STAGE.signIn(page);

    assertThat(page.locator(".tile-label"))
        .hasText(
            new String[] {
              "Network", "Outbox", "External address", "Last discovery", "Sent from here"
            });
    assertThat(tile(page, "Network")).containsText(Pattern.compile("\\d of \\d peers"));
    assertThat(tile(page, "Outbox")).containsText(Pattern.compile("\\d queued"));
    assertThat(tile(page, "External address")).containsText("203.0.113.7:5001");
    assertThat(tile(page, "Last discovery")).containsText(Pattern.compile("\\d\\d:\\d\\d:\\d\\d"));
    assertThat(page.locator(".tiles")).not().containsText("Unknown");
    assertThat(page.locator("h2")).containsText(new String[] {"Peers", "Bandwidth", "Events"});
    assertThat(page.locator(".happened li").first()).isVisible();

    Locator row = page.locator("tbody tr[data-row]:has(.claimed)").first();
    assertThat(row.locator("button")).hasText(new String[] {"Ping", "Remove"});
    row.getByText("Remove").click();
    assertThat(page.locator("dialog[open]")).containsText("sorcha-peer peers rm ");
  }

  @Test
  void phoneOffersThePeerServiceFirstAndShowsWholeEvents() {
    String reason = "the connection was reset by the other end ".repeat(3);
    BrowserContext context = STAGE.context(Chromium.look(390, ColorScheme.LIGHT));
    Page page = MockedNode.signedIn(STAGE, context, MockedNode.live(reason, ""));

    assertThat(page.locator(".nav a:visible"))
        .containsText(new String[] {"Overview", "Transactions", "Outbox", "Events"});
    page.locator(".nav >> text=Events").click();
    assertThat(page.locator("tbody .below")).containsText(reason);
    Object cut =
        page.evaluate(
            """
            [...document.querySelectorAll('tbody td, tbody .below > *')]
              .filter(it => it.scrollWidth > it.clientWidth).map(it => it.textContent)
            """);
    org.assertj.core.api.Assertions.assertThat(cut).isEqualTo(List.of());
  }

  @Test
  void claimedNameStaysTextAndCannotReorderItsRow() {
    BrowserContext context = STAGE.context();
    MockedNode.answer(
        context,
        "names",
        "{\"names\":[{\"id\":\"%s\",\"name\":\"<b>a\\u202eb\",\"certified\":false}]}"
            .formatted(MockedNode.id(0)));
    Page page =
        MockedNode.signedIn(STAGE, context, MockedNode.live("alder", MockedNode.peers(1, "")));

    assertThat(page.locator("tbody .peer-name")).hasText("“<b>a\\u202eb”");
    assertThat(page.locator("#members .foot")).containsText("is not verified");

    page.locator(".nav >> text=Topology").click();
    assertThat(page.locator(".spot-name")).containsText("…b”");
  }

  @Test
  void linkedPeerOverRestIsShownAsAStream() {
    String peers = MockedNode.peers(2, "").replace("\"stream in\"", "\"polled\",\"linked\":true");
    Page page = MockedNode.signedIn(STAGE, STAGE.context(), MockedNode.live("alder", peers));

    assertThat(page.locator("tbody")).containsText("REST stream, inbound");
  }

  private static Locator tile(Page page, String label) {
    return page.locator(".tile:has(.tile-label:text-is('" + label + "'))");
  }
}
