package dev.sorcha.peer.browser;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;

import com.microsoft.playwright.BrowserContext;
import com.microsoft.playwright.Locator;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.Route;
import com.microsoft.playwright.assertions.LocatorAssertions;
import com.microsoft.playwright.options.ColorScheme;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the words and values that pages show for facts of a node. */
@Timeout(value = 300, unit = TimeUnit.SECONDS)
@Tag("system")
@Tag("browser")
final class WordsIT {

  @RegisterExtension static final Stage STAGE = new Stage();

  @Test
  void latencyHasTheAgeOfItsMeasurement() {
    String peers =
        MockedNode.peers(3, "")
            .replace(
                "\"latencyMs\"",
                "\"latencyAt\":" + (System.currentTimeMillis() - 190_000) + ",\"latencyMs\"");
    BrowserContext context = STAGE.context();
    Page page = MockedNode.signedIn(STAGE, context, MockedNode.live("alder", peers));
    assertThat(page.locator("tbody td [title='measured 3 min ago']")).hasCount(3);

    page.navigate(STAGE.network().origin() + "/admin/peers/" + MockedNode.id(1));
    assertThat(page.locator("dd", new Page.LocatorOptions().setHasText("37 ms")))
        .hasText("37 ms measured 3 min ago");
  }

  @Test
  void transportWithoutTriesHasDashesForCounts() {
    String way = "{\"protocol\":\"GrpcStream\",\"tries\":0,\"worked\":0,\"latencyMs\":6.3}";
    String peers = MockedNode.peers(3, "").replace("\"ways\":[]", "\"ways\":[" + way + "]");
    BrowserContext context = STAGE.context();
    Page page = MockedNode.signedIn(STAGE, context, MockedNode.live("alder", peers));
    page.navigate(STAGE.network().origin() + "/admin/peers/" + MockedNode.id(1));

    assertThat(page.locator("tbody td")).hasText(new String[] {"gRPC stream", "–", "–", "6.3 ms"});
  }

  @Test
  void findingShowsItsNumbers() {
    String numbers = "/var: 17 MB free of 182 MB, 24 MB needed";
    BrowserContext context = STAGE.context();
    MockedNode.answer(
        context,
        "health",
        """
        {"verdict":"unhealthy","summary":"s","findings":[{"code":"disk.low",
         "severity":"critical","title":"Disk is almost full","cause":"%s","remedy":"r",
         "meaning":"m","since":1,"consequenceOf":[],"under":null}]}
        """
            .formatted(numbers));
    Page page = MockedNode.signedIn(STAGE, context, MockedNode.live("alder", ""));

    assertThat(page.locator(".finding")).containsText(numbers);
  }

  @Test
  void namesHaveShortIdsAndUncertifiedOnesAreMarked() {
    BrowserContext context = STAGE.context();
    MockedNode.answer(
        context,
        "names",
        """
        {"names":[{"id":"%s","name":"lab","certified":true},
         {"id":"%s","name":"lab","certified":false}]}
        """
            .formatted(MockedNode.id(0), MockedNode.id(1)));
    String live =
        MockedNode.with(
            MockedNode.live("host-7", MockedNode.peers(2, "")), "memberName", "\"office\"");
    Page page = MockedNode.signedIn(STAGE, context, live);

    assertThat(page.locator("tbody .peer-link"))
        .hasText(new String[] {"lab 0000000000", "“lab” 0000000000"});
    assertThat(page.locator(".who-name")).hasText("office");
  }

