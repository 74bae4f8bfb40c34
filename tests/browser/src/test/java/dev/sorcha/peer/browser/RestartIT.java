package dev.sorcha.peer.browser;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static org.assertj.core.api.Assertions.assertThat;

import com.microsoft.playwright.BrowserContext;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.options.ColorScheme;
import dev.sorcha.peer.test.TestNetwork;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** What a node shows after a restart during which its peer has gone. */
@Timeout(300)
@Tag("system")
@Tag("browser")
final class RestartIT {

  @Test
  void sessionHasEndedAndTheGonePeerKeepsItsName() {
    try (Chromium chromium = Chromium.start();
        TestNetwork network = TestNetwork.of(2).withApi().start();
        BrowserContext context = chromium.context(Chromium.look(1_280, ColorScheme.LIGHT))) {
      Page before = PrivateNodes.open(context, network.node(0));
      assertThat(before.locator("tr[data-row]")).containsText("birch");

      network.kill(1);
      network.restart(0);

      assertThat(before.locator(".note")).containsText("when the node restarts");
      Page page = PrivateNodes.open(context, network.node(0));
      assertThat(page.locator("tr[data-row]")).containsText("birch");
    }
  }
}
