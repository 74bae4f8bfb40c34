package dev.sorcha.peer.api.http;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.sorcha.peer.api.ApiTestNode;
import dev.sorcha.peer.api.Bearer;
import dev.sorcha.peer.api.RawHttp;
import dev.sorcha.peer.api.auth.Grant;
import dev.sorcha.peer.api.auth.TokenFile;
import dev.sorcha.peer.api.grpc.GrpcApi;
import dev.sorcha.peer.api.service.BodyMemory;
import dev.sorcha.peer.base.facts.Gap;
import dev.sorcha.peer.base.facts.ShareOwner;
import dev.sorcha.peer.core.model.TxId;
import dev.sorcha.peer.store.Delivery;
import dev.sorcha.peer.store.delivery.Rejection;
import dev.sorcha.peer.store.delivery.RejectionRows;
import dev.sorcha.peer.store.delivery.SubscriberRows;
import dev.sorcha.peer.store.sql.Database;
import dev.sorcha.peer.store.sql.Sql;
import dev.sorcha.peer.support.ApiClient;
import dev.sorcha.peer.wire.node.v1.AcknowledgeRequest;
import dev.sorcha.peer.wire.node.v1.GetRequest;
import dev.sorcha.peer.wire.node.v1.GetStatusRequest;
import dev.sorcha.peer.wire.node.v1.JudgeRequest;
import dev.sorcha.peer.wire.node.v1.ListSubscribersRequest;
import dev.sorcha.peer.wire.node.v1.NodeServiceGrpc;
import dev.sorcha.peer.wire.node.v1.RejectMessageRequest;
import dev.sorcha.peer.wire.node.v1.ResumeSubscriberRequest;
import dev.sorcha.peer.wire.node.v1.SubscribeMessagesRequest;
import dev.sorcha.peer.wire.node.v1.SubscribeRequest;
import io.grpc.ManagedChannel;
import java.io.IOException;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.sql.Connection;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.json.JsonMapper;

/** Tests that one application cannot harm another, and that limited tokens can do a whole task. */
@Timeout(value = 120, unit = TimeUnit.SECONDS)
@Tag("system")
final class SharesIT {
  private static final String OK = "ok";
  private static final String REFUSED = "MISSING_RIGHT";
  private static final String BILLING = "/subscribers/billing";
  private static final int WAGES = 201;
  private static final byte[] ORDER = "order".getBytes(UTF_8);
  private static final String HASH = TxId.hash(ORDER).hex();
  private static final Map<String, String> RIGHTS =
      Map.of(
          "photos",
          "read",
          "erp",
          "read",
          "website",
          "read,submit",
          "producer",
          "submit,subscriber:billing",
          "clerk",
          "read:prices,subscriber:billing",
          "admin",
          "operate",
          "till",
          "read:prices,publish:sales",
          "display",
          "read:prices",
          "bound",
          "read,submit,subscriber:own,subscriber:job-*");

  @AutoClose private final ApiTestNode node = new ApiTestNode();
  private final List<RawHttp> streams = new ArrayList<>();
  private HttpApi http;
  private GrpcApi grpc;
  private ManagedChannel channel;

  @BeforeEach
  void open() throws IOException {
    for (var entry : RIGHTS.entrySet()) {
      TokenFile.add(
          node.apis.tokenFile(),
          Grant.of(entry.getKey(), entry.getValue(), tokenOf(entry.getKey())));
    }
    BodyMemory memory = new BodyMemory(10 << 20);
    http = node.apis.http(memory);
    grpc = node.apis.grpc(memory);
    channel = node.apis.channel(grpc);
    node.deliver(ORDER);
  }

  private static String tokenOf(String application) {
    return application + "-".repeat(32);
  }

  private HttpResponse<String> send(String application, String method, String path, String body)
      throws Exception {
    return ApiClient.at(http.uri() + "/api/v1")
        .withToken(tokenOf(application))
        .call(method, path, body.replace("'", "\""));
  }

  private static String member(HttpResponse<String> response, String name) {
    return JsonMapper.shared().readTree(response.body()).path(name).asString();
  }

  private static String outcome(HttpResponse<String> response) {
    return response.statusCode() < 300 ? OK : member(response, "code");
  }

  private String get(String application, String path) throws Exception {
    return outcome(send(application, "GET", path, ""));
  }

  private String post(String application, String path, String body) throws Exception {
    return outcome(send(application, "POST", path, body));
  }