  @Test
  void displayNameNeverHidesTheCertifiedName() {
    BrowserContext context = STAGE.context(Chromium.look(390, ColorScheme.LIGHT));
    MockedNode.answer(
        context,
        "names",
"""
{"names":[{"id":"%s","name":"depot","displayName":"東京倉庫","certified":true},
 {"id":"%s","name":"shop","displayName":"مستودع (depot) %s","certified":true}]}
"""
            .formatted(MockedNode.id(0), MockedNode.id(1), "م".repeat(40)));
    Page page =
        MockedNode.signedIn(STAGE, context, MockedNode.live("alder", MockedNode.peers(2, "")));

    assertThat(page.locator("tbody .peer-link").first()).hasText("東京倉庫 (depot)");
    Locator certified = page.locator("tbody bdi.certified").last();
    assertThat(certified).hasText("(shop)");
    // The row can lie at the lower edge of a phone's screen. Only its width is in question.
    page.locator("tbody tr").last().evaluate("row => row.scrollIntoView({block: 'center'})");
    assertThat(certified).isInViewport(new LocatorAssertions.IsInViewportOptions().setRatio(1));
    MockedNode.look(page, "display-names");
  }

  @Test
  void goneMemberIsReportedOnceWithTheTimeThatIsLeft() {
    BrowserContext context = STAGE.context();
    MockedNode.answer(
        context,
        "network/status",
        MockedMembers.status(2, 1, "site")
            .replace("silent", "gone")
            .replace("\"heardAgeMillis\":800", "\"heardAgeMillis\":3600000")
            .replace("\"behind\":null", "\"behind\":307,\"retentionShare\":0.25"));
    // The time follows from the node's forecast, and not from the hour of the absence.
    MockedNode.answer(context, "storage", "{\"retention\":{\"capacityMillis\":28800000}}");
    MockedNode.answer(
        context,
        "health",
"""
{"findings":[{"code":"peer.gone","severity":"warning","title":"A peer is gone",
 "cause":"site-1 is gone","remedy":"restart it","meaning":"m","since":1,"under":null}]}
""");
    Page page = MockedNode.signedIn(STAGE, context, MockedNode.live("alder", ""));

    assertThat(page.locator("a.tile.warn"))
        .hasText(
            "Behindsite-1 lacks up to 307 transactionsthis node can keep them for about 6 h more"
                + " at today's rate");
    assertThat(page.locator(".finding h3")).hasText("Warning: A peer is gone");
    MockedNode.look(page, "gone-member");
  }

  @Test
  void authorityThatALeafCannotReachNeedsAttention() {
    BrowserContext context = STAGE.context();
    String authority = MockedNode.id(0);
    MockedNode.answer(context, "network/status", "{\"sharing\":true,\"members\":[],\"links\":[]}");
    MockedNode.answer(context, "network/invitations", "{\"invitations\":[]}");
    MockedNode.answer(
        context,
        "network",
        """
        {"name":"fleet","trust":"ca","issues":false,"self":{"name":"ship-1","role":"leaf"},
         "authority":{"id":"%s","addresses":[],"name":"h1"}}
        """
            .formatted(authority));
    MockedNode.answer(
        context,
        "network/members",
        """
        {"members":[{"id":"%s","name":"h1","displayName":"","role":"full","status":"unverified",
         "connected":false,"lastSeen":null,"removed":null,"until":%d}]}
        """
            .formatted(authority, System.currentTimeMillis() + 86_400_000));
    String finding =
        """
        "findings":[{"code":"network.authority-unreachable","severity":"warning","title":"t"}]\
        """;
    String live = MockedNode.live("ship-1", "");
    Page page = MockedNode.signedIn(STAGE, context, live);
    Locator attention = page.locator(".tabs button:has-text('Need attention') .tab-count");
    assertThat(page.locator("tbody .chip")).hasText("Unverified");
    assertThat(attention).hasText("0");

    MockedNode.live(context, live.replace("\"findings\":[]", finding));
    page.reload();

    assertThat(page.locator("tbody .chip")).hasText("Unreachable");
    assertThat(attention).hasText("1");
    MockedNode.look(page, "unreachable-authority");
  }

