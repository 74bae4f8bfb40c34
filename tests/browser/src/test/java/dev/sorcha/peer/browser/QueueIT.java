package dev.sorcha.peer.browser;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;

import com.microsoft.playwright.BrowserContext;
import com.microsoft.playwright.Page;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The page of the queue and its reasons for waiting transactions. */
@Timeout(value = 300, unit = TimeUnit.SECONDS)
@Tag("system")
@Tag("browser")
final class QueueIT {

  @RegisterExtension static final Stage STAGE = new Stage();

  private static String entry(char digit, long acceptedAt) {
    return """
    {"hash":"%s","sequence":1,"size":4,"acceptedAt":%d,"attempts":0,"custody":0,"stage":"queued",
     "nextAttempt":null,"lastReason":"","messages":{"id":"ab","count":1,"topic":"data.ship-1.oil"}}
    """
        .formatted(String.valueOf(digit).repeat(64), acceptedAt);
  }

  @Test
  void onlyAConfirmedStageIsGreen() {
    long accepted = System.currentTimeMillis() - 60_000;
    BrowserContext context = STAGE.context();
    MockedNode.answer(
        context,
        "queue?*",
        """
        {"waiting":2,"capacity":10000,"bytes":8,"inFlight":2,"deadLetters":0,"entries":[%s,%s]}
        """
            .formatted(
                entry('a', accepted).replace("queued", "offered"),
                entry('b', accepted).replace("queued", "confirming")));
    Page page = MockedNode.signedIn(STAGE, context, MockedNode.live("alder", ""));
    page.navigate(STAGE.network().origin() + "/admin/outbox");

    assertThat(page.locator("tbody .chip")).hasText(new String[] {"Offered", "Confirming"});
    assertThat(page.locator("tbody .chip.ok")).hasText(new String[] {"Confirming"});
  }

  @Test
  void tilesAndTableAgreeAndSayWhyItWaits() {
    long now = System.currentTimeMillis();
    BrowserContext context = STAGE.context();
    MockedNode.answer(
        context,
        "queue?*",
        "{\"waiting\":2,\"capacity\":10000,\"bytes\":8,\"inFlight\":0,\"deadLetters\":0,\"next\":null,\"oldest\":"
            + (now - 60_000)
            + ",\"entries\":["
            + entry('a', now - 60_000)
            + ","
            + entry('b', now + 3_600_000)
            + "]}");
    String alone =
        MockedNode.live("alder", "").replace("\"peersReachable\":3", "\"peersReachable\":0");
    Page page = MockedNode.signedIn(STAGE, context, alone);
    page.navigate(STAGE.network().origin() + "/admin/outbox");

    // The second one has just come, and is no news yet.
    assertThat(page.locator("tbody tr[data-row]")).hasCount(1);
    assertThat(page.locator(".tile-value").first()).hasText("1 of 10,000");
    assertThat(page.locator("tbody tr[data-row]")).containsText("no peer is connected");

    page.setViewportSize(390, 844);
    assertThat(page.locator("tbody td").first().getByText("no peer is connected")).isVisible();
    // A long table scrolls by this height.
    assertThat(page.locator("tbody td").first()).hasCSS("height", "44px");
  }
}