  private String subscribe(String application, String name) throws Exception {
    return get(application, "/transactions/batch?after=0&subscriber=" + name);
  }

  private String judge(String application, boolean accepted) throws Exception {
    return post(
        application,
        BILLING + "/verdicts",
        "{'hash':'%s','accepted':%b}".formatted(HASH, accepted));
  }

  /** Opens a stream of messages, and returns its status line. */
  private String stream(String application, String query) throws IOException {
    String line = "GET /api/v1/messages/stream?" + query + " HTTP/1.1";
    streams.add(node.apis.begin(http, tokenOf(application), line));
    return streams.getLast().line();
  }

  private NodeServiceGrpc.NodeServiceBlockingStub stub(String application) {
    return NodeServiceGrpc.newBlockingStub(channel)
        .withInterceptors(Bearer.of(tokenOf(application)));
  }

  @Test
  void verdictOverGrpcRejectsAndWithdraws() throws Exception {
    node.store.subscribers().open(ShareOwner.EMBEDDED, "billing", 0, 0, "").join();
    var verdict =
        JudgeRequest.newBuilder().setSubscriber("billing").setHash(TxId.hash(ORDER).hex());

    assertThat(stub("producer").judge(verdict.build()).getRejected()).isTrue();
    assertThat(node.store.rejections().counts(false)).containsOnlyKeys("billing");

    assertThat(stub("producer").judge(verdict.setAccepted(true).build()).getRejected()).isFalse();
    assertThat(node.store.rejections().counts(false)).isEmpty();
  }

  @Test
  void applicationWithAllItsStreamsBlocksOnlyItsOwnToken() throws Exception {
    var request = SubscribeRequest.getDefaultInstance();
    for (int i = 0; i < HttpApi.MAX_STREAMS; i++) {
      assertThat(stream("photos", "")).contains("200");
      stub("photos").subscribe(request).next();
    }

    assertThat(stream("photos", "")).contains("429");
    assertThatThrownBy(() -> stub("photos").subscribe(request).next())
        .hasMessageContaining("TOO_MANY_STREAMS");
    for (String other : List.of("erp", "admin")) {
      assertThat(stream(other, "")).contains("200");
      assertThat(stub(other).subscribe(request).next().getSequence()).isEqualTo(1);
    }
  }

  @Test
  void applicationWithAllItsNamesBlocksOnlyItsOwnToken() throws Exception {
    for (int i = 0; i < SubscriberRows.MAX; i++) {
      assertThat(subscribe("photos", "album-" + i)).isEqualTo(OK);
    }

    assertThat(subscribe("photos", "billing")).isEqualTo("TOO_MANY_SUBSCRIBERS");
    assertThat(stream("photos", "subscriber=till")).contains("429");
    assertThat(subscribe("erp", "billing")).isEqualTo(OK);
    assertThat(stream("till", "subscriber=till&topics=prices")).contains("200");
  }

  @Test
  void applicationWithAllItsRejectionsBlocksNeitherOthersNorASkip() throws Exception {
    subscribe("photos", "album");
    subscribe("photos", "thumbnails");
    subscribe("erp", "billing");
    var large =
        new Delivery(
            99, new TxId(1, 0, 0, 0), RejectionRows.MAX_BYTES, Instant.EPOCH, Optional.empty());
    node.store
        .rejections()
        .add(
            new Rejection("album", large, new byte[0], Optional.empty(), "", 1, false),
            List.of(),
            Rejection.Cause.SET_ASIDE)
        .join();

    assertThat(post("photos", "/subscribers/thumbnails/rejections", "{'position':1}"))
        .isEqualTo("TOO_MANY_REJECTIONS");
    assertThat(post("erp", BILLING + "/rejections", "{'position':1}")).isEqualTo(OK);
    assertThat(post("admin", "/subscribers/album/skip", "")).isEqualTo(OK);
  }

  @ParameterizedTest
  @CsvSource({"/skip, {}", "/rejections, {'position':1}"})
  void verdictWithdrawsOnlyWhatAVerdictRejected(String route, String body) throws Exception {
    subscribe("erp", "billing");
    judge("producer", false);
    assertThat(node.store.rejections().counts(false)).containsKey("billing");
    judge("producer", true);
    assertThat(node.store.rejections().counts(false)).isEmpty();

    assertThat(post("admin", BILLING + route, body)).isEqualTo(OK);
    assertThat(List.of(judge("producer", true), judge("producer", false), judge("producer", true)))
        .containsOnly(OK);

    assertThat(node.store.rejections().counts(false)).containsKey("billing");
    assertThat(node.store.rejections().copySize(TxId.hash(ORDER))).isEqualTo(ORDER.length);
  }

