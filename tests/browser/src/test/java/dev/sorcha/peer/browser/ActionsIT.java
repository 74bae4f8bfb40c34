package dev.sorcha.peer.browser;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static org.assertj.core.api.Assertions.assertThat;

import com.microsoft.playwright.Download;
import com.microsoft.playwright.Locator;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.assertions.LocatorAssertions.ContainsTextOptions;
import java.nio.file.Files;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Actions of the dashboard: each one works, shows its command, and is in the events. */
@Timeout(value = 300, unit = TimeUnit.SECONDS)
@Tag("system")
@Tag("browser")
final class ActionsIT {

  @RegisterExtension static final Stage STAGE = new Stage();

  @Test
  void aPeerIsPingedAndRemoved() {
    Page page = STAGE.signedIn();
    page.locator("text=Ping all").click();
    assertThat(page.locator(".toast").first()).containsText("Checking");
    String id =
        Objects.requireNonNull(page.locator("tbody tr[data-row]").first().getAttribute("data-row"));

    page.locator("tr[data-row='" + id + "'] button:text-is('Ping')").click();
    assertThat(page.locator(".toast").last()).containsText(id.substring(0, 10));

    STAGE.open(page, "peers/" + id);
    String forget = ".page-head >> text=Remove";
    page.locator(forget).click();
    Locator dialog = page.locator("dialog[open]");
    assertThat(dialog).containsText(STAGE.command("peers rm " + id));
    assertThat(Axe.violations(page)).isEmpty();
    page.keyboard().press("Escape");
    assertThat(dialog).hasCount(0);

    page.locator(forget).click();
    dialog.locator("button.danger").click();
    assertThat(page.locator(".toast").last()).containsText("was removed");

    assertInEvents(page, "peers refresh", "all");
    assertInEvents(page, "peers ping", id.substring(0, 10));
    assertInEvents(page, "peers rm", id.substring(0, 10));
    Locator row = page.locator("tbody tr[data-row]").first();
    row.locator("a.chip-link").focus();
    page.keyboard().press("Enter");
    assertThat(page.locator(".facts").first()).containsText(id.substring(0, 10));
    page.reload();
    assertThat(page.locator(".facts").first()).containsText(id.substring(0, 10));
  }

  @Test
  void aPeerIsBannedUntilTheBanIsLifted() throws Exception {
    STAGE.network().awaitAllLinked();
    Page page = STAGE.signedIn();
    Locator rows = page.locator("tbody tr[data-row]");
    assertThat(rows).hasCount(4);
    String id = Objects.requireNonNull(rows.first().getAttribute("data-row"));
    String name = id.substring(0, 10);

    rows.first().locator("a").click();
    page.locator("button:text-is('Ban')").click();
    Locator dialog = page.locator("dialog[open]");
    assertThat(dialog).containsText("accepts nothing from it for a day");
    assertThat(dialog.locator("code")).hasText(STAGE.command("peers ban " + id + " --for 24h"));
    dialog.locator(".tabs >> text=For good").click();
    assertThat(dialog.locator("code")).hasText(STAGE.command("peers ban " + id + " --for good"));
    dialog.locator(".tabs >> text=1 hour").click();
    dialog.locator("input").fill("it's <b>loud</b>");
    assertThat(dialog).containsText("accepts nothing from it for an hour");
    assertThat(dialog.locator("code"))
        .hasText(STAGE.command("peers ban " + id + " --for 1h --reason 'it'\\''s <b>loud</b>'"));
    dialog.locator("button.danger").click();
    assertThat(page.locator(".toast").last()).containsText("is banned for an hour");
    page.locator(".nav >> text=Overview").click();
    assertThat(rows).hasCount(3);

    page.locator(".tabs >> text=Banned").click();
    assertThat(rows).hasCount(1);
    assertThat(rows.first()).containsText("it's <b>loud</b>");
    assertThat(rows.first()).containsText("in 59 min");
    assertThat(Axe.violations(page)).isEmpty();
    assertInEvents(page, "peers ban", name);
    STAGE.open(page, "peers/" + id);
    assertThat(page.locator("main")).containsText("peer-banned-by-operator");

    page.locator("button:text-is('Lift the ban')").click();
    assertThat(dialog).containsText(STAGE.command("peers unban " + id));
    dialog.locator("button[type=submit]").click();
    assertThat(page.locator(".toast").last()).containsText("is no longer banned");
    STAGE.network().awaitAllLinked();
    assertThat(page.locator("h1")).containsText(name);
    assertThat(page.locator("button:text-is('Ban')")).isVisible();
    assertInEvents(page, "peers unban", name);
  }

