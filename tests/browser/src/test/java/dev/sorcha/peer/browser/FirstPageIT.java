package dev.sorcha.peer.browser;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;

import com.microsoft.playwright.BrowserContext;
import com.microsoft.playwright.Locator;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.options.ColorScheme;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Whether the first page says how the network is, and whether transactions are confirmed. */
@Timeout(value = 300, unit = TimeUnit.SECONDS)
@Tag("system")
@Tag("browser")
final class FirstPageIT {

  private static final String PEERS = MockedNode.peers(3, "");

  @RegisterExtension static final Stage STAGE = new Stage();

  private static String submissions(int waiting, long ageMillis, String reason, int refused) {
    long now = System.currentTimeMillis();
    return """
    {"accepted":353,"arrived":353,"safe":353,"waiting":%d,"oldest":%s,"reason":"%s","refused":%d,
     "lastArrived":%d,"timed":353,"p50Ms":6.1,"p95Ms":24.3}
    """
        .formatted(waiting, waiting == 0 ? "null" : now - ageMillis, reason, refused, now - 5_000)
        .replace("\n", "");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          0  |      0 |                      | 0 | 353 transactions confirmed    | 95 % within 24 ms
          2  |    900 |                      | 0 | 353 transactions confirmed    | 95 % within 24 ms
          12 | 125000 | no peer is connected | 0 | 12 transactions in the outbox | no peer is connected
          0  |      0 |                      | 1 | 1 dead letter                 | dead letters
          """)
  void ownTransactionsAreAnsweredForInWords(
      int waiting, long age, String reason, int refused, String value, String note) {
    BrowserContext context = STAGE.context();
    String own = submissions(waiting, age, reason == null ? "" : reason, refused);
    Page page =
        MockedNode.signedIn(
            STAGE, context, MockedNode.with(MockedNode.live("alder", PEERS), "submissions", own));
    Locator tile = page.locator(".tile", new Page.LocatorOptions().setHasText("Sent from here"));

    assertThat(tile.locator(".tile-value")).hasText(value);
    assertThat(tile.locator(".tile-note")).containsText(note);
  }

  @Test
  void confirmedMessagesLeaveOutThoseThatStillWait() {
    String own =
        submissions(1, -60_000, "", 0)
            .replace(
                "\"accepted\":353",
                """
                "accepted":354,"acceptedContents":{"messages":1012,"transactions":2},\
                "waitingContents":{"messages":10,"transactions":0}\
                """);
    Page page =
        MockedNode.signedIn(
            STAGE,
            STAGE.context(),
            MockedNode.with(MockedNode.live("alder", PEERS), "submissions", own));

    assertThat(page.locator(".tiles")).containsText("1,002 messages and 2 transactions confirmed");
  }

  @Test
  void peerThatWasShutDownStillCountsAndTheHeaderHasNoOtherTotal() {
    String live =
        MockedNode.live("alder", PEERS)
            .replace("\"state\":\"degraded\"", "\"state\":\"online\"")
            .replace("degraded", "healthy")
            .replace("\"left\":0", "\"left\":1");
    Page page = MockedNode.signedIn(STAGE, STAGE.context(), live);

    assertThat(page.locator(".tile.warn")).containsText("3 of 4 peers connected");
    assertThat(page.locator(".verdict-more")).hasText("connected to 3 peers");
  }

  @Test
  void linkToTheTroubledMembersBringsTheirListIntoView() {
    BrowserContext context = STAGE.context(Chromium.look(390, ColorScheme.LIGHT));
    MockedNode.answer(context, "network/status", MockedMembers.status(20, 10, "site"));
    Page page = MockedNode.signedIn(STAGE, context, MockedNode.live("alder", ""));

    page.getByText("List these members").click();

    assertThat(page.locator("tr[data-row]")).hasCount(10);
    assertThat(page.locator("tr[data-row]").nth(4)).isInViewport();
  }

  @Test
  void silentAndGonePeersAreNamedWithTheirTimes() {
    long now = System.currentTimeMillis();
    String silent =
        PEERS.replaceFirst(
            "\"state\":\"failing\"",
            "\"state\":\"online\",\"presence\":\"silent\",\"since\":" + (now - 12_000));
    String gone =
        "],\"absent\":[{\"id\":\"%s\",\"address\":\"10.9.9.9:5001\",\"state\":\"gone\",\"presence\":\"gone\",\"lastFailure\":\"\",\"since\":%d,\"nextCheck\":%d,\"failures\":5}],\"removed\":[]"
            .formatted(MockedNode.id(77), now - 180_000, now + 40_000);
    String live =
        MockedNode.with(MockedNode.live("alder", silent), "answering", "2")
            .replace("\"state\":\"degraded\"", "\"state\":\"online\"")
            .replace("],\"removed\":[]", gone);
    BrowserContext context = STAGE.context();
    Page page = MockedNode.signedIn(STAGE, context, live);

    assertThat(page.locator(".tiles")).containsText("2 of 3 peers answer");
    assertThat(page.locator("tbody")).containsText("Silent 1");
    Locator row = page.locator("tr[data-row='" + MockedNode.id(77) + "']");
    assertThat(row).containsText("Gone 3 min");
    assertThat(row).containsText("next try in");
    page.locator("input[type=search]").fill("gone");
    assertThat(page.locator("tbody tr[data-row]")).hasCount(1);
    MockedNode.picture(page, "gone-peer");
  }

  @Test
  void latencyHasTheAgeOfItsMeasurement() {
    String peers =
        PEERS
            .replace(
                "\"latencyMs\"",
                "\"latencyAt\":" + (System.currentTimeMillis() - 545_000) + ",\"latencyMs\"")
            .replace(
                "\"ways\":[]",
                "\"ways\":[{\"protocol\":\"Rest\",\"tries\":0,\"worked\":0,\"latencyMs\":6.3}]");
    BrowserContext context = STAGE.context();
    Page page = MockedNode.signedIn(STAGE, context, MockedNode.live("alder", peers));

    Locator row = page.locator("tbody tr[data-row]").first();
    assertThat(row.locator("[title='measured 9 min ago']")).hasCount(1);
    row.locator("a.peer-link").click();
    assertThat(page.locator(".facts").first()).containsText("measured 9 min ago");
    // An untried transport has no count of tries.
    assertThat(page.locator("tbody tr").first()).hasText("REST\u2013\u20136.3 ms");
  }

  private static String absent(String presence, int minutes) {
    // Ten seconds more, so that the shown time stays the same during the test.
    long since = System.currentTimeMillis() - minutes * 60_000L - 10_000;
    return "\"state\":\"unverified\",\"presence\":\"%s\",\"since\":%d".formatted(presence, since);
  }

  @Test
  void longestStatesFitTheirColumn() {
    String peers =
        PEERS
            .replaceFirst("\"state\":\"failing\"", absent("gone", 599))
            .replaceFirst("\"state\":\"online\"", absent("silent", 59));
    BrowserContext context = STAGE.context();
    Page page = MockedNode.signedIn(STAGE, context, MockedNode.live("alder", peers));

    assertThat(page.locator("tbody")).containsText("Silent 59 min");
    org.assertj.core.api.Assertions.assertThat(MockedNode.cutChips(page)).isEqualTo(List.of());
  }

  @Test
  void thePillShowsTheTitleOfTheWorstFinding() {
    String finding =
        "[{\"code\":\"a\",\"severity\":\"warning\",\"title\":\"Cut off from a part of the"
            + " network\",\"cause\":\"c\","
            + "\"remedy\":\"r\",\"meaning\":\"m\",\"since\":1,\"consequenceOf\":[],\"under\":null}]";
    BrowserContext context = STAGE.context();
    Page page =
        MockedNode.signedIn(
            STAGE,
            context,
            MockedNode.live("alder", PEERS).replace("\"findings\":[]", "\"findings\":" + finding));

    assertThat(page.locator(".verdict")).containsText("Cut off from a part of the network");
  }

  /** Answers with samples of 20 seconds. Only the last one brought bytes. */
  private static void history(BrowserContext context, int lastBytes) {
    // The mocked live stream adds no sample, because the last one is newer.
    long end = System.currentTimeMillis() + 5_000;
    String at =
        IntStream.rangeClosed(1, 20)
            .mapToObj(i -> Long.toString(end - (20 - i) * 1_000L))
            .collect(Collectors.joining(","));
    String none = "0,".repeat(19) + "0";
    MockedNode.answer(
        context,
        "history?*",
        """
        {"at":[%1$s],"receivedBytes":[%2$s%3$d],"sentBytes":[%4$s],"submitted":[%4$s],
         "received":[%4$s],"reachable":[%4$s],"outbox":[%4$s]}
        """
            .formatted(at, "0,".repeat(19), lastBytes, none));
  }

  @Test
  void legendShowsTheMeanOfTenSeconds() {
    BrowserContext context = STAGE.context();
    history(context, 100_000);
    Page page = MockedNode.signedIn(STAGE, context, MockedNode.live("alder", PEERS));

    assertThat(page.locator(".legend").first()).containsText("in 10 KB/s");
  }

  @Test
  void axisOfAnIdleNodeHasDifferentLabels() {
    BrowserContext context = STAGE.context();
    history(context, 0);
    context.addInitScript(
        """
        window.drawn = [];
        const draw = CanvasRenderingContext2D.prototype.fillText;
        CanvasRenderingContext2D.prototype.fillText = function (text, ...place) {
          window.drawn.push(text);
          draw.call(this, text, ...place);
        };
        """);
    Page page = MockedNode.signedIn(STAGE, context, MockedNode.live("alder", ""));

    page.waitForFunction("drawn.some(text => text.endsWith('B/s'))");
    org.assertj.core.api.Assertions.assertThat(page.evaluate("drawn.includes('1 B/s')"))
        .isEqualTo(false);
  }

  @Test
  void aNodeWithoutPeersShowsHowToStartAnother() {
    BrowserContext context = STAGE.context();
    MockedNode.answer(
        context,
        "address",
        "{\"advertised\":\"192.0.2.7:5001\",\"verdict\":\"unknown\",\"reason\":\"\",\"fix\":\"\"}");
    Page page = MockedNode.signedIn(STAGE, context, MockedNode.live("six", ""));

    assertThat(page.locator(".empty .command code"))
        .hasText("sorcha-peer run --bootstrap 192.0.2.7:5001");
    assertThat(page.locator(".tiles")).not().containsText("wanted");
  }

  @Test
  void aMissedTargetIsNoFaultOfAHealthyNode() {
    BrowserContext context = STAGE.context();
    MockedNode.answer(
        context,
        "scoreboard",
        "{\"criteria\":[{\"code\":\"SC-004\",\"title\":\"Latency\",\"target\":\"under 500"
            + " ms\",\"verdict\":\"fail\",\"measured\":\"838 ms\",\"how\":\"h\"}]}");
    Page page = MockedNode.signedIn(STAGE, context, MockedNode.live("alder", PEERS));
    page.navigate(STAGE.network().origin() + "/admin/targets");

    assertThat(page.locator(".scores")).containsText("Missed");
    assertThat(page.locator(".scores .bad")).hasCount(0);
  }
}
