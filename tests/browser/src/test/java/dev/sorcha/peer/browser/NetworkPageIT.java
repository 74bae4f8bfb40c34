package dev.sorcha.peer.browser;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static org.assertj.core.api.Assertions.assertThat;

import com.microsoft.playwright.BrowserContext;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.options.ColorScheme;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the words and the layout of the register and the facts of a network. */
@Timeout(value = 300, unit = TimeUnit.SECONDS)
@Tag("system")
@Tag("browser")
final class NetworkPageIT {

  private static final long HOUR = 3_600_000;
  private static final long DAY = 24 * HOUR;

  @RegisterExtension static final Stage STAGE = new Stage();

  private static String network(String trust, String self, boolean issues, String strangers) {
    return """
    {"name":"acme","trust":"%s","self":%s,"authority":{"id":"%s","addresses":["10.0.0.1:5001"]},
     "issues":%b,"removals":1,"problem":"","strangers":[%s]}
    """
        .formatted(trust, self, MockedNode.id(1), issues, strangers);
  }

  private static String self() {
    return "{\"name\":\"first\",\"role\":\"full\",\"until\":%d}"
        .formatted(System.currentTimeMillis() + 80 * DAY);
  }

  private static String member(String id, String name, long untilIn, String more) {
    long now = System.currentTimeMillis();
    return """
    {"id":"%s","name":"%s","role":"full","joined":%d,"until":%d,"invitedBy":"ada",%s}\
    """
        .formatted(id, name, now - 9 * DAY, now + untilIn, more);
  }

  private static void register(BrowserContext context) {
    long now = System.currentTimeMillis();
    String here = "\"removed\":null,\"reason\":\"\",\"connected\":true,\"lastSeen\":" + now;
    String away =
        "\"removed\":null,\"reason\":\"\",\"connected\":false,\"lastSeen\":" + (now - 3 * DAY);
    String gone = "\"connected\":false,\"lastSeen\":null,\"removed\":" + (now - HOUR);
    MockedNode.answer(
        context,
        "network/members",
        "{\"members\":["
            + String.join(
                ",",
                member("f".repeat(64), "first", 80 * DAY, here),
                member(MockedNode.id(1), "lab-2", 80 * DAY, here),
                member(MockedNode.id(2), "a-member-with-a-rather-long-name.example", DAY, away),
                member(MockedNode.id(3), "archive", -DAY, away),
                member(MockedNode.id(4), "laptop", DAY, gone + ",\"reason\":\"laptop stolen\""),
                member(
                    MockedNode.id(5),
                    "lab-2",
                    DAY,
                    gone + ",\"reason\":\"replaced by " + MockedNode.id(1) + "\""))
            + "]}");
    String invitation =
        """
        {"id":"%1$s","name":"%1$s","role":"read-only","created":%2$d,"until":%3$d,"by":"ada",
         "usedBy":%4$s,"state":"%5$s","uses":%6$d,"members":[]}\
        """;
    MockedNode.answer(
        context,
        "network/invitations",
        "{\"invitations\":["
            + String.join(
                ",",
                invitation.formatted(
                    "lab-2", now - DAY, now, "\"" + MockedNode.id(1) + "\"", "used", 1),
                invitation.formatted("lab-3", now - HOUR / 2, now + HOUR / 2, "null", "open", 5),
                invitation.formatted("lab-5", now - HOUR, now + HOUR, "null", "withdrawn", 1),
                invitation.formatted("lab-4", now - DAY, now - DAY / 2, "null", "expired", 1))
            + "]}");
  }

  @ParameterizedTest
  @CsvSource({"1280, DARK", "800, LIGHT", "390, LIGHT"})
  @Tag("long")
  void registerIsReadableInTheOtherThemeToo(int width, ColorScheme theme) {
    registerIsReadableAndFitsTheScreen(width, theme);
  }

