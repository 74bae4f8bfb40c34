package dev.sorcha.peer.browser;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static org.assertj.core.api.Assertions.assertThat;

import com.microsoft.playwright.BrowserContext;
import com.microsoft.playwright.ElementHandle;
import com.microsoft.playwright.Locator;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.Route;
import com.microsoft.playwright.options.SameSiteAttribute;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The frame of the dashboard: signing in and out, staying live, theme and keys. */
@Timeout(value = 300, unit = TimeUnit.SECONDS)
@Tag("system")
@Tag("browser")
final class DashboardIT {

  @RegisterExtension static final Stage STAGE = new Stage();

  @Test
  void aLinkSignsInOnceAndLeavesTheAddress() {
    BrowserContext context = STAGE.context();
    String link = STAGE.network().signInLink();
    Page page = context.newPage();
    page.navigate(link);
    Chromium.awaitLive(page);

    assertThat(page.url()).isEqualTo(STAGE.network().origin() + "/admin/peers");
    assertThat(context.cookies())
        .allMatch(cookie ->
            Boolean.TRUE.equals(cookie.httpOnly) && cookie.sameSite == SameSiteAttribute.STRICT);

    BrowserContext other = STAGE.context();
    Page second = other.newPage();
    second.navigate(link);
    assertThat(second.locator(".note")).containsText("already used");
    assertThat(Axe.violations(second)).isEmpty();
  }

  @Test
  void theTokenSignsInAndSigningOutEndsIt() throws Exception {
    BrowserContext context = STAGE.context();
    Page page = context.newPage();
    page.navigate(STAGE.network().origin() + "/admin/peers");
    page.locator("input[name=token]").fill("wrong");
    page.locator("text=Sign in >> visible=true").last().click();
    assertThat(page.locator("[role=alert]")).containsText("token is wrong");

    String token =
        Files.readString(STAGE.network().alder().dataFolder().resolve("api.token")).strip();
    page.locator("input[name=token]").fill(token);
    page.locator("button[type=submit]").click();
    Chromium.awaitLive(page);
    assertThat((String) page.evaluate("JSON.stringify(localStorage)")).doesNotContain(token);

    page.locator("button[aria-label='Sign out']").click();
    assertThat(page.locator(".note")).containsText("signed out");
    assertThat(page.locator(".command code")).hasText(STAGE.command("dashboard"));
    page.reload();
    assertThat(page.locator("input[name=token]")).isVisible();
  }

  @Test
  void focusSurvivesUpdates() throws Exception {
    Page page = STAGE.signedIn();
    Locator filter = page.locator("input[type=search]");
    filter.fill("127.0");
    filter.focus();
    ElementHandle field = filter.elementHandle();
    for (int i = 0; i < 4; i++) {
      STAGE.network().submit(5, 256);
      page.waitForTimeout(800);
    }
    assertThat(page.evaluate("field => document.activeElement === field && field.value", field))
        .isEqualTo("127.0");

    Locator button = page.locator("tbody button").nth(1);
    button.focus();
    ElementHandle held = button.elementHandle();
    for (int i = 0; i < 4; i++) {
      STAGE.network().submit(5, 256);
      page.waitForTimeout(800);
    }
    assertThat(page.evaluate("held => document.activeElement === held && held.isConnected", held))
        .isEqualTo(true);
  }

  @Test
  void eightTabsStayLive() throws Exception {
    Page first = STAGE.signedIn();
    List<Page> tabs = new ArrayList<>(List.of(first));
    for (int i = 1; i < 8; i++) {
      tabs.add(first.context().newPage());
    }
    for (Page tab : tabs) {
      STAGE.open(tab, "transactions");
    }
    String hash = STAGE.network().submit(1, 300).getFirst();
    for (Page tab : tabs) {
      tab.locator("tbody a[href$='" + hash + "']").waitFor();
      Chromium.awaitLive(tab);
    }
  }

  @Test
  void themeAndKeysWork() {
    Page page = STAGE.signedIn();
    Locator theme = page.locator("button[aria-label^='Colours']");
    theme.click();
    theme.click();
    page.reload();
    assertThat((String) page.evaluate("document.documentElement.dataset.theme")).isEqualTo("dark");

    page.locator("main").focus();
    page.keyboard().press("g");
    page.keyboard().press("q");
    page.waitForURL("**/admin/outbox");
    page.keyboard().press("g");
    page.keyboard().press("p");
    page.waitForURL("**/admin/peers");
    page.keyboard().press("/");
    assertThat(page.locator("input[type=search]")).isFocused();
    page.locator("main").focus();
    page.keyboard().press("?");
    assertThat(page.locator("dialog[open]")).containsText("Keys");
    assertThat(page.title()).contains("alder");
  }

  @Test
  void signingOutSaysThatItFailed() {
    Page page = STAGE.signedIn();
    page.route("**/api/v1/session", Route::abort);

    page.locator("button[aria-label='Sign out']").click();

    assertThat(page.locator(".toast")).containsText("Signing out failed");
    assertThat(page.locator("input[name=token]")).hasCount(0);
  }

  @Test
  void twoTabsSignInAndOutTogether() {
    Page first = STAGE.signedIn();
    Page second = first.context().newPage();

    STAGE.signIn(second);

    first.locator(".nav >> text=This node").click();
    assertThat(first.locator("tbody")).containsText("ApiPort");
    Chromium.awaitLive(first);
    second.reload();
    Chromium.awaitLive(second);
    second.locator("button[aria-label='Sign out']").click();
    assertThat(first.locator(".note")).hasText("You are signed out.");
  }

  @Test
  void keyboardAloneSignsInFindsAPeerAndCancelsADialog() throws Exception {
    Page page = STAGE.context().newPage();
    page.navigate(STAGE.network().origin() + "/admin/peers");
    tabTo(page, "input[name=token]");
    page.keyboard()
        .type(Files.readString(STAGE.network().alder().dataFolder().resolve("api.token")).strip());
    page.keyboard().press("Enter");
    Chromium.awaitLive(page);

    tabTo(page, "tbody a.peer-link");
    page.keyboard().press("Enter");
    page.waitForURL("**/admin/peers/*");
    tabTo(page, "button:text-is('Remove')");
    page.keyboard().press("Enter");
    assertThat(page.locator("dialog[open] :focus")).hasCount(1);
    page.keyboard().press("Escape");
    // The closed dialog keeps its own button of this name until the browser reports the closing.
    assertThat(page.locator("button:text-is('Remove')")).hasCount(1);
    assertThat(page.locator("button:text-is('Remove')")).isFocused();

    tabTo(page, ".nav a[href$='/events']");
    page.keyboard().press("Enter");
    tabTo(page, "tbody a.chip-link");
    page.keyboard().press("Enter");
    page.waitForURL("**/admin/events/*");
    tabTo(page, "button[aria-label='Sign out']");
    page.keyboard().press("Enter");
    assertThat(page.locator(".note")).containsText("signed out");
  }

  /** Moves the focus forwards or backwards until it is on a matching element. */
  private static void tabTo(Page page, String selector) {
    Locator target = page.locator(selector);
    target.first().waitFor();
    boolean isBehind =
        (boolean)
            Objects.requireNonNull(
                target
                    .first()
                    .evaluate(
                        "it => document.activeElement.compareDocumentPosition(it) ==="
                            + " Node.DOCUMENT_POSITION_PRECEDING"));
    Locator focused = target.and(page.locator(":focus"));
    for (int presses = 0; presses < 80 && focused.count() == 0; presses++) {
      page.keyboard().press(isBehind ? "Shift+Tab" : "Tab");
    }
    assertThat(focused).isVisible();
  }
}
