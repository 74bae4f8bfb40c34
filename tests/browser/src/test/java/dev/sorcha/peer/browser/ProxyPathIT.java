package dev.sorcha.peer.browser;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;

import com.microsoft.playwright.BrowserContext;
import com.microsoft.playwright.Page;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The dashboard below the path that a reverse proxy gives to a node. */
@Timeout(value = 300, unit = TimeUnit.SECONDS)
@Tag("system")
@Tag("browser")
final class ProxyPathIT {

  @RegisterExtension static final Stage STAGE = new Stage();

  @Test
  void pagesAndLinksKeepThePath() {
    String dashboard = STAGE.network().origin() + SmallNetwork.PATH_PREFIX + "/admin/";
    BrowserContext context = STAGE.context();
    Page page = context.newPage();
    page.navigate(
        STAGE.network().signInLink().replace("/admin/", SmallNetwork.PATH_PREFIX + "/admin/"));
    Chromium.awaitLive(page);
    assertThat(page.locator("a[href^='/admin/']")).hasCount(0);

    page.locator("a[href$='/admin/events']").first().click();
    assertThat(page).hasURL(dashboard + "events");

    page.reload();
    Chromium.awaitLive(page);
    page.goBack();
    assertThat(page).hasURL(dashboard + "peers");
  }
}
