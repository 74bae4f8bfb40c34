package dev.sorcha.peer.browser;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;

import com.microsoft.playwright.BrowserContext;
import com.microsoft.playwright.Locator;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.Request;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.assertj.core.api.Assertions;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** An action affects what its user has seen, whatever has arrived since. */
@Timeout(value = 300, unit = TimeUnit.SECONDS)
@Tag("system")
@Tag("browser")
final class ConfirmedActionsIT {

  @RegisterExtension static final Stage STAGE = new Stage();

  private BrowserContext context;

  @BeforeEach
  void createContext() {
    context = STAGE.context();
  }

  private Page open(String path) {
    Page page = MockedNode.signedIn(STAGE, context, MockedNode.live("alder", ""));
    page.navigate(STAGE.network().origin() + "/admin/" + path);
    return page;
  }

  /** Confirms the open dialog, and returns the request that follows. */
  private static Request confirm(Page page) {
    return page.waitForRequest(
        request -> request.method().equals("POST"),
        () -> page.locator("dialog[open] button[type=submit]").click());
  }

  private static void look(Page page, String name) {
    MockedNode.look(page, name);
    page.setViewportSize(390, 844);
    MockedNode.look(page, name + "-phone");
  }

  private void answerDeadLetters(String query, int total, String next, int number) {
    MockedNode.answer(
        context,
        "dead-letters?" + query,
        """
        {"total":%d,"next":%s,"deadLetters":[{"hash":"%s","sequence":%d,"size":4,"acceptedAt":1,
         "attempts":5,"lastAttempt":2,"reason":"refused","retried":0}]}
        """
            .formatted(total, next, MockedMembers.id(number), number));
  }

  @Test
  void discardNamesTheDeadLettersOfAllPages() {
    answerDeadLetters("limit=200", 2, "1", 1);
    answerDeadLetters("limit=200&after=1", 2, "null", 2);
    Page page = open("outbox?tab=dead");
    page.locator("text=Discard all").click();
    page.locator("dialog[open] input").fill("2");
    look(page, "discard-dead");
    answerDeadLetters("limit=200&after=1", 2, "null", 3);

    Assertions.assertThat(confirm(page).postData())
        .isEqualTo("{\"hashes\":[\"%s\",\"%s\"]}", MockedMembers.id(1), MockedMembers.id(2));
  }

  private static String subscriber(String name, int rejected) {
    return """
    {"name":"%s","state":"connected","suspended":false,"streaming":true,"workers":0,
     "acknowledged":9,"unacknowledged":0,"behind":0,"perSecond":0,"waitingMillis":0,"lastSeen":1,
     "topics":[],"rejected":%d,"retrying":0,"rejectedWithoutCopy":0}
    """
        .formatted(name, rejected);
  }

  private void answerSubscribers(String... rows) {
    MockedNode.answer(context, "subscribers", "{\"subscribers\":[" + String.join(",", rows) + "]}");
  }

  private void answerRejections(String name, int after, List<Integer> all, Integer... listed) {
    String rows =
        Stream.of(listed)
            .map(it ->
                "{\"position\":%d,\"hash\":\"%s\",\"reason\":\"reason %d\",\"rejectedAt\":1}"
                    .formatted(it, MockedMembers.id(it), it))
            .collect(Collectors.joining(","));
    MockedNode.answer(
        context,
        "subscribers/%s/rejections?after=%d*".formatted(name, after),
        "{\"positions\":%s,\"withoutCopy\":[],\"rejections\":[%s]}".formatted(all, rows));
  }

  @Test
  void discardNamesTheRejectionsOfAllPages() {
    answerSubscribers(subscriber("billing", 2));
    answerRejections("billing", 0, List.of(4, 7), 4);
    Page page = open("subscribers");
    assertThat(page.locator(".rejection")).hasCount(1);
    page.locator("text=Discard all").click();
    page.locator("dialog[open] input").fill("2");
    look(page, "discard-rejections");
    answerSubscribers(subscriber("billing", 3));
    answerRejections("billing", 0, List.of(4, 5, 7), 4, 5);
    assertThat(page.locator(".rejection")).hasCount(2);

    Assertions.assertThat(confirm(page).postData()).isEqualTo("{\"positions\":[4,7]}");
  }

