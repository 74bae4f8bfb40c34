package dev.sorcha.peer.browser;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;

import com.microsoft.playwright.BrowserContext;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.options.ColorScheme;
import dev.sorcha.peer.client.FailurePolicy;
import dev.sorcha.peer.client.Message;
import dev.sorcha.peer.client.OutgoingMessage;
import dev.sorcha.peer.client.Peer;
import dev.sorcha.peer.client.Topic;
import dev.sorcha.peer.test.BrowserNodes;
import dev.sorcha.peer.test.TestNetwork;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Tests the pages that show topics, their messages and the rejected ones. */
@Timeout(value = 300, unit = TimeUnit.SECONDS)
@Tag("system")
@Tag("browser")
final class TopicPagesIT {

  private static final String MARKUP = "<img src=x onerror=alert(1)><b>bold</b>";
  private static final String RIGHT_TO_LEFT = Character.toString(0x202e);

  @RegisterExtension static final Stage STAGE = new Stage();

  @Test
  void publishedMessagesAppearAsTextAndARejectedOneCanBeDiscarded() {
    // A node and a browser of its own keep the large message out of the other tests.
    try (Chromium chromium = Chromium.start();
        TestNetwork network = TestNetwork.of(1).withApi().start();
        Peer peer = network.node(0).connect()) {
      Page page = chromium.context(Chromium.look(1_280, ColorScheme.LIGHT)).newPage();
      page.navigate(BrowserNodes.running(network.node(0)).signInLink().orElseThrow().toString());
      page.locator(".nav >> text=Topics").click();
      assertThat(page.locator(".empty")).containsText("sorcha-peer publish");

      Topic stock = peer.topic("stock.eu");
      publish(stock, OutgoingMessage.of("{\"id\":12345678901234567890,\"tags\":[]}"));
      publish(stock, OutgoingMessage.of("x".repeat(1_100_000)));
      publish(stock, OutgoingMessage.of(new byte[] {(byte) 0xff, 0, 'A'}));
      assertThat(page.locator("tbody td").nth(1)).hasText("3");
      MockedNode.look(page, "topics");
      page.locator("tbody a").click();
      assertThat(page.locator(".message-row")).hasCount(3);
      String hostile = RIGHT_TO_LEFT + MARKUP;
      publish(stock, OutgoingMessage.of(hostile).withHeader("source", hostile));

      assertThat(page.locator(".message-row")).hasCount(4);
      page.locator(".message-row summary").all().forEach(row -> row.click());
      String escaped = "\\u202e" + MARKUP;
      assertThat(page.locator(".payload"))
          .hasText(
              new String[] {
                escaped,
                "0000 ff 00 41 ..A",
                "x".repeat(600) + " …",
                "{ \"id\": 12345678901234567890, \"tags\": [] }"
              });
      assertThat(page.locator(".message-headers dd")).hasText(escaped);
      assertThat(page.locator("main img, main b")).hasCount(0);
      MockedNode.look(page, "topic");

      try (var _ =
          stock
              .subscriber("shop")
              .startAfter(0)
              .onFailure(FailurePolicy.rejectAfter(1))
              .consume(TopicPagesIT::rejectMarkup)) {
        page.locator(".nav >> text=Subscribers").click();
        assertThat(page.locator("tbody tr")).containsText("stock.eu");
        assertThat(page.locator(".rejection-reason")).hasText(escaped);
        assertThat(page.locator("main img, main b")).hasCount(0);
        page.setViewportSize(390, 844);
        MockedNode.look(page, "rejected-phone");

        page.locator(".rejection >> text=Discard").click();
        page.locator("dialog .danger").click();
        assertThat(page.locator(".toast")).containsText("1 rejected message was discarded");
        assertThat(page.locator(".message")).hasCount(0);
      }
    }
  }

  private static void publish(Topic topic, OutgoingMessage message) {
    topic.publish(message).toCompletableFuture().join();
  }

  private static void rejectMarkup(Message message) {
    if (message.headers().containsKey("source")) {
      throw new IllegalArgumentException(message.text());
    }
  }

