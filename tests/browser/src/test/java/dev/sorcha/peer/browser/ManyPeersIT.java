package dev.sorcha.peer.browser;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.microsoft.playwright.BrowserContext;
import com.microsoft.playwright.CDPSession;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.options.ColorScheme;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * Cases beyond a small network of real nodes: a table of 1,000 peers, and peers that send markup.
 * The page and its session are a real node's; its answers are replaced on their way.
 */
@Timeout(value = 300, unit = TimeUnit.SECONDS)
@Tag("system")
@Tag("browser")
final class ManyPeersIT {

  private static final String MARKUP =
      "<img src=x onerror='window.owned=1'><script>window.owned=1</script><b>bold</b>";

  @RegisterExtension static final Stage STAGE = new Stage();

  @Test
  void scrollingAThousandPeersBuildsEachRowOnceAndKeepsFew() {
    Page page =
        MockedNode.signedIn(
            STAGE, STAGE.context(), MockedNode.live("alder", MockedNode.peers(1_000, "")));
    assertThat(page.locator("table").first()).hasAttribute("aria-rowcount", "1001");

    Object built =
        page.evaluate(
            """
            async () => {
              const box = document.querySelector('.table-box');
              const rows = new Set();
              for (let i = 0; i < 120; i++) {
                box.scrollTop += 360;
                await new Promise(requestAnimationFrame);
                await new Promise(setTimeout);
                box.querySelectorAll('tbody tr').forEach((row) => rows.add(row));
              }
              return rows.size;
            }
            """);

    // The rows that stand in for the hidden ones count too.
    assertThat(((Number) Objects.requireNonNull(built)).intValue()).isBetween(900, 1_010);
    assertThat(page.locator("tbody tr").count()).isLessThan(80);
    page.evaluate("document.querySelector('.table-box').scrollTop = 0");
    page.locator("input[type=search]").fill("10.0.3.");
    assertThat(page.locator("table").first()).hasAttribute("aria-rowcount", "251");
  }

  /** Even the processor time of a frame grows beside other tests, so this one runs alone. */
  @Test
  @Tag("long")
  void aThousandPeersScrollAndSortWithoutLag() {
    BrowserContext context = STAGE.context();
    Page page =
        MockedNode.signedIn(STAGE, context, MockedNode.live("alder", MockedNode.peers(1_000, "")));
    assertThat(page.locator("table").first()).hasAttribute("aria-rowcount", "1001");
    assertThat(page.locator("tbody tr").count()).isLessThan(80);

    Busy busy = Busy.watch(page);
    Object scrolled =
        page.evaluate(
            """
            async () => {
              const box = document.querySelector('.table-box');
              for (let i = 0; i < 120; i++) {
                box.scrollTop += 360;
                await new Promise(requestAnimationFrame);
              }
              return box.scrollTop;
            }
            """);
    double frame = busy.millis() / 120;
    page.evaluate(
        """
        async () => {
          document.querySelectorAll('.sort')[2].click();
          await new Promise(requestAnimationFrame);
          await new Promise(requestAnimationFrame);
        }
        """);
    double sorting = busy.millis();
    System.out.printf(
        Locale.ROOT,
        "1,000 peers: the page works %.1f ms for a frame of scrolling, %.1f ms to sort%n",
        frame,
        sorting);
    assertThat(((Number) Objects.requireNonNull(scrolled)).doubleValue()).isGreaterThan(40_000);
    // Thirty frames a second, each half a screen further than the one before.
    assertThat(frame).isLessThan(33);
    assertThat(sorting).isLessThan(100);
  }