  @Test
  void boundTokenUsesOnlyItsOwnSubscribersOverHttp() throws Exception {
    subscribe("erp", "billing");

    for (Route route : Route.all()) {
      if (route.path().contains("{name}")) {
        String path = route.path().replace("/api/v1", "").replace("{name}", "billing");
        assertThat(outcome(send("bound", route.method(), path, "{}"))).as(path).isEqualTo(REFUSED);
      }
    }
    for (String path : List.of("/transactions/batch", "/transactions/stream", "/messages/stream")) {
      assertThat(get("bound", path + "?subscriber=owner")).isEqualTo(REFUSED);
    }
    assertThat(List.of(subscribe("bound", "own"), subscribe("bound", "job-1"))).containsOnly(OK);
    assertThat(send("bound", "GET", "/subscribers", "").body())
        .contains("job-1")
        .doesNotContain("billing");
    assertThat(post("erp", BILLING + "/ack", "{'sequence':1}")).as("its owner").isEqualTo(OK);
  }

  @Test
  void otherApplicationCanOnlyLookAtASubscriber() throws Exception {
    subscribe("erp", "billing");

    for (Route route : Route.all()) {
      if (route.path().contains("{name}")) {
        String path = route.path().replace("/api/v1", "").replace("{name}", "billing");
        boolean looks = route.method().equals("GET");
        assertThat(outcome(send("website", route.method(), path, looks ? "" : "{}")))
            .as(route.method() + " " + path)
            .isEqualTo(looks ? OK : REFUSED);
      }
    }
    for (String path : List.of("/transactions/batch", "/transactions/stream", "/messages/stream")) {
      assertThat(send("website", "GET", path + "?subscriber=billing", "").body())
          .contains(REFUSED, "subscriber:billing");
    }
  }

  @Test
  void operatorsAndBoundTokensUseASubscriberWithoutTakingIt() throws Exception {
    subscribe("erp", "own");

    assertThat(
            List.of(subscribe("admin", "own"), subscribe("bound", "own"), subscribe("erp", "own")))
        .containsOnly(OK);
    assertThat(node.store.subscribers().ownerOf("own")).contains("erp");
  }

  @Test
  void subscriberOfAnEarlyReleaseGoesToItsNextApplication() throws Exception {
    node.store.subscribers().open(new ShareOwner("", false), "billing", 0, 0, "").join();
    node.store.subscribers().open(ShareOwner.EMBEDDED, "embedded", 0, 0, "").join();

    assertThat(List.of(subscribe("admin", "billing"), subscribe("erp", "billing")))
        .containsOnly(OK);
    assertThat(List.of(subscribe("photos", "billing"), subscribe("photos", "embedded")))
        .containsOnly(REFUSED);
  }

  @Test
  void boundTokenUsesOnlyItsOwnSubscribersOverGrpc() throws Exception {
    assertGrpcRefusesAnotherSubscriber("bound");

    var request = ListSubscribersRequest.getDefaultInstance();
    assertThat(stub("bound").listSubscribers(request).getSubscribersList()).isEmpty();
  }

  @Test
  void otherApplicationCannotUseASubscriberOverGrpc() throws Exception {
    assertGrpcRefusesAnotherSubscriber("website");
  }

  private void assertGrpcRefusesAnotherSubscriber(String application) throws Exception {
    subscribe("erp", "billing");
    var other = stub(application);
    var ack = AcknowledgeRequest.newBuilder().setSubscriber("billing").setSequence(1).build();
    List<Runnable> calls =
        List.of(
            () -> other.acknowledge(ack),
            () ->
                other
                    .subscribe(SubscribeRequest.newBuilder().setSubscriber("billing").build())
                    .next(),
            () ->
                other
                    .subscribeMessages(
                        SubscribeMessagesRequest.newBuilder()
                            .addTopics("a")
                            .setSubscriber("billing")
                            .build())
                    .next(),
            () -> other.judge(JudgeRequest.newBuilder().setSubscriber("billing").build()),
            () ->
                other.resumeSubscriber(
                    ResumeSubscriberRequest.newBuilder().setName("billing").build()));

    calls.forEach(call -> assertThatThrownBy(call::run).hasMessageContaining(REFUSED));
    assertThat(stub("erp").acknowledge(ack).getAcknowledged()).as("its owner").isEqualTo(1);
  }

