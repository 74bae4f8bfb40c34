package dev.sorcha.peer.browser;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static org.assertj.core.api.Assertions.assertThat;

import com.microsoft.playwright.BrowserContext;
import com.microsoft.playwright.Page;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Tests the pages about subscribers and storage with states that take long to produce. */
@Timeout(value = 300, unit = TimeUnit.SECONDS)
@Tag("system")
@Tag("browser")
final class StoragePagesIT {

  @RegisterExtension static final Stage STAGE = new Stage();

  /** Returns a busy subscriber, and a stuck one with this name. */
  static String subscribers(String stuck) {
    return """
    {"subscribers":[
     {"name":"audit","state":"connected","suspended":false,"streaming":true,"workers":4,
      "unacknowledged":12,"behind":30,"perSecond":250.2,"waitingMillis":900,"lastSeen":1,
      "topics":["stock.*"],"rejected":0,"retrying":0},
     {"name":"%s","state":"stuck","suspended":false,"streaming":true,"workers":0,
      "unacknowledged":0,"behind":861,"perSecond":0,"waitingMillis":125000,"lastSeen":1,
      "topics":[],"rejected":0,"retrying":0}]}
    """
        .formatted(stuck);
  }

  @Test
  void stuckSubscriberComesFirstAndIsNamedOnTheFirstScreen() {
    BrowserContext context = STAGE.context();
    MockedNode.answer(context, "subscribers", subscribers("billing"));
    Page page = MockedNode.signedIn(STAGE, context, MockedNode.live("alder", ""));
    page.locator(".nav >> text=Subscribers").click();

    assertThat(page.locator("tbody tr"))
        .hasText(
            new Pattern[] {
              Pattern.compile("billing.*Stuck.*861.*2 min.*0/s"),
              Pattern.compile("audit.*Connected.*30.*250/s4")
            });
    MockedNode.look(page, "subscribers-stuck");

    page.locator(".nav >> text=Overview").click();
    assertThat(page.locator(".to-do")).containsText("billing is stuck");
  }

  @Test
  void suspendedSubscriberIsResumedWithAButton() {
    BrowserContext context = STAGE.context();
    MockedNode.answer(
        context,
        "subscribers",
        subscribers("billing")
            .replace("\"stuck\",\"suspended\":false", "\"suspended\",\"suspended\":true"));
    MockedNode.answer(context, "subscribers/billing/resume", "{}");
    Page page = MockedNode.signedIn(STAGE, context, MockedNode.live("alder", ""));
    page.locator(".nav >> text=Subscribers").click();

    page.locator("button:text-is('Resume')").click();
    page.locator("dialog .primary").click();

    assertThat(page.locator(".toast")).containsText("billing was resumed");
  }

  @Test
  void storagePageShowsShortRetentionAFetchAndRepairs() {
    BrowserContext context = STAGE.context();
    MockedNode.answer(
        context,
        "storage",
        """
        {"disk":{"folder":"/data","usedBytes":2100000000,"freeBytes":30000000000,
          "totalBytes":120000000000,"neededBytes":67000000,"low":false},
         "retention":{"transactions":480000,"bytes":1990000000,"maxBytes":2000000000,
          "configuredMillis":3600000,"completeSince":%d,"coveredMillis":720000,"limitedBy":"size",
          "capacityMillis":780000},
         "history":{"archive":false,"phase":"fetching","from":"%s","transactions":4000,
          "bytes":9000000,"reached":4000,"end":10000,"readers":0},
         "scrub":{"passes":1,"running":true,"progress":0.62,"lastCompletedAt":null},
         "repairs":{"found":5,"repaired":3,"awaiting":2,"rebuiltFiles":1}}
        """
            .formatted(System.currentTimeMillis() - 720_000, MockedNode.id(1)));
    Page page = MockedNode.signedIn(STAGE, context, MockedNode.live("alder", ""));
    page.locator(".nav >> text=Storage").click();

    assertThat(page.locator(".tile.warn .tile-value"))
        .hasText(new String[] {"12 min", "2 damaged"});
    assertThat(page.locator(".meter"))
        .hasText(
            new String[] {
              "75 % of 120 GB used",
              "2.0 GB of at most 2.0 GB",
              "40 % fetched",
              "62 % checked in this pass"
            });
    assertThat(page.locator("dd .warn-text")).containsText("room for only 13 min");
    MockedNode.look(page, "storage-busy");
  }

  @Test
  void onlyArchiveNodeIsNotShownAsWaiting() {
    BrowserContext context = STAGE.context();
    MockedNode.answer(
        context,
        "storage",
        """
        {"disk":{"folder":"/data","usedBytes":1,"freeBytes":9,"totalBytes":10,"neededBytes":1},
         "retention":{"transactions":0,"bytes":0,"coveredMillis":0,"limitedBy":"none"},
         "history":{"archive":true,"phase":"waiting","transactions":0,"end":0,"readers":0},
         "scrub":{"passes":0,"running":false,"progress":0,"lastCompletedAt":null},
         "repairs":{"found":0,"repaired":0,"awaiting":0,"rebuiltFiles":0}}
        """);
    Page page = MockedNode.signedIn(STAGE, context, MockedNode.live("alder", ""));
    page.locator(".nav >> text=Storage").click();

    assertThat(page.locator("main")).containsText("not compared with another archive node");
  }
}