  @Test
  void lastPageOfRejectionsOffersNoNextOne() {
    answerSubscribers(subscriber("billing", 2));
    answerRejections("billing", 0, List.of(4, 7), 4);
    answerRejections("billing", 4, List.of(4, 7), 7);
    Page page = open("subscribers");

    page.getByText("Next page").click();

    assertThat(page.locator(".rejection-reason")).hasText("reason 7");
    assertThat(page.getByText("Next page")).hasCount(0);
  }

  @Test
  void cardStaysWithItsSubscriberAndRepeatsTheNoticesOfARetry() {
    answerSubscribers(subscriber("billing", 1), subscriber("stock", 1));
    answerRejections("billing", 0, List.of(4), 4);
    answerRejections("stock", 0, List.of(5), 5);
    MockedNode.answer(
        context,
        "subscribers/billing/rejections/retry",
        "{\"count\":1,\"notices\":[\"1 message has expired\"]}");
    Page page = open("subscribers");
    assertThat(page.locator(".rejection-reason")).hasText("reason 4");
    page.locator("text=Retry all").click();
    answerSubscribers(subscriber("billing", 0), subscriber("stock", 1));
    answerRejections("billing", 0, List.of());

    assertThat(page.locator(".rejecting [aria-pressed=true]")).hasText("billing0");
    Assertions.assertThat(confirm(page).postData()).isEqualTo("{\"positions\":[4]}");
    assertThat(page.locator("dialog[open]")).containsText("1 message has expired");
    page.locator("dialog[open] button").click();
    assertThat(page.locator("button:has-text('Retry all')")).isDisabled();
    look(page, "rejections-none-left");
  }

  @Test
  void stuckRetryIsShownByItsIdAndSkippedByItsSequence() {
    String id = MockedMembers.id(1);
    answerSubscribers(
        subscriber("billing", 0)
            .replace("connected", "stuck")
            .replace(
                "[]",
                "[\"orders\"],\"next\":{\"sequence\":4,\"topic\":\"orders\",\"id\":\""
                    + id
                    + "\"}"));
    MockedNode.answer(
        context,
        "messages?*prefix=" + id + "*",
        """
        {"messages":[{"id":"%s","topic":"orders","position":4,"number":4,"order":"next","size":6,
         "text":"pruned","origin":{"id":"ab","name":"mill","standing":"member"},"receivedAt":1,
         "publishedAt":1,"application":"till","envelope":"cd","headers":{}}]}
        """
            .formatted(id));
    Page page = open("subscribers");

    page.locator("button:text-is('Skip')").click();

    Locator command = page.locator("dialog[open] code");
    assertThat(command).containsText("subscribers skip billing --sequence 4");
    assertThat(page.locator(".stuck .payload")).hasText("pruned");
    look(page, "skip");
  }

  @Test
  void rewindShowsTheCommandThatUndoesIt() {
    answerSubscribers(subscriber("billing", 0));
    MockedNode.answer(
        context,
        "subscribers/billing/move",
        "{\"behind\":0,\"notices\":[\"run 'sorcha-peer subscribers rewind billing --after 9'\"]}");
    Page page = open("subscribers");
    page.locator("tbody >> text=Rewind").click();

    confirm(page);

    assertThat(page.locator("dialog[open] li")).containsText("--after 9 --data-dir /data");
  }

  @Test
  void everySuspendedSubscriberHasItsOwnButton() {
    answerSubscribers(
        Stream.of("billing", "stock")
            .map(it -> subscriber(it, 0).replace("connected", "suspended").replace("false", "true"))
            .toArray(String[]::new));
    Page page = open("subscribers");
    Locator buttons = page.locator("button:text-is('Resume')");
    assertThat(buttons).hasCount(2);
    look(page, "suspended");

    buttons.last().click();

    Assertions.assertThat(confirm(page).url()).endsWith("/subscribers/stock/resume");
  }
}