  @Test
  void errorsNameTheTopicsOfASubscriberOnlyToThoseWhoMayReadThem() throws Exception {
    stream("erp", "subscriber=billing&topics=layoffs");
    String route = "/messages/stream?subscriber=billing";
    var request =
        SubscribeMessagesRequest.newBuilder().setSubscriber("billing").addTopics("prices").build();

    for (String path : List.of(route, route + "&topics=prices", BILLING + "/rejections")) {
      assertThat(send("clerk", "GET", path, "").body()).contains(REFUSED).doesNotContain("layoffs");
    }
    assertThatThrownBy(() -> stub("clerk").subscribeMessages(request).next())
        .hasMessageContaining(REFUSED)
        .hasMessageNotContaining("layoffs");
    assertThat(send("erp", "GET", route + "&topics=prices", "").body()).contains("layoffs");
  }

  @Test
  void readerResumesItsMessagesButTransactionsOnlyIfItIsBound() throws Exception {
    stream("till", "subscriber=till&topics=prices");
    stream("erp", "subscriber=staff&topics=layoffs");
    subscribe("erp", "own");
    assertThat(node.store.subscribers().suspend("till", new Gap(0, 1, Gap.Cause.PRUNED)).join())
        .isTrue();

    assertThat(post("till", "/subscribers/till/resume", "")).isEqualTo(OK);

    assertThat(node.store.subscribers().all()).noneMatch(it -> it.suspended());
    assertThat(
            stub("till")
                .resumeSubscriber(ResumeSubscriberRequest.newBuilder().setName("till").build())
                .getAcknowledged())
        .isZero();
    assertThat(post("till", "/subscribers/staff/resume", "")).isEqualTo(REFUSED);
    assertThat(post("erp", "/subscribers/own/resume", "")).isEqualTo(REFUSED);
    assertThat(post("bound", "/subscribers/own/resume", "")).isEqualTo(OK);
  }

  @Test
  void publisherFollowsOnlyTheEnvelopesOfItsTopics() throws Exception {
    String own =
        member(send("till", "POST", "/topics/sales/messages", "x".repeat(300_000)), "envelope");
    String foreign = member(send("admin", "POST", "/topics/layoffs/messages", "x"), "envelope");

    assertThat(get("till", "/transactions/" + own + "/status?wait=custody&seconds=0"))
        .isEqualTo(OK);
    assertThat(stub("till").getStatus(GetStatusRequest.newBuilder().setHash(own).build()).getHash())
        .isEqualTo(own);
    for (String hash : List.of(foreign, HASH)) {
      assertThat(get("till", "/transactions/" + hash + "/status")).isEqualTo("NOT_FOUND");
      assertThatThrownBy(
              () -> stub("till").getStatus(GetStatusRequest.newBuilder().setHash(hash).build()))
          .hasMessageContaining("NOT_FOUND");
      assertThat(get("producer", "/transactions/" + hash + "/status")).isEqualTo(OK);
    }
  }

  /** Publishes a message, waits until it can be read, and returns its envelope's hash. */
  private String publish(String topic, String text) throws Exception {
    long before = node.services().messages().lastPosition();
    String hash = member(send("admin", "POST", "/topics/" + topic + "/messages", text), "envelope");
    await()
        .atMost(Duration.ofMinutes(1))
        .until(() -> node.services().messages().lastPosition() > before);
    return hash;
  }

  @Test
  void readerGetsOnlyTheEnvelopesOfItsTopics() throws Exception {
    String own = publish("prices", "tea 2.50");
    String foreign = publish("layoffs", "x");
    var ownRequest = GetRequest.newBuilder().setHash(own).build();

    assertThat(send("display", "GET", "/transactions/" + own, "").body()).contains("tea 2.50");
    assertThat(get("display", "/transactions/" + own + "/messages")).isEqualTo(OK);
    assertThat(stub("display").getParts(ownRequest).next().getData())
        .isEqualTo(stub("display").get(ownRequest).getData());
    for (String hash : List.of(foreign, HASH, "f".repeat(64))) {
      var request = GetRequest.newBuilder().setHash(hash).build();
      assertThat(get("display", "/transactions/" + hash)).isEqualTo(REFUSED);
      assertThat(get("display", "/transactions/" + hash + "/messages")).isEqualTo("NOT_FOUND");
      assertThatThrownBy(() -> stub("display").get(request)).hasMessageContaining(REFUSED);
      assertThatThrownBy(() -> stub("display").getParts(request).next())
          .hasMessageContaining(REFUSED);
    }
    assertThat(get("till", "/transactions/" + publish("sales", "x"))).isEqualTo(REFUSED);
  }

