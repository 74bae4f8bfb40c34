package dev.sorcha.peer.browser;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static org.assertj.core.api.Assertions.assertThat;

import com.microsoft.playwright.BrowserContext;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.options.ColorScheme;
import com.microsoft.playwright.options.Media;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The dashboard in half a screen, on paper, after a reload, and at an address that is wrong. */
@Timeout(value = 300, unit = TimeUnit.SECONDS)
@Tag("system")
@Tag("browser")
final class ViewsIT {

  @RegisterExtension static final Stage STAGE = new Stage();

  /** Arguments of a script: the first element with this selector. */
  private static String first(String selector) {
    return "(document.querySelector('" + selector + "'))";
  }

  @Test
  void halfAScreenHasRoomForNamesAndTargets() {
    String live =
        MockedNode.with(
                MockedNode.live("alder", ""), "title", "\"Cut off from a part of the network\"")
            .replace("\"draining\":false", "\"draining\":true");
    BrowserContext context = STAGE.context(Chromium.look(800, ColorScheme.LIGHT));
    Page page = MockedNode.signedIn(STAGE, context, live);
    assertThat(page.locator(".tile")).hasCount(4);
    assertThat(page.evaluate("(e => e.scrollWidth - e.clientWidth)" + first(".who-name")))
        .as("pixels missing for the name")
        .isEqualTo(0);
    assertThat(
            page.evaluate(
                "(e => e.clientWidth - e.lastElementChild.offsetWidth)" + first(".tiles")))
        .as("pixels beside the last of four tiles")
        .isEqualTo(0);

    page.navigate(STAGE.network().origin() + "/admin/targets");
    page.locator(".score-what").first().waitFor();
    assertThat(
            ((Number)
                    Objects.requireNonNull(
                        page.evaluate("(e => e.clientWidth)" + first(".score-what"))))
                .intValue())
        .isGreaterThan(400);
    MockedNode.picture(page, "half-screen");
  }

  @Test
  void paperHasWholeTablesAndADate() {
    Page page = STAGE.signedIn(1_280, ColorScheme.DARK);
    page.emulateMedia(new Page.EmulateMediaOptions().setMedia(Media.PRINT));

    assertThat(page.locator(".nav")).isHidden();
    assertThat(page.locator(".printed")).isVisible();
    assertThat(page.locator(".printed")).hasText(Pattern.compile("\\d+ \\w+ 20\\d\\d.*"));
    assertThat(page.evaluate("getComputedStyle(document.querySelector('.table-box')).overflow"))
        .isEqualTo("visible");
    assertThat(page.evaluate("getComputedStyle(document.documentElement).colorScheme"))
        .as("colours of paper")
        .isEqualTo("light");
    MockedNode.picture(page, "paper");
  }

  @Test
  void choicesAreInTheAddressAndSurviveAReload() {
    Page page = STAGE.signedIn();
    page.locator(".tabs >> text=Online").click();
    page.locator("input[type=search]").fill("127.0");
    page.locator(".sort", new Page.LocatorOptions().setHasText("Address")).click();
    page.waitForURL(Pattern.compile(".*filter=127.0.*sort=address.*"));

    page.reload();
    Chromium.awaitLive(page);

    assertThat(page.locator("input[type=search]")).hasValue("127.0");
    assertThat(page.locator(".bar .tabs button[aria-pressed=true]")).containsText("Online");
    assertThat(page.locator("th[aria-sort=ascending]")).containsText("Address");

    STAGE.open(page, "outbox?tab=dead");
    assertThat(page.locator(".card h2").first()).containsText("Dead letters");
  }

  @Test
  void aNamedPeerIsListedByItsName() {
    Page page = STAGE.signedIn();
    page.locator("tbody a.peer-link").first().click();
    page.locator("button:text-is('Name')").click();
    page.locator("dialog[open] input").fill("warehouse");
    page.locator("dialog[open] button[type=submit]").click();
    assertThat(page.locator("h1")).hasText("Peer warehouse");

    STAGE.open(page, "peers?filter=warehouse");
    assertThat(page.locator("tbody tr[data-row]")).hasCount(1);
    assertThat(page.locator("tbody .peer-name")).hasText("warehouse");
  }

  @Test
  void anAddressWithoutAPageIsSaidInWords() {
    Page page = STAGE.signedIn();
    page.navigate(STAGE.network().origin() + "/admin/foo");

    assertThat(page.locator("main")).containsText("Page 'foo' does not exist");
  }
}
