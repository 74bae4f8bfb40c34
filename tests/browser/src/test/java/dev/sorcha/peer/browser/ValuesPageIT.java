package dev.sorcha.peer.browser;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;

import com.microsoft.playwright.BrowserContext;
import com.microsoft.playwright.Page;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Tests the page with the tables of values, and the deadlines of messages. */
@Timeout(300)
@Tag("system")
@Tag("browser")
final class ValuesPageIT {

  private static final String MARKUP = "<img src=x onerror=alert(1)><b>bold</b>";

  @RegisterExtension static final Stage STAGE = new Stage();

  private static String table(String topic, String name, boolean isComplete, String role) {
    return """
    {"topic":"%s","origin":{"id":"ab","name":"%s","standing":"member"},"version":1,
     "complete":%b,"confirmedAt":%d,"keys":1200,"bytes":48000,"role":"%s"}
    """
        .formatted(topic, name, isComplete, System.currentTimeMillis() - 11_000_000, role);
  }

  @Test
  void tablesShowTheirOwnerAsTextWithTheirAgeAndState() {
    BrowserContext context = STAGE.context();
    Page page = context.newPage();
    STAGE.signIn(page);
    page.locator(".nav >> text=Values").click();
    assertThat(page.locator(".empty")).containsText("Topics.Values");
    MockedNode.look(page, "values-off");

    MockedNode.answer(
        context,
        "values?*",
        "{\"patterns\":[\"all.*\"],\"tables\":[%s,%s,%s]}"
            .formatted(
                table("all.limits", "office", true, "paused"),
                table("all.menu", "office", true, "owner"),
                table("all.prices", "\\u202e" + MARKUP, false, "reader")));

    assertThat(page.locator("tbody .chip"))
        .hasText(new String[] {"Paused", "Complete", "Incomplete"});
    assertThat(page.locator("tbody tr").last()).containsText("\\u202e" + MARKUP);
    assertThat(page.locator("tbody time").last()).containsText("3 h");
    page.locator("tbody tr").last().click();
    assertThat(page.locator("main .banner")).containsText("all.prices is incomplete");
    assertThat(page.locator("main .command")).containsText("--origin ab --allow-incomplete");
    assertThat(page.locator("main img, main b")).hasCount(0);
    MockedNode.look(page, "values");
    page.setViewportSize(390, 844);
    MockedNode.look(page, "values-phone");
  }

  @Test
  void messageShowsItsDeadlineAndThatItHasExpired() {
    BrowserContext context = STAGE.context();
    long now = System.currentTimeMillis();
    String origin = "{\"id\":\"ab\",\"name\":\"office\",\"standing\":\"member\"}";
    String message =
        """
        {"position":%d,"id":"cd","topic":"command","origin":%s,"number":1,"order":"next",
         "publishedAt":%d,"receivedAt":%3$d,"envelope":"ef","headers":{},"size":5,"text":"close"%s}
        """;
    MockedNode.answer(
        context,
        "topics?*",
        """
        {"topics":[{"name":"command","messages":3,"bytes":900,"lastAt":%d,"origins":[%s],
         "fromStrangers":0}]}
        """
            .formatted(now, origin));
    MockedNode.answer(
        context,
        "messages?*",
        "{\"messages\":[%s,%s,%s]}"
            .formatted(
                message.formatted(1, origin, now, ",\"expired\":true,\"expiresAt\":" + (now - 1)),
                message.formatted(2, origin, now, ",\"expiresAt\":" + (now + 11_000_000)),
                message.formatted(3, origin, now, "")));
    Page page = context.newPage();
    STAGE.signIn(page);

    STAGE.open(page, "topics/command");

    assertThat(page.locator(".message-row")).hasCount(3);
    assertThat(page.locator(".message-row .deadline")).hasCount(2);
    assertThat(page.locator(".deadline").first()).containsText("expires in 3 h");
    assertThat(page.locator(".deadline").last()).hasText("Expired");
    page.locator(".message-row summary").last().click();
    assertThat(page.locator(".message-facts")).containsText("deadline");
    MockedNode.look(page, "deadlines");
  }
}
