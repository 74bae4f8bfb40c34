package dev.sorcha.peer.browser;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;

import com.microsoft.playwright.Locator;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.options.ColorScheme;
import dev.sorcha.peer.client.Message;
import dev.sorcha.peer.client.Peer;
import dev.sorcha.peer.test.BrowserNodes;
import dev.sorcha.peer.test.TestNode;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Tests the dashboard of a network in which a stopped shop has missed one envelope of 120 sales.
 */
@Timeout(value = 300, unit = TimeUnit.SECONDS)
@Tag("system")
@Tag("browser")
final class MessagesFirstIT {

  private static Chromium chromium;
  private static PrivateNodes nodes;
  private static Page page;
  private static List<Message> sales;

  @BeforeAll
  static void start() throws Exception {
    chromium = Chromium.start();
    nodes = new PrivateNodes();
    nodes.admit("depot");
    TestNode shop = nodes.admit("shop");
    page =
        PrivateNodes.open(chromium.context(Chromium.look(1_280, ColorScheme.LIGHT)), nodes.first());
    assertThat(page.locator(".tiles")).containsText("Nobody");
    BrowserNodes.running(shop).close();
    nodes.post(
        "topics/sales/batch",
        IntStream.range(100, 220)
            .mapToObj(number -> "{\"text\":\"Receipt R-" + number + "\"}")
            .collect(Collectors.joining(",", "{\"messages\":[", "]}")));
    sales = nodes.first().awaitMessages("sales", 120);
  }

  @AfterAll
  static void stop() {
    chromium.close();
    nodes.close();
  }

  private static void open(String path) {
    page.navigate(nodes.first().api().orElseThrow().resolve("/admin/" + path).toString());
  }

  private static String shortId(int sale) {
    return sales.get(sale).id().substring(0, 10);
  }

  @Test
  void overviewCountsMessagesAndNotEnvelopes() {
    open("peers");
    assertThat(page.locator(".tiles")).containsText("shop lacks up to 120 messages");
    assertThat(page.locator(".tiles"))
        .containsText(Pattern.compile("120 messages (in the outbox|confirmed)"));
    assertThat(page.locator("tr:has-text('shop') .lag")).hasText("120 messages");
  }

  @Test
  void stoppedMemberStillCounts() {
    open("peers");
    assertThat(page.locator(".tile.warn:has-text('Network')"))
        .containsText("2 of 3 members online");
  }

  @Test
  void rowsOfMembersOfferOnlyAPing() {
    open("peers");
    assertThat(page.locator("tr:has-text('depot') button")).hasText(new String[] {"Ping"});
  }

  @Test
  void usedInvitationsAreNotCounted() {
    open("peers?show=invitations");
    assertThat(page.locator("tr[data-row]")).hasCount(2);
    assertThat(page.locator("button:has-text('Invitations') .tab-count")).hasText("0 open");
  }

  @Test
  void remedyLeadsToAButtonInsteadOfQuotingACommand() {
    open("peers");
    Locator remedy = page.locator("[data-finding='member.left'] .remedy");
    assertThat(remedy).containsText("Start the member again");
    assertThat(remedy).not().containsText("sorcha-peer");
    remedy.locator(".button").click();
    assertThat(page.locator("h1")).hasText("Member shop");
    assertThat(page.getByText("Remove from the network")).isVisible();
  }

  @Test
  void firstScreenOfATopicShowsADozenMessages() {
    open("topics/sales");
    assertThat(page.getByText("Receipt R-208")).isInViewport();
  }

  @Test
  void everySearchFindsAnOldMessageByItsIdTextOrEnvelope() {
    for (String path : List.of("topics", "topics/sales", "transactions")) {
      open(path);
      Locator search = page.locator("input[type=search]").first();
      search.fill(shortId(1));
      assertThat(page.locator(".message-start")).hasText(new String[] {"Receipt R-101"});
      search.fill("receipt r-102");
      assertThat(page.locator(".message-id")).hasText(new String[] {shortId(2)});
      page.locator(".message-row summary").click();
      assertThat(page.locator(".payload")).hasText("Receipt R-102");
      search.fill(sales.getFirst().envelope().substring(0, 10));
      page.getByText("Next page").click();
      assertThat(page.locator(".message-start").first()).hasText("Receipt R-169");
    }
  }

  @Test
  void envelopeIsListedWithItsFirstMessage() {
    open("transactions");
    assertThat(page.locator("tr[data-row] code")).hasText(shortId(0));
    assertThat(page.locator("tr[data-row]"))
        .containsText("Receipt R-100" + "120 messages in sales");
  }

  @Test
  void stuckMessageHasTheIdThatTheApplicationSees() {
    try (Peer peer = nodes.first().connect();
        var _ =
            peer.topic("sales")
                .subscriber("books")
                .startAfter(0)
                .consume(_ -> {
                  throw new IllegalStateException("no price");
                })) {
      open("subscribers");
      assertThat(page.locator(".stuck")).containsText(shortId(0));
      assertThat(page.locator(".stuck"))
          .not()
          .containsText(sales.getFirst().envelope().substring(0, 10));
      assertThat(page.locator("tr[data-row]")).containsText("120 messages");
    }
  }
}