  @Test
  void irregularMessagesAreMarkedOnADarkPhone() {
    BrowserContext context = STAGE.context(Chromium.look(390, ColorScheme.DARK));
    String origin = "{\"id\":\"ab\",\"name\":\"warehouse\",\"standing\":\"removed\"}";
    MockedNode.answer(
        context,
        "topics?*",
        """
        {"waiting":0,"invalid":3,"topics":[{"name":"stock.eu","messages":2,"bytes":700,
         "lastAt":%d,"origins":[%s],"fromStrangers":4}]}
        """
            .formatted(System.currentTimeMillis() - 600_000, origin));
    MockedNode.answer(
        context,
        "messages?*",
        """
        {"messages":[
         {%1$s,"id":"a1","position":1,"number":3,"order":"next","size":11,"text":"{\\"level\\":5}",
          "missing":[{"first":1,"last":2}],"publishedAt":1000000000000},
         {%1$s,"id":"a2","position":2,"number":1,"order":"late","size":9,"data":"/wABAgMEBQYH",
          "publishedAt":9000000000000000000}]}
        """
            .formatted(
                "\"origin\":%s,\"receivedAt\":1,\"application\":\"till\",\"envelope\":\"cd\",\"headers\":{\"trace\":\"%s\"}"
                    .formatted(origin, "0af7".repeat(20))));
    Page page = context.newPage();
    STAGE.signIn(page);

    STAGE.open(page, "topics");
    assertThat(page.locator(".tile-label"))
        .hasText(new String[] {"Invalid envelopes", "Messages from strangers"});
    MockedNode.look(page, "topics-phone");

    STAGE.open(page, "topics/stock.eu");
    assertThat(page.locator(".message-row .chip"))
        .hasText(new String[] {"Late", "2 messages missing before it"});
    // The origin chooses its time, which need not even be a date.
    assertThat(page.locator(".message-row time")).containsText(new String[] {"–", "2001"});
    assertThat(page.locator(".message-row summary").last()).containsText("received");
    MockedNode.look(page, "topic-phone");
  }

  @Test
  void operatorDismissesALossReleasesAWaitAndTurnsThePage() {
    BrowserContext context = STAGE.context(Chromium.look(390, ColorScheme.LIGHT));
    MockedNode.answer(
        context,
        "health",
        """
        {"findings":[{"code":"history.lost","severity":"warning","title":"Lost","cause":"3 are lost",
         "remedy":"import them","since":1}]}
        """);
    MockedNode.answer(
        context,
        "topics?*",
        """
        {"waiting":4,"next":"stock","topics":[{"name":"stock","messages":6,"bytes":700,"lastAt":1,
         "origins":[],"fromStrangers":0}]}
        """);
    MockedNode.answer(
        context,
        "topics/waiting?*",
        """
        {"waits":[{"topic":"stock","origin":{"id":"%s","name":"mill","standing":"member"},
         "messages":4,"lacking":[{"first":7,"last":9}],"stalledMillis":120000}]}
        """
            .formatted(MockedNode.id(1)));
    Page page = context.newPage();
    STAGE.signIn(page);

    // The real node answers both actions, and has neither the loss nor the wait.
    page.locator(".finding button:text-is('Dismiss')").click();
    page.locator("dialog button:text-is('Dismiss')").click();
    assertThat(page.locator(".toast")).containsText("no longer reports this loss");

    STAGE.open(page, "topics");
    assertThat(page.locator("main")).containsText("mill, number 7-9");
    MockedNode.look(page, "waits-phone");
    page.locator("td button").click();
    page.locator("dialog button:text-is('Release')").click();
    assertThat(page.locator(".toast").last()).containsText("released 0 messages");

    page.waitForRequest(
        request -> request.url().contains("after=stock"),
        () -> page.getByText("Next page").click());
    page.waitForRequest(
        request -> request.url().contains("topics=order%2Corder.*&after=&"),
        () -> page.getByLabel("Find topics").fill("order."));
  }
}