  @Test
  void outboxOfALeafIsShownWithItsAgeOrAsUnknown() {
    BrowserContext context = STAGE.context();
    String traffic =
        """
        "outbox":679,"traffic":{"uptimeMillis":120000,"sentBytes":41000000,"receivedBytes":900000,
         "outboxBytes":185000,"outboxAgeMillis":120000}
        """;
    MockedNode.answer(
        context,
        "network/status",
        MockedMembers.status(3, 1, "ship")
            .replace("full", "leaf")
            .replaceFirst("\"outbox\":3", traffic));
    Page page = MockedNode.signedIn(STAGE, context, MockedNode.live("alder", ""));
    page.locator("a.tile[href*=leaves]").click();

    assertThat(page.locator("tr:has-text('ship-0')"))
        .containsText("679 transactionsoldest over 2 min41 MB / 900 KB");
    assertThat(page.locator("tr:has-text('ship-1')"))
        .containsText("3 transactionsage unknownunknown");
    assertThat(page.locator("tr:has-text('ship-2')")).containsText("unknownhad 3, 4 s ago");
    page.setViewportSize(390, 844);
    assertThat(page.getByText("oldest over 2 min")).isVisible();
  }

  @Test
  void pagesShowSlowPeersWholeFailuresAndALoopbackAddress() {
    String peers =
        MockedNode.peers(2, "NOT_LISTENING: io exception: Connection refused: /10.0.0.0:5001")
            .replace("\"state\":\"online\"", "\"state\":\"online\",\"status\":\"slow\"");
    BrowserContext context = STAGE.context();
    MockedNode.answer(
        context, "address", "{\"advertised\":\"127.0.0.1:5001\",\"verdict\":\"public\"}");
    Page page = MockedNode.signedIn(STAGE, context, MockedNode.live("alder", peers));

    assertThat(page.locator("tbody .chip").last()).hasText("Slow");

    Locator failure = page.locator("tbody .two-lines");
    assertThat(failure).hasText("not listening: Connection refused: /10.0.0.0:5001");
    org.assertj.core.api.Assertions.assertThat(
            failure.evaluate("text => text.scrollHeight - text.clientHeight"))
        .as("hidden pixels of the failure")
        .isEqualTo(0);
    page.locator(".nav >> text=This node").click();
    assertThat(page.locator("main")).containsText("127.0.0.1:5001 (this machine only)");
  }

  @Test
  void outboxWithoutAResponseShowsNoFigures() {
    BrowserContext context = STAGE.context();
    context.route("**/api/v1/queue?*", Route::abort);
    Page page = MockedNode.signedIn(STAGE, context, MockedNode.live("alder", ""));
    page.navigate(STAGE.network().origin() + "/admin/outbox");

    assertThat(page.locator(".empty-title")).hasText("the node does not answer");
    assertThat(page.locator(".tile, .tab-count")).hasCount(0);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          peers       | 3 of 3 peers connected
          peers       | stream, inbound
          config      | Last discovery
          peers/%s    | Connection attempts
          events      | This page has 1 event.
          outbox      | Time to reach peers
          outbox      | 95 % within
          config      | not set: peers use the address they see
          config      | finding new peers; next search in 2 min
          """)
  void pageShowsWords(String address, String words) {
    String live =
        MockedNode.with(
                MockedNode.live("alder", MockedNode.peers(3, "")),
                "submissions",
                "{\"accepted\":1,\"arrived\":1,\"safe\":1,\"waiting\":0,\"oldest\":null,"
                    + "\"reason\":\"\",\"refused\":0,\"lastArrived\":1,\"timed\":1,\"p50Ms\":6.1,"
                    + "\"p95Ms\":24.3}")
            .replace("\"state\":\"degraded\"", "\"state\":\"online\"")
            .replace("\"phase\":\"active\"", "\"phase\":\"discovery\"")
            .replace(
                "\"nextRound\":null", "\"nextRound\":" + (System.currentTimeMillis() + 170_000));
    BrowserContext context = STAGE.context();
    MockedNode.answer(
        context,
        "address",
        "{\"advertised\":\"\",\"verdict\":\"unknown\",\"reason\":\"\",\"fix\":\"\"}");
    Page page = MockedNode.signedIn(STAGE, context, live);
    page.navigate(STAGE.network().origin() + "/admin/" + address.formatted(MockedNode.id(1)));

    assertThat(page.locator("body")).containsText(words);
  }
}