  @ParameterizedTest
  @CsvSource({"1280, LIGHT", "800, DARK", "390, DARK"})
  void registerIsReadableAndFitsTheScreen(int width, ColorScheme theme) {
    BrowserContext context = STAGE.context(Chromium.look(width, theme));
    MockedNode.answer(context, "network", network("ca", self(), true, ""));
    register(context);
    Page page =
        MockedNode.signedIn(STAGE, context, MockedNode.live("alder", MockedNode.peers(4, "")));
    String suffix = "-" + theme.name().toLowerCase(Locale.ROOT) + "-" + width;

    // Four members, and a peer that is none.
    assertThat(page.locator("tbody tr[data-row]")).hasCount(5);
    MockedNode.look(page, "network-members" + suffix);
    page.locator(".tabs >> text=Removed").click();
    assertThat(page.locator("tbody")).containsText("laptop stolen");
    assertThat(page.locator("tbody")).containsText("changed its key");
    MockedNode.look(page, "network-removed" + suffix);
    page.locator(".tabs >> text=Invitations").click();
    assertThat(page.locator("tbody tr[data-row]")).hasCount(4);
    assertThat(page.locator("button[title=Withdraw]")).hasCount(1);
    MockedNode.look(page, "network-invitations" + suffix);
    page.locator("button:text-is('Invite')").click();
    MockedNode.look(page, "network-invite" + suffix);
  }

  @Test
  void ordinaryMemberListsAllMembersAndOffersNoChanges() {
    BrowserContext context = STAGE.context();
    MockedNode.answer(context, "network", network("ca", self(), false, ""));
    register(context);
    Page page =
        MockedNode.signedIn(STAGE, context, MockedNode.live("alder", MockedNode.peers(4, "")));
    assertThat(page.locator("tbody")).containsText("archive");
    assertThat(page.locator("button:text-is('Invite')")).hasCount(0);
    MockedNode.look(page, "network-of-a-member");
    page.locator(".tabs >> text=Invitations").click();
    assertThat(page.locator("tbody")).containsText("0 of 5 used");
    assertThat(page.locator("tbody button")).hasCount(0);
    page.locator(".nav >> text=This node").click();
    assertThat(page.locator(".network")).containsText("lab-2 0000000000 10.0.0.");
  }

  @Test
  void openUnnamedNetworkShowsHowToStartAPrivateOne() {
    Page page = STAGE.signedIn();
    STAGE.open(page, "config");

    assertThat(page.locator("main")).containsText("This network is open: any node can join it.");
    assertThat(page.locator(".command code")).hasText(STAGE.command("network create acme"));

    MockedNode.picture(page, "network-open");
  }

  @Test
  void networkThatBecomesPrivateListsPeersWithoutACertificate() {
    BrowserContext context = STAGE.context();
    String stranger = "{\"id\":\"%s\",\"address\":\"10.0.0.2:5001\"}".formatted(MockedNode.id(2));
    MockedNode.answer(context, "network", network("open", self(), false, stranger));

    Page page =
        MockedNode.signedIn(STAGE, context, MockedNode.live("alder", MockedNode.peers(4, "")));
    page.navigate(STAGE.network().origin() + "/admin/config");

    assertThat(page.locator(".groups li")).containsText(MockedNode.id(2).substring(0, 10));
    assertThat(page.locator("main")).containsText("sorcha-peer network close --data-dir /data");

    MockedNode.picture(page, "network-opening");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          open | nodes that name the same network
          list | nodes in the list of allowed peers
          ca   | nodes with a certificate of a trusted authority
          """)
  void networkWithoutAnAuthorityOfItsOwnShowsWhomTheNodeAccepts(String trust, String words) {
    BrowserContext context = STAGE.context();
    MockedNode.answer(context, "network", network(trust, "null", false, ""));
    Page page = MockedNode.signedIn(STAGE, context, MockedNode.live("alder", ""));
    page.navigate(STAGE.network().origin() + "/admin/config");

    assertThat(page.locator(".network .facts")).containsText(words);
  }
}