  @Test
  void aThousandMembersCanBeFoundAndTheirPartitionIsDrawn() {
    BrowserContext context = STAGE.context();
    MockedNode.answer(context, "network/status", MockedMembers.status(1_000, 150, "site"));
    Page page = MockedNode.signedIn(STAGE, context, MockedNode.live("alder", ""));
    assertThat(page.locator(".affected")).hasCount(5);
    MockedNode.look(page, "thousand-first");

    page.locator("text=145 more members").click();
    assertThat(page.locator("table")).hasAttribute("aria-rowcount", "151");
    page.locator(".tabs >> text=All").click();
    assertThat(page.locator("table")).hasAttribute("aria-rowcount", "1001");
    assertThat(page.locator("tbody tr").count()).isLessThan(80);
    MockedNode.look(page, "thousand-members");

    Busy busy = Busy.watch(page);
    page.locator(".nav >> text=Topology").click();
    assertThat(page.locator(".member-dot")).hasCount(1_000);
    System.out.printf(Locale.ROOT, "1,000 members: drawn in %.0f ms%n", busy.millis());
    assertThat(page.locator(".island-title"))
        .hasText(new String[] {"Reachable: 850 members", "Unreachable: 150 members"});
    MockedNode.picture(page, "thousand-topology");

    page.locator(".graph a[data-member='" + MockedMembers.id(777) + "']").click();
    assertThat(page.locator("h1")).hasText("Peer site-777");
  }

  @Test
  void memberListShowsNoFigureThatItCannotKnow() {
    BrowserContext context = STAGE.context();
    String status =
        MockedMembers.status(2, 1, "site")
            .replace("\"certificateUntil\":null", "\"certificateUntil\":253402300799000");
    MockedNode.answer(context, "network/status", status);
    Page page = MockedNode.signedIn(STAGE, context, MockedNode.live("alder", ""));

    assertThat(page.locator("tbody tr:has-text('site-1') td").nth(2)).hasText("unknown");
    assertThat(page.locator("tbody span:text-is('unknown')")).hasCount(1);
    assertThat(page.locator(".tiles")).containsText("no figure for site-1");
    page.locator("tbody a").first().click();
    assertThat(page.locator(".facts")).containsText("never expires");
  }

  /** How long the page's thread has worked: what else runs on the machine does not count. */
  private static final class Busy {

    private final CDPSession session;
    private double last;

    private Busy(CDPSession session) {
      this.session = session;
    }

    static Busy watch(Page page) {
      CDPSession session = page.context().newCDPSession(page);
      JsonObject domain = new JsonObject();
      domain.addProperty("timeDomain", "threadTicks");
      session.send("Performance.enable", domain);
      Busy busy = new Busy(session);
      busy.millis();
      return busy;
    }

    /** Since it was asked last. */
    double millis() {
      double before = last;
      for (JsonElement one : session.send("Performance.getMetrics").getAsJsonArray("metrics")) {
        JsonObject metric = one.getAsJsonObject();
        if (metric.get("name").getAsString().equals("TaskDuration")) {
          last = metric.get("value").getAsDouble() * 1_000;
        }
      }
      return last - before;
    }
  }

  @Test
  void addressesAreSortedByTheirNumbers() {
    BrowserContext context = STAGE.context();
    Page page =
        MockedNode.signedIn(STAGE, context, MockedNode.live("alder", MockedNode.peers(30, "")));
    page.locator(".sort", new Page.LocatorOptions().setHasText("Address")).click();

    assertThat(page.locator("tbody td:nth-child(3)").allInnerTexts())
        .startsWith("10.0.0.0:5001", "10.0.0.1:5001", "10.0.0.2:5001")
        .containsSubsequence("10.0.0.9:5001", "10.0.0.10:5001");
  }