  /**
   * Rejects more wages than fit into a page, then a price, and narrows the subscriber to prices.
   */
  private void rejectWagesAndAPrice() throws Exception {
    stream("erp", "subscriber=billing&topics=prices,wages");
    String wages = String.join(",", Collections.nCopies(WAGES, "{'text':'secret'}"));
    post("admin", "/topics/wages/batch", "{'messages':[" + wages + "]}");
    publish("prices", "tea");
    streams.getLast().lineFrom("id: " + (WAGES + 1));
    streams.getLast().lineFrom("data: ");
    for (int position = 1; position <= WAGES + 1; position++) {
      assertThat(post("erp", BILLING + "/rejections", "{'position':" + position + "}"))
          .isEqualTo(OK);
    }
    assertThat(post("erp", BILLING + "/ack", "{'sequence':" + (WAGES + 1) + "}")).isEqualTo(OK);
    assertThat(post("admin", BILLING + "/topics", "{'topics':['prices']}")).isEqualTo(OK);
  }

  @Test
  void rejectionsOfAWithdrawnTopicAreListedOnlyForItsReaders() throws Exception {
    rejectWagesAndAPrice();

    assertThat(send("till", "GET", BILLING + "/rejections", "").body())
        .contains("tea")
        .doesNotContain("secret", "wages");
    assertThat(send("erp", "GET", BILLING + "/rejections", "").body()).contains("secret");
  }

  @Test
  void countsOfAWithdrawnTopicAreListedOnlyForItsReaders() throws Exception {
    rejectWagesAndAPrice();
    String payroll = "a".repeat(64);
    String shop = "b".repeat(64);
    // The node itself would begin to count only after a thousand rejections for each origin.
    Path file = node.files().stream().filter(it -> it.endsWith("tx_queue.db")).findAny().get();
    try (Connection on = Database.connect(file, false)) {
      String count = "INSERT INTO counted_rejections VALUES ('billing', ?1, 1, ?2, ?2, 0)";
      Sql.update(on, count, payroll, 1);
      Sql.update(on, count, shop, WAGES + 1);
    }

    assertThat(send("till", "GET", BILLING + "/rejections", "").body())
        .contains(shop)
        .doesNotContain(payroll);
    assertThat(send("erp", "GET", BILLING + "/rejections", "").body()).contains(shop, payroll);
  }

  @Test
  void rejectionOfAWithdrawnTopicIsReplacedOnlyByItsReaders() throws Exception {
    rejectWagesAndAPrice();
    var request = RejectMessageRequest.newBuilder().setSubscriber("billing").setPosition(1).build();

    assertThat(post("clerk", BILLING + "/rejections", "{'position':1}")).isEqualTo(REFUSED);
    assertThatThrownBy(() -> stub("clerk").rejectMessage(request)).hasMessageContaining(REFUSED);
    assertThat(post("erp", BILLING + "/rejections", "{'position':1}")).isEqualTo(OK);
  }

  @Test
  void rejectionOfAWithdrawnTopicIsRetriedOnlyAfterTheTopicReturns() throws Exception {
    rejectWagesAndAPrice();

    post("admin", BILLING + "/rejections/retry", "{'positions':[1," + (WAGES + 1) + "]}");
    stream("clerk", "subscriber=billing");
    assertThat(streams.getLast().lineFrom("data: ")).contains("tea");

    post("admin", BILLING + "/topics", "{'topics':['prices','wages']}");
    post("admin", BILLING + "/rejections/retry", "{'positions':[1]}");
    stream("erp", "subscriber=billing");
    assertThat(streams.getLast().lineFrom("data: ")).contains("secret");
  }

  @Test
  void statusHasVerdictsOnlyForReaders() throws Exception {
    subscribe("erp", "billing");
    judge("producer", false);
    String path = "/transactions/" + HASH + "/status";

    assertThat(send("producer", "GET", path, "").body()).contains(HASH).doesNotContain("billing");
    assertThat(send("erp", "GET", path, "").body()).contains("billing");
  }
}