  @Test
  void theLogSaysMoreForAWhile() {
    Page page = STAGE.signedIn();
    STAGE.open(page, "config");
    page.locator("dd:has-text('info') >> text=Change").click();
    Locator dialog = page.locator("dialog[open]");
    dialog.locator(".tabs >> text=Warn").click();
    assertThat(dialog.locator("code")).hasText(STAGE.command("log-level warn --for 10m"));
    assertThat(Axe.violations(page)).isEmpty();
    dialog.locator("button[type=submit]").click();

    assertThat(page.locator(".toast").last()).containsText("The log level is warn");
    assertThat(page.locator("main")).containsText("info again in 9 min");
    assertInEvents(page, "log-level", "warn for 600 s");
  }

  @Test
  void deadLettersAreExportedRetriedAndDiscarded() throws Exception {
    STAGE.network().bury(3);
    Page page = STAGE.signedIn();
    STAGE.open(page, "outbox");
    page.locator(".tabs >> text=Dead letters").click();
    Locator rows = page.locator("tbody tr[data-row]");
    rows.first().waitFor();

    Download download = page.waitForDownload(() -> page.locator("text=Export").click());
    assertThat(Files.readString(download.path())).contains("\"schema\":\"dead-letter/v1\"");

    rows.first().locator("input[type=checkbox]").check();
    page.locator("text=Retry 1 chosen").click();
    page.locator("dialog[open] button[type=submit]").click();
    assertThat(page.locator(".toast").last()).containsText("1 dead letter returned");

    // It is refused again and comes back.
    page.locator(".tag", new Page.LocatorOptions().setHasText("1 ×")).first().waitFor();
    int count = rows.count();
    page.locator("text=Discard all").click();
    Locator discard = page.locator("dialog[open] button.danger");
    assertThat(discard).isDisabled();
    page.locator("dialog[open] input").fill(Integer.toString(count));
    discard.click();
    assertThat(rows).hasCount(0);
    page.locator(".toast >> text=Undo").click();
    assertThat(rows).hasCount(count);

    page.locator("text=Discard all").click();
    page.locator("dialog[open] input").fill(Integer.toString(count));
    page.locator("dialog[open] button.danger").click();
    assertThat(page.locator(".toasts"))
        .containsText(
            Pattern.compile("discarded\\."), new ContainsTextOptions().setTimeout(20_000));
    assertThat(STAGE.network().status().queue().dead()).isZero();
    assertInEvents(page, "dead retry", "");
    assertInEvents(page, "dead discard", "by hash");
  }

  @Test
  void aFindingSaysWhatToDoAndGoes() throws Exception {
    STAGE.network().bury(1);
    Page page = STAGE.signedIn();

    Locator finding = page.locator("[data-finding='dead-letters.present']");
    assertThat(finding).containsText("retry them, or export and discard them");
    assertThat(page.locator(".verdict")).containsText("too few peers took");

    finding.locator("a").click();
    page.locator("text=Discard all").click();
    Locator dialog = page.locator("dialog[open]");
    dialog.locator("input").fill(dialog.locator("label strong").innerText());
    dialog.locator("button.danger").click();
    assertThat(page.locator(".toasts"))
        .containsText(
            Pattern.compile("discarded\\."), new ContainsTextOptions().setTimeout(20_000));
    page.locator("nav >> text=Overview").click();
    assertThat(page.locator("h2").first()).hasText("Nothing to do");
    assertThat(finding).hasCount(0);
  }

  /** The events name an action, and what it was for. */
  private static void assertInEvents(Page page, String what, String target) {
    STAGE.open(page, "events");
    page.locator("select").selectOption("action");
    page.locator("input[type=search]").fill(what);
    assertThat(page.locator("tbody tr[data-row]").first()).containsText(what);
    assertThat(page.locator("tbody tr[data-row]").first()).containsText(target);
  }
}
