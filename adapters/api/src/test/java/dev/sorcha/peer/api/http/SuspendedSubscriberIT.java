package dev.sorcha.peer.api.http;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import dev.sorcha.peer.api.ApiTestNode;
import dev.sorcha.peer.api.model.SubscriberJson;
import dev.sorcha.peer.api.service.reading.Delivered;
import dev.sorcha.peer.api.service.reading.Feed;
import dev.sorcha.peer.api.service.subscribers.Subscriptions;
import dev.sorcha.peer.base.facts.Gap;
import dev.sorcha.peer.base.facts.ShareOwner;
import dev.sorcha.peer.core.health.Facts;
import dev.sorcha.peer.store.StoreConfig;
import dev.sorcha.peer.support.ApiClient;
import java.io.BufferedReader;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Tests a subscriber whose unacknowledged transactions were pruned. */
@Timeout(value = 60, unit = TimeUnit.SECONDS)
final class SuspendedSubscriberIT {

  @AutoClose private final ApiTestNode node = new ApiTestNode(StoreConfig.DEFAULT.withMaxRows(3));
  private final Subscriptions subscriptions = node.services().subscriptions();
  private final ApiClient client = node.apis.client(node.apis.http());
  private long since;

  @BeforeEach
  void suspend() {
    subscriptions.begin(ShareOwner.EMBEDDED, "app", OptionalLong.of(0)).close();
    for (int i = 1; i <= 6; i++) {
      node.deliver(("t" + i).getBytes(UTF_8));
    }
    node.awaitPrunedBefore(4);
    since =
        node.services()
            .subscriberControl()
            .views()
            .getFirst()
            .subscriber()
            .gap()
            .orElseThrow()
            .since();
  }

  private HttpResponse<String> resume(String name) throws Exception {
    return client.post("/api/v1/subscribers/" + name + "/resume", "");
  }

  @Test
  void isRefusedAndShownWithItsGap() throws Exception {
    HttpResponse<String> refused = client.get("/api/v1/transactions/stream?subscriber=app");
    assertThat(refused.statusCode()).isEqualTo(409);
    assertThat(refused.body())
        .contains("\"code\":\"SUBSCRIBER_SUSPENDED\"", "Of the sequences 1 to 3 some are missing");
    assertThat(client.get("/api/v1/subscribers").body())
        .contains("\"suspended\":true,\"gap\":{\"after\":0,\"through\":3,\"since\":" + since + "}");
    assertThat(client.get("/api/v1/status").body()).contains("\"suspendedSubscribers\":1");
  }

  @Test
  void damageThatIsRepairedSinceIsNotCalledPruning() throws Exception {
    subscriptions.begin(ShareOwner.EMBEDDED, "late", OptionalLong.of(4)).close();
    node.store.subscribers().suspend("late", new Gap(4, 5, Gap.Cause.DAMAGED)).join();

    assertThat(client.get("/api/v1/transactions/stream?subscriber=late").body())
        .contains("is repaired", "\"cause\":\"damaged\"");
  }

  @Test
  void pruningThatACrashHasUndoneIsNotCalledDamage() throws Exception {
    subscriptions.begin(ShareOwner.EMBEDDED, "late", OptionalLong.of(4)).close();
    node.store.subscribers().suspend("late", new Gap(4, 5, Gap.Cause.PRUNED)).join();

    assertThat(client.get("/api/v1/transactions/stream?subscriber=late").body())
        .contains("had to prune", "\"cause\":\"pruned\"");
  }

  @Test
  void storageShowsWhatRetentionReallyCovers() throws Exception {
    JsonNode storage = JsonMapper.shared().readTree(client.get("/api/v1/storage").body());

    JsonNode retention = storage.get("retention");
    assertThat(retention.get("transactions").asLong()).isEqualTo(3);
    assertThat(retention.get("limitedBy").asString()).isEqualTo("count");
    assertThat(retention.get("configuredMillis").asLong()).isEqualTo(3_600_000);
    assertThat(retention.get("completeSince").asLong())
        .isEqualTo(node.store.deliveriesAfter(3, 1).getFirst().receivedAt().toEpochMilli());
    assertThat(storage.at("/disk/usedBytes").asLong())
        .isGreaterThan(retention.get("bytes").asLong());
    assertThat(storage.at("/repairs/awaiting").asLong()).isZero();
  }

