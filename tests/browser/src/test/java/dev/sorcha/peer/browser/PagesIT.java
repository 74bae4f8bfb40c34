package dev.sorcha.peer.browser;

import static org.assertj.core.api.Assertions.assertThat;

import com.microsoft.playwright.Page;
import com.microsoft.playwright.options.ColorScheme;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Every page can be used by everybody, fits the screen, and is in the pictures of {@code
 * tests/browser/target/screenshots}.
 */
@Timeout(value = 300, unit = TimeUnit.SECONDS)
@Tag("system")
@Tag("browser")
final class PagesIT {

  private static final Path PICTURES = Path.of("target", "screenshots");

  @RegisterExtension static final Stage STAGE = new Stage();

  @ParameterizedTest
  @CsvSource({"1280, DARK", "390, LIGHT"})
  @Tag("long")
  void everyPageIsReadableInTheOtherThemeToo(int width, ColorScheme theme) throws Exception {
    everyPageIsReadableAndFitsTheScreen(width, theme);
  }

  @ParameterizedTest
  @CsvSource({"1280, LIGHT", "390, DARK"})
  void everyPageIsReadableAndFitsTheScreen(int width, ColorScheme theme) throws Exception {
    SmallNetwork network = STAGE.network();
    network.bury(2);
    String id = network.submit(20, 512).getLast();
    Page page = STAGE.context(Chromium.look(width, theme)).newPage();
    String suffix = "-" + theme.name().toLowerCase(Locale.ROOT) + "-" + width;
    int complaints = STAGE.chromium().complaints().size();

    page.navigate(network.origin() + "/admin/peers");
    page.locator("input[name=token]").waitFor();
    look(page, "sign-in" + suffix);

    STAGE.signIn(page);
    for (Map.Entry<String, String> one : addresses(id).entrySet()) {
      STAGE.open(page, one.getValue());
      page.waitForTimeout(1_500);
      look(page, one.getKey() + suffix);
    }
    STAGE.open(page, "events");
    page.locator("tbody a.chip-link").first().click();
    page.waitForURL("**/admin/events/*");
    look(page, "event" + suffix);

    STAGE.open(page, "outbox");
    page.locator(".tabs >> text=Dead letters").click();
    page.locator("tbody tr[data-row]").first().waitFor();
    look(page, "dead-letters" + suffix);

    STAGE.open(page, "peers/" + peer());
    page.locator("button:text-is('Ban')").click();
    page.locator("dialog[open]").waitFor();
    look(page, "ban" + suffix);
    assertThat(STAGE.chromium().complaints()).as("errors on the console").hasSize(complaints);
  }

  private static Map<String, String> addresses(String id) throws Exception {
    Map<String, String> addresses = new LinkedHashMap<>();
    List.of("peers", "transactions", "topology", "outbox", "events", "config")
        .forEach(name -> addresses.put(name, name));
    List.of("topics", "subscribers", "storage", "targets")
        .forEach(name -> addresses.put(name, name));
    addresses.put("transaction", "transactions/" + id);
    addresses.put("peer", "peers/" + peer());
    return addresses;
  }

  private static String peer() throws Exception {
    return STAGE.network().status().peers().getFirst().info().id().hex();
  }

  private static void look(Page page, String shown) {
    page.screenshot(
        new Page.ScreenshotOptions().setPath(PICTURES.resolve(shown + ".png")).setFullPage(true));

    assertThat(Axe.violations(page)).as(shown).isEmpty();
    assertThat(page.evaluate("document.documentElement.scrollWidth - innerWidth"))
        .as(shown + ": what sticks out")
        .isEqualTo(0);
  }
}