  @Test
  void markupFromPeersIsText() {
    BrowserContext context = STAGE.context(Chromium.look(1_280, ColorScheme.DARK));
    String finding =
        """
        {"code":"net.offline","severity":"warning","title":"%1$s","cause":"%1$s","remedy":"%1$s",
         "meaning":"%1$s","since":1,"consequenceOf":[],"under":null}
        """
            .formatted(MARKUP);
    MockedNode.answer(
        context, "health", "{\"verdict\":\"degraded\",\"findings\":[" + finding + "]}");
    String letter =
        """
        {"hash":"%1$s","sequence":1,"size":4,"acceptedAt":1,"attempts":5,"firstAttempt":1,
         "lastAttempt":1,"reason":"%2$s","retried":0,"stage":"queued","custody":0,
         "nextAttempt":null,"lastReason":"%2$s"}
        """
            .formatted("a".repeat(64), MARKUP);
    MockedNode.answer(
        context, "dead-letters?*", "{\"total\":1,\"next\":null,\"deadLetters\":[" + letter + "]}");
    MockedNode.answer(
        context,
        "queue?*",
        "{\"waiting\":1,\"capacity\":9,\"bytes\":1,\"inFlight\":0,\"oldest\":1,\"deadLetters\":1,"
            + "\"next\":null,\"entries\":["
            + letter
            + "]}");
    MockedNode.answer(
        context,
        "config",
        "{\"settings\":[{\"key\":\"k\",\"value\":\"%1$s\",\"origin\":\"%1$s\",\"fallback\":\"\"}]}"
            .formatted(MARKUP));
    MockedNode.answer(
        context,
        "bans",
        "{\"bans\":[{\"id\":\"%s\",\"address\":\"%2$s\",\"reason\":\"%2$s\",\"since\":1,\"until\":null,\"byOperator\":true}]}"
            .formatted(MockedNode.id(0), MARKUP));
    MockedNode.answer(
        context,
        "log-level",
        "{\"level\":\"%1$s\",\"usual\":\"%1$s\",\"until\":1}".formatted(MARKUP));
    MockedNode.answer(context, "transactions/*/status*", letter);
    MockedNode.answer(context, "transactions/*/trace*", trace(MARKUP));
    MockedNode.answer(
        context,
        "transactions/*/hops",
        "{\"hops\":[],\"silent\":[],\"where\":{\"here\":\"has\",\"reason\":\"%2$s\",\"topic\":\"%2$s\",\"otherLeaves\":1,\"peers\":[{\"id\":\"%1$s\",\"linked\":true,\"state\":\"%2$s\",\"reason\":\"%2$s\"}]}}"
            .formatted(MockedNode.id(2), MARKUP));
    MockedNode.answer(context, "network/status", MockedMembers.status(4, 2, MARKUP));
    MockedNode.answer(
        context,
        "transactions?*",
        "{\"transactions\":[{\"sequence\":1,\"hash\":\"%s\",\"size\":4,\"receivedAt\":1,\"from\":\"\",\"text\":\"%s\"}]}"
            .formatted("a".repeat(64), MARKUP));
    MockedNode.answer(context, "transactions/" + "a".repeat(64), MARKUP);
    MockedNode.answer(context, "subscribers", StoragePagesIT.subscribers(MARKUP));
    MockedNode.answer(
        context,
        "events?*",
        """
        {"events":[{"sequence":1,"at":1,"code":"%1$s","kind":"error","severity":"info",
         "fields":{"reason":"%1$s"}}]}
        """
            .formatted(MARKUP));
    Page page =
        MockedNode.signedIn(STAGE, context, MockedNode.live(MARKUP, MockedNode.peers(3, MARKUP)));

    for (String name :
        List.of(
            "peers",
            "peers/" + MockedNode.id(0),
            "topology",
            "topology?view=own",
            "subscribers",
            "outbox",
            "events",
            "events/1",
            "config",
            "transactions",
            "transactions/" + "a".repeat(64))) {
      page.navigate(STAGE.network().origin() + "/admin/" + name);
      page.locator("main").waitFor();
      page.locator(".who-name >> text=<script>").waitFor();
      page.waitForTimeout(400);

      assertThat(page.locator("main img, main script, main b, header img").count())
          .as(name)
          .isZero();
      assertThat(page.evaluate("window.owned === undefined")).as(name).isEqualTo(true);
      assertThat(page.title()).contains("<script>");
    }
  }

  /** A step and a peer, with the same text wherever there is one. */
  private static String trace(String text) {
    return """
    {"node":"%1$s","name":"%3$s","here":{"at":1.5,"how":"%3$s","from":"%2$s","firstHeard":1.2},
     "steps":[{"at":1.2,"what":"heard","peer":"%2$s","detail":"%3$s"},
              {"at":1.5,"what":"%3$s","peer":"%2$s","detail":"%3$s"}],
     "more":0,
     "peers":[{"id":"%2$s","reachable":true,"has":false,"since":null,"why":"%3$s"}],
     "partitionSigns":["%3$s"]}
    """
        .formatted("f".repeat(64), MockedNode.id(0), text);
  }
}