  @Test
  void listHasTheStateAndTheRateOfEachSubscriber() throws Exception {
    subscriptions.begin(ShareOwner.EMBEDDED, "billing", OptionalLong.of(4)).close();
    subscriptions.begin(ShareOwner.EMBEDDED, "done", OptionalLong.of(6)).close();
    Duration minute = Duration.ofMinutes(1);
    node.monitor.setBacklogs(
        new Facts.Backlog("billing", 2, minute, minute, 0, false, false),
        new Facts.Backlog("done", 1, minute, minute, 2.54, false, false));

    assertThat(node.services().subscriberControl().list())
        .map(SubscriberJson.Row::of)
        .extracting(
            SubscriberJson.Row::state,
            SubscriberJson.Row::perSecond,
            SubscriberJson.Row::waitingMillis)
        .containsExactly(
            tuple("suspended", 0.0, 0L),
            tuple("stuck", 0.0, 60_000L),
            tuple("disconnected", 2.5, 0L));
  }

  @Test
  void resumedSubscriberGetsStoredTransactions() throws Exception {
    assertThat(resume("app").body())
        .isEqualTo(
            "{\"schema\":\"subscriber-resumption/v1\",\"name\":\"app\",\"acknowledged\":0,"
                + "\"gap\":{\"after\":0,\"through\":3,\"since\":"
                + since
                + "}}");
    HttpResponse<InputStream> stream =
        client.get("/api/v1/transactions/stream?subscriber=app", BodyHandlers.ofInputStream());
    assertThat(stream.statusCode()).isEqualTo(200);
    try (BufferedReader lines = new BufferedReader(new InputStreamReader(stream.body(), UTF_8))) {
      assertThat(lines.lines().filter(line -> line.startsWith("id:")).findFirst())
          .contains("id: 4");
    }
    assertThat(client.get("/api/v1/status").body()).contains("\"suspendedSubscribers\":0");
    assertThat(client.get("/api/v1/subscribers").body()).contains("\"through\":3");
  }

  @Test
  void unknownSubscriberCannotBeResumed() throws Exception {
    assertThat(resume("nobody").statusCode()).isEqualTo(404);
    assertThat(resume("No").statusCode()).isEqualTo(400);
  }

  /** Otherwise its stream would request them without a pause. */
  @Test
  void emptyGapCausesNoBusyLoop() throws Exception {
    try (ApiTestNode emptied =
        node.afterCrash(file -> !file.toString().contains("tx_queue.db.log"))) {
      Subscriptions after = emptied.services().subscriptions();
      emptied.services().subscribers().resume("app");
      assertThat(emptied.lastSequence()).isGreaterThanOrEqualTo(6);
      emptied
          .store
          .subscribers()
          .suspend("app", new Gap(0, emptied.lastSequence(), Gap.Cause.LOST))
          .join();
      emptied.services().subscribers().resume("app");
      Feed feed = after.begin(ShareOwner.EMBEDDED, "app", OptionalLong.empty());
      assertThat(feed.next(Duration.ofMillis(50))).isEmpty();
      long next = emptied.deliver("t7".getBytes(UTF_8));
      assertThat(feed.next(Duration.ofSeconds(20)))
          .extracting(Delivered::sequence)
          .containsExactly(next);
    }
  }

  @Test
  void newSubscriberAtZeroIsSuspendedOnlyByLaterPruning() throws Exception {
    try (var feed = subscriptions.begin(ShareOwner.EMBEDDED, "later", OptionalLong.of(0))) {
      var first = feed.next(Duration.ofSeconds(30)).getFirst();
      assertThat(first.sequence()).isEqualTo(4);
      assertThat(first.gap().orElseThrow().through()).isEqualTo(3);
    }
    assertThat(node.services().subscriberControl().views().getLast().subscriber().gap()).isEmpty();
    assertThat(node.services().subscriberControl().views().getLast().behind()).isEqualTo(3);

    node.deliver("t7".getBytes(UTF_8));
    node.awaitPrunedBefore(5);

    assertThat(client.get("/api/v1/transactions/stream?subscriber=later&after=0").body())
        .contains("SUBSCRIBER_SUSPENDED");
  }
}
