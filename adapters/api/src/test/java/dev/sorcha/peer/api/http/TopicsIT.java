package dev.sorcha.peer.api.http;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import dev.sorcha.peer.api.Answers;
import dev.sorcha.peer.api.ApiTestNode;
import dev.sorcha.peer.api.Bearer;
import dev.sorcha.peer.api.RawHttp;
import dev.sorcha.peer.api.auth.Grant;
import dev.sorcha.peer.api.auth.TokenFile;
import dev.sorcha.peer.api.grpc.GrpcApi;
import dev.sorcha.peer.api.service.BodyMemory;
import dev.sorcha.peer.api.service.reading.Feed;
import dev.sorcha.peer.api.service.reading.MessageQuery;
import dev.sorcha.peer.api.service.reading.MessageSearch;
import dev.sorcha.peer.api.service.reading.SearchTerm;
import dev.sorcha.peer.api.service.reading.StartPoint;
import dev.sorcha.peer.base.facts.Gap;
import dev.sorcha.peer.base.facts.ShareOwner;
import dev.sorcha.peer.core.boundary.Report;
import dev.sorcha.peer.support.ApiClient;
import dev.sorcha.peer.support.TestKeys;
import dev.sorcha.peer.topics.envelope.Envelope;
import dev.sorcha.peer.topics.envelope.EnvelopeHeader;
import dev.sorcha.peer.topics.envelope.EnvelopeSigner;
import dev.sorcha.peer.topics.envelope.KnownSignatures;
import dev.sorcha.peer.topics.envelope.MessageBatch;
import dev.sorcha.peer.topics.envelope.MessageContent;
import dev.sorcha.peer.topics.index.MessageSelection;
import dev.sorcha.peer.topics.order.KeyStatus;
import dev.sorcha.peer.topics.order.KeyValidity;
import dev.sorcha.peer.topics.order.Origin;
import dev.sorcha.peer.wire.node.v1.AcknowledgeRequest;
import dev.sorcha.peer.wire.node.v1.ListTopicsRequest;
import dev.sorcha.peer.wire.node.v1.MessageGroup;
import dev.sorcha.peer.wire.node.v1.NewMessage;
import dev.sorcha.peer.wire.node.v1.NodeServiceGrpc;
import dev.sorcha.peer.wire.node.v1.PublishRequest;
import dev.sorcha.peer.wire.node.v1.PublishResponse;
import dev.sorcha.peer.wire.node.v1.RemoveSubscriberRequest;
import dev.sorcha.peer.wire.node.v1.SubscribeMessagesRequest;
import dev.sorcha.peer.wire.node.v1.SubscribeMessagesResponse;
import dev.sorcha.peer.wire.node.v1.SubscribeRequest;
import io.grpc.ManagedChannel;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.Callable;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Tests topics over both APIs, on a real store. */
@Timeout(value = 60, unit = TimeUnit.SECONDS)
@Tag("system")
final class TopicsIT {

  private static final EnvelopeSigner MILL =
      new EnvelopeSigner(TestKeys.pair("mill"), new KnownSignatures());
  private static final String BOUND_TOKEN = "b".repeat(32);
  private static final String SHOP_TOKEN = TokenFile.newToken();

  @AutoClose private final ApiTestNode node = new ApiTestNode();
  private String token = node.apis.token();
  private HttpApi http;
  private GrpcApi grpc;
  private ManagedChannel channel;

  @BeforeEach
  void open() throws IOException {
    TokenFile.add(
        node.apis.tokenFile(), Grant.of("shop", "publish:orders,read:stock.*", SHOP_TOKEN));
    TokenFile.add(
        node.apis.tokenFile(),
        Grant.of("bound", "read:stock.*,subscriber:erp,subscriber:shop", BOUND_TOKEN));

    BodyMemory memory = new BodyMemory(10 << 20);

    http = node.apis.http(memory);
    grpc = node.apis.grpc(memory);
    channel = node.apis.channel(grpc);
  }

  private HttpResponse<String> send(String path, byte @Nullable [] body, String... headers)
      throws Exception {
    ApiClient client = ApiClient.at(http.uri() + "/api/v1").withToken(token).withHeaders(headers);
    return body == null ? client.get(path) : client.post(path, body);
  }

  private JsonNode post(String path, String body, String... headers) throws Exception {
    return JsonMapper.shared().readTree(send(path, body.getBytes(UTF_8), headers).body());
  }

  private JsonNode get(String path) throws Exception {
    return JsonMapper.shared().readTree(send(path, null).body());
  }

  private JsonNode publish(String topic, String text, String... headers) throws Exception {
    return post("/topics/" + topic + "/messages", text, headers);
  }

  private JsonNode awaitMessages(String query, int count) {
    return await()
        .pollInterval(Duration.ofMillis(10))
        .until(() -> get("/messages?" + query).path("messages"), all -> all.size() >= count);
  }

  private static String codeOf(JsonNode response) {
    return response.path("code").asString("");
  }

  private RawHttp stream(String route) throws IOException {
    return node.apis.begin(http, token, "GET /api/v1" + route + " HTTP/1.1");
  }

  private <S extends io.grpc.stub.AbstractStub<S>> S withToken(S stub) {
    return stub.withInterceptors(Bearer.of(token));
  }

  private static byte[] envelope(EnvelopeSigner signer, String network, long number, String text) {
    return envelope(signer, network, "stock.eu", number, text);
  }

  /** Stores a message as if a peer had sent it. Only such ones are pruned in these tests. */
  private void receive(String topic, long number, String text) {
    node.deliver(envelope(MILL, "", topic, number, text));
  }

  private static byte[] envelope(
      EnvelopeSigner signer, String network, String topic, long number, String text) {
    var message = new MessageContent(ByteString.copyFromUtf8(text), Map.of());
    return Envelope.seal(
            network,
            new EnvelopeHeader(topic, 1, number, 0, 0, number, number - 1),
            List.of(new MessageBatch("", "", List.of(message))),
            signer)
        .bytes();
  }

  @Test
  void equalPayloadsAreSeparateMessagesWithTheirHeaders() throws Exception {
    publish("stock.eu", "5", "Sorcha-Header-Source", "K%C3%A4se+3");
    post(
        "/topics/stock.eu/batch",
        "{\"messages\":[{\"text\":\"4\"},{\"data\":\"NQ==\"},{\"text\":\"\"}]}");
    publish("orders", "other");

    JsonNode messages = awaitMessages("topics=stock.*", 4);

    assertThat(messages.findValuesAsString("text")).containsExactly("5", "4", "5", "");
    assertThat(messages.findValuesAsString("number")).containsExactly("1", "2", "3", "4");
    assertThat(messages.at("/0/headers/source").asString()).isEqualTo("Käse+3");
    assertThat(messages.at("/0/origin/id").asString())
        .isEqualTo(new EnvelopeSigner(TestKeys.pair("self"), new KnownSignatures()).id().hex());
    assertThat(awaitMessages("topics=stock.*&last=2", 2).findValuesAsString("text"))
        .containsExactly("5", "");
    assertThat(awaitMessages("since=1", 5)).hasSize(5);
    assertThat(get("/messages?since=99999999999999").path("messages")).isEmpty();
    assertThat(get("/topics").path("topics").findValuesAsString("messages"))
        .containsExactly("1", "4");
  }

  @Test
  void repeatedKeyPublishesNothingAgainAndRefusesOtherContent() throws Exception {
    JsonNode first = publish("orders", "one", "Idempotency-Key", "k");
    JsonNode again = publish("orders", "one", "Idempotency-Key", "\"k\"");

    assertThat(again.path("already").asBoolean()).isTrue();
    assertThat(again.path("envelope")).isEqualTo(first.path("envelope"));
    assertThat(codeOf(publish("orders", "two", "Idempotency-Key", "k"))).isEqualTo("KEY_REUSED");
    assertThat(codeOf(publish("orders", "two", "Idempotency-Key", "\"\"")))
        .isEqualTo("BAD_PARAMETER");
    assertThat(publish("orders", "one").path("firstNumber").asLong()).isEqualTo(2);
  }

  @Test
  void largeBinaryMessageArrivesWholeAndAnOversizedOneIsRefused() throws Exception {
    byte[] payload = new byte[3 << 20];
    new SplittableRandom(1).nextBytes(payload);

    assertThat(send("/topics/files/messages", payload).statusCode()).isEqualTo(202);
    assertThat(send("/topics/files/messages", new byte[10 << 20]).statusCode()).isEqualTo(413);

    assertThat(Base64.getDecoder().decode(awaitMessages("", 1).at("/0/data").asString()))
        .isEqualTo(payload);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          /topics/a..b/messages | x                                                  | BAD_TOPIC
          /topics/a.*/messages  | x                                                  | BAD_TOPIC
          /topics/a/batch       | {"messages":[]}                                    | BAD_PARAMETER
          /topics/a/batch       | {"messages":[{"text":"x"},{}]}                     | BAD_PARAMETER
          /topics/a/batch       | {"messages":[{"data":"!"}]}                        | BAD_PARAMETER
          /topics/a/batch       | {"messages":[{"text":"","headers":{"A":"b"}}]}     | BAD_PARAMETER
          /topics/a/batch       | {"messages":[{"text":"","headers":{"a":"b\\nc"}}]} | BAD_PARAMETER
          """)
  void invalidRequestPublishesNothing(String path, String body, String code) throws Exception {
    assertThat(codeOf(post(path, body))).isEqualTo(code);
    assertThat(node.lastSequence()).isZero();
  }

  @Test
  void forgedAlteredForeignAndReplayedEnvelopesAreNoMessagesOfTheMember() throws Exception {
    EnvelopeSigner guest = new EnvelopeSigner(TestKeys.pair("guest"), new KnownSignatures());
    node.members.put(MILL.id(), new Origin(MILL.id(), "mill", Origin.Standing.MEMBER, true));
    node.members.put(guest.id(), new Origin(guest.id(), "guest", Origin.Standing.READ_ONLY, false));
    byte[] altered = envelope(MILL, "", 2, "level 4");
    altered[new String(altered, StandardCharsets.ISO_8859_1).indexOf("level 4") + 6] = '0';

    node.deliver(
        List.of(
            envelope(MILL, "", 1, "level 5"),
            altered,
            envelope(MILL, "other", 2, "level 1"),
            envelope(guest, "", 1, "level 2"),
            envelope(MILL, "", 1, "level 3"),
            envelope(MILL, "", 2, "level 4")));

    JsonNode messages = awaitMessages("", 3);
    assertThat(messages.findValuesAsString("text"))
        .containsExactly("level 5", "level 3", "level 4");
    assertThat(messages.findValuesAsString("order")).containsExactly("next", "reused", "next");
    assertThat(messages.findValuesAsString("name")).containsOnly("mill");
    assertThat(awaitMessages("strangers=true", 4).at("/1/origin/standing").asString())
        .isEqualTo("read-only");
    assertThat(get("/topics").path("invalid").asInt()).isEqualTo(2);
  }

  @Test
  void pagesOfTopicsHaveOnlyWhatTheTokenMayRead() throws Exception {
    for (String topic : List.of("salaries", "stock.eu", "stock.us", "taxes")) {
      publish(topic, "1");
    }
    awaitMessages("", 4);
    token = SHOP_TOKEN;

    assertThat(get("/topics?limit=1").path("next").asString()).isEqualTo("stock.eu");
    JsonNode last = get("/topics?limit=1&after=stock.eu");
    assertThat(last.at("/topics/0/name").asString()).isEqualTo("stock.us");
    assertThat(last.has("next")).isFalse();
    assertThat(get("/topics?topics=taxes,stock.us").path("topics")).isEqualTo(last.path("topics"));
    assertThat(codeOf(get("/topics?after=a'b"))).isEqualTo("BAD_TOPIC");
    assertThat(codeOf(get("/topics?limit=0"))).isEqualTo("BAD_PARAMETER");
    var page =
        withToken(NodeServiceGrpc.newBlockingStub(channel))
            .listTopics(ListTopicsRequest.newBuilder().setLimit(1).build());
    assertThat(page.getTruncated()).isTrue();
    assertThat(page.getNext()).isEqualTo("stock.eu");
  }

  @Test
  void releaseLeavesTheWaitsThatBeganAfterTheList() throws Exception {
    receive("stock.eu", 1, "first");
    receive("stock.eu", 3, "listed");
    await().until(() -> get("/topics/waiting").path("waits").size() == 1);
    long through = get("/topics/waiting").path("through").asLong(0);
    receive("stock.eu", 5, "later");
    await().until(() -> get("/topics/waiting").at("/waits/0/messages").asInt() == 2);

    JsonNode released = post("/topics/release", "{\"topics\":\"*\",\"through\":" + through + "}");

    assertThat(released.has("messages")).isTrue();
    awaitMessages("", 2);
    assertThat(get("/topics/waiting").at("/waits/0/lacking/0/first").asInt()).isEqualTo(4);
  }

  @Test
  void releaseIsConfirmedOnceItIsOnDisk() throws Exception {
    receive("stock.eu", 1, "first");
    receive("stock.eu", 3, "third");
    await().until(() -> get("/topics/waiting").path("waits").size() == 1);

    post("/topics/release", "{\"topics\":\"*\"}");

    assertThat(node.topics.index().join().isSaved(2)).isTrue();
  }

  @Test
  void operatorReleasesOnlyTheChosenWait() throws Exception {
    EnvelopeSigner farm = new EnvelopeSigner(TestKeys.pair("farm"), new KnownSignatures());
    node.members.put(MILL.id(), new Origin(MILL.id(), "mill", Origin.Standing.MEMBER, true));
    node.members.put(farm.id(), new Origin(farm.id(), "farm", Origin.Standing.MEMBER, true));
    for (int number : List.of(1, 4)) {
      receive("stock.eu", number, "mill");
      receive("taxes", number, "mill");
      node.deliver(envelope(farm, "", number, "farm"));
    }
    await().until(() -> get("/topics/waiting").path("waits").size() == 3);
    assertThat(get("/topics/waiting?limit=2").path("truncated").asBoolean()).isTrue();
    assertThat(get("/topics/waiting?topics=taxes").at("/waits/0/lacking/0/last").asInt())
        .isEqualTo(3);
    String request = "{\"topics\":\"stock.*\",\"origin\":\"mill\"}";
    for (String invalid :
        List.of("{}", request.replace("mill", ""), request.replace("mill", "mil"))) {
      assertThat(codeOf(post("/topics/release", invalid))).isEqualTo("BAD_PARAMETER");
    }

    assertThat(post("/topics/release", request).path("messages").asInt()).isEqualTo(1);

    assertThat(awaitMessages("", 4).at("/3/missing/0/first").asInt()).isEqualTo(2);
    assertThat(node.monitor.actions)
        .containsExactly("release-messages 1 of " + MILL.id().hex() + " in stock.*");
    token = SHOP_TOKEN;
    assertThat(get("/topics/waiting?topics=stock.*").findValuesAsString("name"))
        .containsExactly("farm");
    assertThat(get("/topics/waiting").findValuesAsString("name")).containsExactly("farm");
    assertThat(codeOf(get("/topics/waiting?topics=*"))).isEqualTo("MISSING_RIGHT");
    assertThat(codeOf(post("/topics/release", request))).isEqualTo("MISSING_RIGHT");
  }

  /** Takes all steps, because each ends after a limited time. */
  private List<String> search(String query) throws Exception {
    List<String> ids = new ArrayList<>();
    String terms = query.replaceFirst("before=\\d+", "");
    JsonNode step = get("/messages/search?" + query);
    while (true) {
      step.required("messages").forEach(it -> ids.add(it.path("id").asString()));
      if (!step.hasNonNull("next")) {
        return ids;
      }
      step = get("/messages/search?before=" + step.path("next") + "&" + terms);
    }
  }

  @Test
  void searchFindsMessageByIdEnvelopeAndContent() throws Exception {
    String envelope =
        post(
                "/topics/sales/batch",
                """
                {"messages":[{"text":"Größe 100017"},{"data":"/w==","headers":{"till":"North"}}]}
                """)
            .path("envelope")
            .asString();
    publish("scans", "x".repeat((2 << 20) - 3) + "needle");
    List<String> ids =
        awaitMessages("", 3).valueStream().map(it -> it.path("id").asString()).toList();

    assertThat(search("q=" + ids.get(1))).containsExactly(ids.get(1));
    assertThat(search("q=" + ids.get(1).substring(0, 10))).containsExactly(ids.get(1));
    assertThat(search("q=" + envelope.substring(0, 10))).containsExactly(ids.get(1), ids.get(0));
    assertThat(search("q=100017")).containsExactly(ids.get(0));
    assertThat(search("q=+GR%C3%96")).containsExactly(ids.get(0));
    assertThat(search("q=north")).containsExactly(ids.get(1));
    assertThat(search("q=needle")).containsExactly(ids.get(2));
    assertThat(search("q=needle&topics=sales")).isEmpty();
    assertThat(search("")).isEqualTo(ids.reversed());
    JsonNode newest = get("/messages/search?limit=2");
    assertThat(newest.findValuesAsString("text")).containsExactly("x".repeat(256));
    assertThat(search("before=" + newest.path("next"))).containsExactly(ids.get(0));
    assertThat(codeOf(get("/messages/search?q=" + "x".repeat(257)))).isEqualTo("BAD_PARAMETER");
    assertThat(codeOf(get("/messages/search?before=x"))).isEqualTo("BAD_CURSOR");
  }

  @Test
  void searchFindsAnAccentHoweverItIsEncoded() throws Exception {
    publish("sales", "E" + Character.toString(0x301) + "clair");
    publish("sales", "éclair");
    awaitMessages("", 2);

    assertThat(search("q=%C3%A9clair")).hasSize(2);
    assertThat(search("q=e%CC%81clair")).hasSize(2);
  }

  @Test
  void searchTextIsLimitedInCharacters() throws Exception {
    publish("sales", "x".repeat((64 << 10) - 1) + "😀".repeat(256));
    awaitMessages("", 1);

    assertThat(search("q=" + "%F0%9F%98%80".repeat(256))).hasSize(1);
  }

  @Test
  void searchNamesTheParameterOfABadCursor() throws Exception {
    assertThat(get("/messages/search?before=-1").path("detail").asString()).startsWith("before:");
  }

  @Test
  void searchRefusesAStrayPercentSign() throws Exception {
    try (RawHttp raw = stream("/messages/search?q=50%")) {
      assertThat(raw.line()).startsWith("HTTP/1.1 400");
    }
  }

  @Test
  void searchThatRunsOutOfTimeContinuesWithoutMissingOrRepeating() throws Exception {
    for (int i = 0; i < 70; i++) {
      post("/topics/sales/batch", "{\"messages\":[{\"text\":\"tea\"},{\"text\":\"rice\"}]}");
    }
    awaitMessages("limit=140", 140);
    MessageSearch hurried = new MessageSearch(node.services().messages(), Duration.ZERO);
    MessageSelection all = MessageSelection.parse("*");

    List<String> found = new ArrayList<>();
    for (long before = Long.MAX_VALUE; before > 0; ) {
      var step =
          hurried.step(
              ShareOwner.EMBEDDED, all, new SearchTerm("tea"), before, 100, it -> it.id().hex());
      assertThat(step.matches()).hasSizeLessThan(2);
      found.addAll(step.matches());
      before = step.next().orElse(0);
    }

    assertThat(found).hasSize(70).doesNotHaveDuplicates().isEqualTo(search("q=tea"));
  }

  @Test
  void searchAndIdsKeepToTheTopicsOfTheToken() throws Exception {
    publish("stock.eu", "tea");
    String wages = publish("wages", "tea").path("envelope").asString();
    String open = awaitMessages("", 2).at("/0/id").asString();
    token = SHOP_TOKEN;

    assertThat(search("q=tea")).containsExactly(open);
    assertThat(search("q=" + wages)).isEmpty();
    assertThat(codeOf(get("/messages/search?topics=wages"))).isEqualTo("MISSING_RIGHT");
    assertThat(get("/messages?prefix=" + open).path("messages")).hasSize(1);
    assertThat(get("/messages?prefix=" + wages).required("messages")).isEmpty();
    assertThat(codeOf(get("/transactions/" + wages + "/messages"))).isEqualTo("NOT_FOUND");
    String own = publish("orders", "tea").path("envelope").asString();
    assertThat(get("/transactions/" + own + "/messages").path("ids")).hasSize(1);
  }

  @Test
  void listsNameMessageByItsOwnId() throws Exception {
    createSubscriber("subscriber=till&topics=sales");
    post("/topics/sales/batch", "{\"messages\":[{\"text\":\"tea\"},{\"text\":\"rice\"}]}");
    String id = awaitMessages("", 2).at("/0/id").asString();

    assertThat(get("/transactions?bodies=true").at("/transactions/0/messages").toString())
        .isEqualTo("{\"topic\":\"sales\",\"count\":2,\"id\":\"%s\",\"text\":\"tea\"}", id);
    assertThat(get("/subscribers").at("/subscribers/0/next/id").asString()).isEqualTo(id);
    assertThat(get("/messages?after=1&afterId=" + id.substring(0, 10)).path("messages")).hasSize(1);
    assertThat(codeOf(get("/messages?after=2&afterId=" + id.substring(0, 10))))
        .isEqualTo("CURSOR_AHEAD");
  }

  @Test
  void tokenOfTopicsReachesNothingElse() throws Exception {
    publish("stock.eu", "5");
    publish("salaries", "secret");
    awaitMessages("", 2);
    try (RawHttp plain = stream("/transactions/stream?subscriber=ledger");
        RawHttp all = stream("/messages/stream?subscriber=audit")) {
      plain.lineFrom(":");
      all.lineFrom(":");
    }
    token = SHOP_TOKEN;

    assertThat(publish("orders", "x").path("count").asInt()).isEqualTo(1);
    assertThat(get("/messages?topics=stock.eu").at("/messages/0/text").asString()).isEqualTo("5");
    assertThat(get("/topics").path("topics")).hasSize(1);
    assertThat(
            List.of(
                publish("stock.eu", "x"),
                get("/messages"),
                get("/messages?topics=stock.*,salaries"),
                get("/transactions/batch"),
                get("/status"),
                post("/transactions", "x"),
                post("/subscribers/ledger/ack", "{\"sequence\":0}"),
                post("/subscribers/audit/ack", "{\"sequence\":0}"),
                post("/subscribers/audit/rejections", "{\"position\":2}"),
                get("/subscribers/audit/rejections")))
        .extracting(TopicsIT::codeOf)
        .containsOnly("MISSING_RIGHT");
  }

  @Test
  void subscriberContinuesAtItsCursorKeepsItsTopicsAndItsRejections() throws Exception {
    receive("stock.eu", 1, "bad");
    receive("orders", 1, "other");
    receive("stock.eu", 2, "good");
    try (RawHttp first = stream("/messages/stream?topics=stock.*&subscriber=shop&after=0")) {
      assertThat(first.lineFrom("data: ")).contains("\"text\":\"bad\"");
      post("/subscribers/shop/rejections", "{\"position\":1,\"reason\":\"no number\"}");
      post("/subscribers/shop/ack", "{\"sequence\":1}");
    }

    try (RawHttp second = stream("/messages/stream?subscriber=shop")) {
      assertThat(second.lineFrom("data: ")).contains("\"position\":3", "\"text\":\"good\"");
    }
    assertThat(get("/subscribers").at("/subscribers/0").toString())
        .contains("\"behind\":1", "\"topics\":[\"stock.*\"]", "\"rejected\":1");
    assertThat(codeOf(get("/messages/stream?topics=orders&subscriber=shop")))
        .isEqualTo("BAD_SUBSCRIBER");
    assertThat(codeOf(get("/transactions/stream?subscriber=shop"))).isEqualTo("BAD_SUBSCRIBER");
    node.pruneBefore(3);
    assertThat(get("/subscribers/shop/rejections").at("/rejections/0").toString())
        .contains("\"reason\":\"no number\"", "\"text\":\"bad\"");
    assertThat(post("/subscribers/shop/rejections/discard", "{\"all\":true}").path("count").asInt())
        .isEqualTo(1);
  }

  @Test
  void skippedMessageIsRetriedAfterItWasPruned() throws Exception {
    receive("stock.eu", 1, "bad");
    receive("stock.eu", 2, "good");
    awaitMessages("", 2);
    stream("/messages/stream?topics=stock.*&subscriber=shop&since=0").close();
    await()
        .until(() ->
            get("/subscribers").at("/subscribers/0/next/topic").asString("").equals("stock.eu"));

    String id = post("/subscribers/shop/skip", "{}").path("hash").asString();
    node.pruneBefore(2);
    assertThat(get("/messages?prefix=" + id.substring(0, 8)).at("/messages/0/text").asString())
        .isEqualTo("bad");
    post("/subscribers/shop/rejections/retry", "{\"all\":true}");

    try (RawHttp again = stream("/messages/stream?subscriber=shop")) {
      assertThat(again.lineFrom("data: "))
          .contains("\"text\":\"bad\"", "\"retry\":true", "\"number\":1");
      assertThat(again.lineFrom("data: ")).contains("\"text\":\"good\"").doesNotContain("retry");
      post("/subscribers/shop/ack", "{\"sequence\":1}");
    }
    assertThat(get("/subscribers/shop/rejections").path("rejections")).isEmpty();
  }

  @Test
  void absentSubscriberIsSuspendedAsSoonAsItsMessagesArePruned() throws Exception {
    try (RawHttp first = stream("/messages/stream?topics=stock.*&subscriber=shop")) {
      first.lineFrom(":");
    }
    receive("stock.eu", 1, "pruned");
    receive("stock.eu", 2, "kept");
    awaitMessages("", 2);

    node.pruneBefore(2);

    await()
        .until(() -> get("/subscribers").at("/subscribers/0/state").asString().equals("suspended"));
  }

  @Test
  void messageIsFoundByTheBeginningOfItsIdOrEnvelope() throws Exception {
    post("/topics/jobs/batch", "{\"messages\":[{\"text\":\"a\"},{\"text\":\"b\"}]}");
    JsonNode second = awaitMessages("", 2).get(1);

    assertThat(
            get("/messages?prefix=" + second.path("id").asString().substring(0, 8))
                .path("messages"))
        .containsExactly(second);
    assertThat(get("/messages?prefix=" + second.path("envelope").asString()).path("messages"))
        .hasSize(2);
    assertThat(get("/messages?prefix=000000").path("messages")).isEmpty();
  }

  @Test
  void pruningStopsOnlyTheReadersOfThePrunedTopic() throws Exception {
    receive("orders", 1, "read");
    receive("stock.eu", 1, "pruned");
    receive("stock.eu", 2, "kept");
    receive("orders", 2, "kept");
    awaitMessages("", 4);

    node.pruneBefore(3);

    assertThat(codeOf(get("/messages?topics=stock.eu&after=1"))).isEqualTo("CURSOR_TOO_OLD");
    assertThat(get("/messages?topics=orders&after=1").at("/messages/0").has("gap")).isFalse();
    assertThat(get("/messages?topics=stock.eu&after=0").at("/messages/0").toString())
        .contains("\"text\":\"kept\"", "\"cause\":\"pruned\"");
    assertThat(codeOf(get("/messages?after=99"))).isEqualTo("CURSOR_AHEAD");
    assertThat(codeOf(get("/messages?after=3&afterId=" + "a".repeat(64))))
        .isEqualTo("CURSOR_AHEAD");
  }

  @Test
  void pageFromTheOldestMessageIsNotStoppedByPruningDuringTheRead() throws Exception {
    node.keepOnly(20);
    AtomicBoolean isOver = new AtomicBoolean();
    Callable<Set<String>> reader =
        () -> {
          Set<String> codes = new HashSet<>();
          do {
            codes.add(codeOf(get("/messages?topics=orders&limit=1")));
          } while (!isOver.get());
          return codes;
        };

    try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
      var readers = Stream.generate(() -> threads.submit(reader)).limit(6).toList();
      try {
        for (int number = 1; number <= 200; number++) {
          receive("orders", number, "x".repeat(30_000));
        }
      } finally {
        isOver.set(true);
      }
      for (var codes : readers) {
        assertThat(codes.get()).containsOnly("");
      }
    }
  }

  @Test
  void badFormOfAStreamIsRefusedBeforeItsSubscriberIsCreated() throws Exception {
    assertThat(send("/messages/stream?subscriber=oops&raw=true&blocks=yes", null).statusCode())
        .isEqualTo(400);
    assertThat(get("/subscribers").toString()).doesNotContain("oops");
  }

  @Test
  void sharedWorkersGetEachMessageOnce() throws Exception {
    try (RawHttp one = stream("/messages/stream?subscriber=work&shared=true&prefetch=1");
        RawHttp two = stream("/messages/stream?subscriber=work&shared=true&prefetch=1")) {
      one.lineFrom(":");
      two.lineFrom(":");
      post("/topics/jobs/batch", "{\"messages\":[{\"text\":\"a\"},{\"text\":\"b\"}]}");

      assertThat(List.of(one.lineFrom("id: "), two.lineFrom("id: ")))
          .containsExactlyInAnyOrder("id: 1", "id: 2");
      assertThat(
              post("/subscribers/work/ack", "{\"sequences\":[1,2]}").path("acknowledged").asInt())
          .isEqualTo(2);
    }
  }

  @Test
  void readersOfTransactionsSeeWhichOnesAreEnvelopes() throws Exception {
    node.deliver("plain".getBytes(UTF_8));
    publish("orders", "x");

    var all =
        withToken(NodeServiceGrpc.newBlockingStub(channel))
            .subscribe(SubscribeRequest.newBuilder().setEnvelopes(true).build());
    assertThat(List.of(all.next().getEnvelope(), all.next().getEnvelope()))
        .containsExactly(false, true);
    try (RawHttp events = stream("/transactions/stream?after=0&envelopes=true")) {
      assertThat(events.lineFrom("data: ")).doesNotContain("envelope");
      assertThat(events.lineFrom("data: ")).contains("\"envelope\":true");
    }
  }

  @Test
  void streamEndsAtItsFirstRefusalAndPublishesNothingAfterIt() throws Exception {
    publish("orders", "zero", "Idempotency-Key", "used");
    Answers<PublishResponse> responses = new Answers<>();
    StreamObserver<PublishRequest> stream =
        withToken(NodeServiceGrpc.newStub(channel)).publishStream(responses);

    for (String key : List.of("one", "used", "three")) {
      stream.onNext(
          PublishRequest.newBuilder()
              .setTopic("orders")
              .setRequestId(key)
              .addMessages(NewMessage.newBuilder().setPayload(ByteString.copyFromUtf8(key)))
              .build());
    }

    assertThat(responses.end().getDescription()).startsWith("KEY_REUSED");
    assertThat(responses.all).extracting(PublishResponse::getFirstNumber).containsExactly(2L);
    assertThat(publish("orders", "last").path("firstNumber").asLong()).isEqualTo(3);
    MessageGroup group =
        withToken(NodeServiceGrpc.newBlockingStub(channel))
            .subscribeMessages(
                SubscribeMessagesRequest.newBuilder().addTopics("orders").setAfter(1).build())
            .next()
            .getGroups(0);
    assertThat(group.getMessages(0).getPayload().toStringUtf8()).isEqualTo("one");
  }

  private void createSubscriber(String query) throws IOException {
    try (RawHttp stream = stream("/messages/stream?" + query)) {
      stream.lineFrom(":");
    }
  }

  private Iterator<SubscribeMessagesResponse> subscribe(SubscribeMessagesRequest.Builder request) {
    return withToken(NodeServiceGrpc.newBlockingStub(channel)).subscribeMessages(request.build());
  }

  @Test
  void messagesHaveTheKeyOfTheirRequestAndTheirPlaceInIt() throws Exception {
    var content = new MessageContent(ByteString.EMPTY, Map.of());
    List<MessageBatch> requests =
        List.of(
            new MessageBatch("", "", List.of(content)),
            new MessageBatch("", "sale-1", List.of(content, content)));
    node.deliver(
        Envelope.seal("", new EnvelopeHeader("sales", 1, 1, 0, 0, 1, 0), requests, MILL).bytes());

    JsonNode messages = awaitMessages("", 3);
    assertThat(messages.findValuesAsString("idempotencyKey")).containsExactly("sale-1", "sale-1");
    assertThat(messages.findValuesAsString("requestIndex")).containsExactly("0", "1");
    var last =
        subscribe(SubscribeMessagesRequest.newBuilder().addTopics("*").setAfter(2))
            .next()
            .getGroups(0)
            .getMessages(0);
    assertThat(last.getIdempotencyKey()).isEqualTo("sale-1");
    assertThat(last.getRequestIndex()).isEqualTo(1);
  }

  @Test
  void repeatedTopicsAreAListAndOtherParametersKeepTheirFirstValue() throws Exception {
    receive("orders", 1, "order");
    receive("returns", 1, "return");
    awaitMessages("", 2);

    assertThat(get("/messages?topics=orders&topics=returns&after=0&after=0").path("messages"))
        .hasSize(2);
    assertThat(get("/messages?limit=1&limit=2").path("messages")).hasSize(1);
    assertThat(get("/messages?topics=orders&topics=").path("messages")).hasSize(1);
    assertThat(codeOf(get("/transactions?limit=10&limit=20"))).isEmpty();
  }

  @Test
  void subscriberThatNamesNoTopicsKeepsItsSelectionWhateverStrangersSays() throws Exception {
    createSubscriber("subscriber=erp&topics=orders");

    try (RawHttp again = stream("/messages/stream?subscriber=erp&strangers=0")) {
      assertThat(again.line()).contains("200");
    }
  }

  @Test
  void subscriberKeepsItsBacklogWhenItsTopicsChangeAndItsRemovalNamesIt() throws Exception {
    createSubscriber("subscriber=erp&topics=orders");
    receive("returns", 1, "pruned");
    receive("orders", 1, "order");
    receive("returns", 2, "return");
    awaitMessages("", 3);
    node.pruneBefore(2);
    await()
        .until(() ->
            get("/topics").path("topics").findValuesAsString("messages").equals(List.of("1", "1")));
    assertThat(
            get("/messages/stream?subscriber=erp&topics=orders,returns").path("detail").asString())
        .endsWith("subscribers topics erp 'orders,returns'");

    assertThat(post("/subscribers/erp/topics", "{\"topics\":[\"orders\",\"returns\"]}").toString())
        .contains("\"behind\":2", "\"previouslyBehind\":1");

    try (RawHttp both = stream("/messages/stream?subscriber=erp&topics=orders,returns")) {
      assertThat(both.lineFrom("data: ")).contains("\"text\":\"order\"");
      assertThat(both.lineFrom("data: ")).contains("\"text\":\"return\"");
    }
    var removal = RemoveSubscriberRequest.newBuilder().setName("erp").build();
    assertThat(
            withToken(NodeServiceGrpc.newBlockingStub(channel))
                .removeSubscriber(removal)
                .getBehind())
        .isEqualTo(2);
  }

  @Test
  void changeOfTopicsNeedsTheRightToReadBothTheOldAndTheNewOnes() throws Exception {
    createSubscriber("subscriber=erp&topics=orders");
    createSubscriber("subscriber=shop&topics=stock.eu");
    token = BOUND_TOKEN;

    assertThat(codeOf(post("/subscribers/erp/topics", "{\"topics\":[\"stock.*\"]}")))
        .isEqualTo("MISSING_RIGHT");
    assertThat(codeOf(post("/subscribers/shop/topics", "{\"topics\":[\"orders\"]}")))
        .isEqualTo("MISSING_RIGHT");
    assertThat(codeOf(post("/subscribers/shop/topics", "{\"topics\":[\"stock.*\"]}"))).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({"stock, 2, true", "orders, 1, false"})
  void retryIsOvertakenOnlyByANewerMessageOfItsTopic(String topic, long number, boolean isOvertaken)
      throws Exception {
    createSubscriber("subscriber=shop");
    receive("stock", 1, "rejected");
    receive(topic, number, "handled");
    try (RawHttp first = stream("/messages/stream?subscriber=shop")) {
      first.lineFrom("id: 2");
      post("/subscribers/shop/rejections", "{\"position\":1,\"reason\":\"\"}");
      post("/subscribers/shop/ack", "{\"sequence\":2}");
    }

    post("/subscribers/shop/rejections/retry", "{\"all\":true}");

    var group =
        subscribe(SubscribeMessagesRequest.newBuilder().addTopics("*").setSubscriber("shop"))
            .next()
            .getGroups(0);
    assertThat(group.getMessages(0).getOvertaken()).isEqualTo(isOvertaken);
    assertThat(group.getOrder()).as("the order of a retried group").isEqualTo("next");
  }

  @Test
  void gapReachesTransactionStreamsThatAskForItWithoutALaterTransaction() throws Exception {
    String gap = "{\"after\":0,\"through\":0,\"cause\":\"absent\"}";
    try (RawHttp asking = stream("/transactions/stream?subscriber=erp&gaps=true");
        RawHttp released = stream("/transactions/stream")) {
      asking.lineFrom(":");
      released.lineFrom(":");

      node.store.addGap(0, 0, Gap.Cause.ABSENT);

      var responses =
          withToken(NodeServiceGrpc.newBlockingStub(channel))
              .withDeadlineAfter(60, TimeUnit.SECONDS)
              .subscribe(SubscribeRequest.newBuilder().setGaps(true).build());
      assertThat(responses.next().getGap().getCause()).isEqualTo("absent");
      assertThat(asking.lineFrom("data: ")).isEqualTo("data: " + gap);

      node.deliver("later".getBytes(UTF_8));

      assertThat(responses.next().getSequence()).isOne();
      assertThat(asking.lineFrom("data: ")).contains("hash", gap);
      assertThat(released.lineFrom("data: ")).contains("hash", gap);
    }
  }

  @Test
  void gapReachesReadersWithoutALaterMessageAndThatMessageStillHasIt() throws Exception {
    String gap = "{\"after\":0,\"through\":1,\"cause\":\"absent\"}";
    try (RawHttp asking =
            stream("/messages/stream?topics=orders&subscriber=erp&shared=true&gaps=true");
        RawHttp released = stream("/messages/stream?topics=orders")) {
      asking.lineFrom(":");
      released.lineFrom(":");

      node.store.addGap(0, 0, Gap.Cause.ABSENT);
      await().until(() -> !node.store.gaps().all().isEmpty());
      receive("news", 1, "other");

      assertThat(asking.lineFrom("data: ")).isEqualTo("data: " + gap);
      assertThat(get("/messages?topics=orders").path("gap")).hasToString(gap);
      assertThat(get("/subscribers").at("/subscribers/0/pendingGap")).hasToString(gap);
      assertThat(
              subscribe(
                      SubscribeMessagesRequest.newBuilder()
                          .addTopics("orders")
                          .setAfter(0)
                          .setGaps(true))
                  .next()
                  .getGap()
                  .getCause())
          .isEqualTo("absent");

      receive("orders", 1, "later");

      assertThat(asking.lineFrom("data: ")).contains("later", gap);
      assertThat(released.lineFrom("data: ")).contains("later", gap);
      post("/subscribers/erp/ack", "{\"sequences\":[3]}");
    }
    assertThat(get("/messages?topics=orders").has("gap")).isFalse();
    assertThat(get("/subscribers").at("/subscribers/0").has("pendingGap")).isFalse();
  }

  @ParameterizedTest
  @CsvSource({"false, {\"sequence\":1}", "true, {\"sequences\":[1]}"})
  void acknowledgedMessageIsNotRepeatedAfterACrash(boolean isShared, String acknowledgement)
      throws Exception {
    try (RawHttp stream = stream("/messages/stream?subscriber=shop&shared=" + isShared)) {
      stream.lineFrom(":");
      receive("stock", 1, "handled");
      stream.lineFrom("id: 1");
      post("/subscribers/shop/ack", acknowledgement);
    }

    try (ApiTestNode restarted = node.afterCrash(_ -> true)) {
      restarted.deliver(envelope(MILL, "", "stock", 2, "new"));
      var query =
          new MessageQuery(
              MessageQuery.select("*", false),
              new StartPoint.Newest(),
              Optional.of("shop"),
              Optional.empty());
      try (Feed feed =
          restarted
              .services()
              .subscriptions()
              .read(ShareOwner.EMBEDDED, restarted.services().messages(), query)
              .feed()) {
        assertThat(
                feed.next(Duration.ofSeconds(30)).getFirst().message().orElseThrow().firstNumber())
            .isEqualTo(2);
      }
    }
  }

  @Test
  void onlyTheFirstMessageOfAnOlderStreamSaysThatItBeganEarlier() throws Exception {
    receive("prices", 501, "first");
    receive("prices", 502, "second");

    assertThat(
            subscribe(SubscribeMessagesRequest.newBuilder().addTopics("*").setAfter(0))
                .next()
                .getGroups(0)
                .getMessages(0)
                .getBeganEarlier())
        .isTrue();
    assertThat(awaitMessages("", 2)).map(it -> it.has("beganEarlier")).containsExactly(true, false);
  }

  @ParameterizedTest
  @CsvSource({"false, \"sequence\":1", "true, \"sequences\":[1]"})
  void acknowledgementFromBeforeARewindDoesNotUndoIt(boolean isShared, String member)
      throws Exception {
    createSubscriber("subscriber=shop");
    receive("stock", 1, "5");
    awaitMessages("", 1);
    node.services().subscriberControl().move("shop", new StartPoint.After(0, ""));

    try (RawHttp again = stream("/messages/stream?subscriber=shop&shared=" + isShared)) {
      again.lineFrom("id: 1");

      post("/subscribers/shop/ack?rewoundAt=0", "{" + member + "}");
      if (isShared) {
        var request =
            AcknowledgeRequest.newBuilder().setSubscriber("shop").addSequences(1).setRewoundAt(0);
        var _ = withToken(NodeServiceGrpc.newBlockingStub(channel)).acknowledge(request.build());
      }

      assertThat(get("/subscribers").at("/subscribers/0/behind").asInt()).isEqualTo(1);
      assertThat(post("/subscribers/shop/ack", "{" + member + "}").path("acknowledged").asInt())
          .as("the cursor after an acknowledgement of a released program")
          .isEqualTo(1);
    }
  }

  /** This node signs positions 1 and 3, and the member "mill" position 2. */
  private void storeForeignAndTrustedPrices() throws Exception {
    var self = new EnvelopeSigner(TestKeys.pair("self"), new KnownSignatures()).id();
    node.members.put(self, new Origin(self, "north", Origin.Standing.MEMBER, true));
    node.members.put(MILL.id(), new Origin(MILL.id(), "mill", Origin.Standing.MEMBER, true));
    publish("prices", "foreign");
    receive("prices", 1, "trusted");
    publish("prices", "foreign");
    awaitMessages("topics=prices", 3);
  }

  @Test
  void filteredSubscriberGetsOnlyItsOriginAndIsNotBehind() throws Exception {
    storeForeignAndTrustedPrices();
    var request =
        SubscribeMessagesRequest.newBuilder()
            .addAllTopics(List.of("prices", "origin:mill", "key:valid"));

    assertThat(subscribe(request.setSubscriber("till").setAfter(0)).next().getGroupsList())
        .map(group -> group.getOrigin().getName())
        .containsExactly("mill");
    post("/subscribers/till/ack", "{\"sequence\":2}");
    assertThat(get("/subscribers").toString()).contains("\"behind\":0", "origin:mill");
    assertThat(get("/messages?topics=prices,origin:mill").findValuesAsString("text"))
        .containsExactly("trusted");
    assertThat(get("/messages/stream?topics=prices&subscriber=till").toString())
        .contains("BAD_SUBSCRIBER", "prices,origin:mill,key:valid");
  }

  @Test
  void retryDoesNotPassAFilterThatWasAddedAfterTheRejection() throws Exception {
    storeForeignAndTrustedPrices();
    createSubscriber("topics=prices&subscriber=till&after=0");
    post("/subscribers/till/skip", "{}");
    post("/subscribers/till/skip", "{}");
    post("/subscribers/till/topics", "{\"topics\":[\"prices\",\"origin:mill\",\"key:valid\"]}");
    post("/subscribers/till/rejections/retry", "{\"all\":true}");

    try (RawHttp again = stream("/messages/stream?subscriber=till")) {
      assertThat(again.lineFrom("data: ")).contains("trusted", "\"retry\":true");
    }
    assertThat(get("/subscribers/till/rejections").toString()).contains("excludes its signer");
  }

  @Test
  void shownStatusAgreesWithTheFilterWhateverIsLearnedLater() throws Exception {
    var mill = new Origin(MILL.id(), "mill", Origin.Standing.MEMBER, true);
    int number = 0;
    for (KeyValidity known :
        List.of(
            KeyValidity.UNKNOWN, KeyValidity.VALID, KeyValidity.VALID.then(0, KeyStatus.RETIRED))) {
      node.members.put(MILL.id(), mill.with(known));
      receive("prices", ++number, "tea");
      awaitMessages("topics=prices&accept=retired", number);
    }

    assertThat(get("/messages?topics=prices&accept=retired").findValuesAsString("keyStatus"))
        .containsExactly("unknown", "valid", "retired");
    assertThat(get("/messages?topics=prices,key:valid").findValuesAsString("keyStatus"))
        .containsExactly("valid");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void lateMessageOvertakesARetryUnlessItsKeyIsRetired(boolean isRetired) throws Exception {
    var mill = new Origin(MILL.id(), "mill", Origin.Standing.MEMBER, true);
    node.members.put(
        MILL.id(), isRetired ? mill.with(KeyValidity.VALID.then(1, KeyStatus.RETIRED)) : mill);
    receive("prices", 1, "genuine");
    receive("prices", 1, "forged");
    awaitMessages("topics=prices&accept=retired", 2);
    createSubscriber("topics=prices&subscriber=till&accept=late,retired");
    post("/subscribers/till/skip", "{}");
    post("/subscribers/till/skip", "{}");
    post("/subscribers/till/rejections/retry", "{\"all\":true}");

    try (RawHttp again = stream("/messages/stream?subscriber=till")) {
      String retry = again.lineFrom("data: ");
      assertThat(retry).contains("genuine");
      assertThat(retry.contains("\"overtaken\":true")).isEqualTo(!isRetired);
    }
  }

  @Test
  void filterThatCannotWorkIsRefused() throws Exception {
    String origin = "origin:" + MILL.id().hex();

    assertThat(get("/messages?topics=a,origin:mill").toString()).contains("no member 'mill'");

    assertThat(codeOf(get("/topics/waiting?topics=a," + origin))).isEqualTo("BAD_TOPIC");
  }

  /** Returns a topic of a bulk request. Each message is a letter for its key and one of payload. */
  private static String bulk(String topic, String... messages) {
    StringBuilder body =
        new StringBuilder("\0" + (char) topic.length() + topic + "\0" + (char) messages.length);
    for (String message : messages) {
      body.append("\0\1")
          .append(message.charAt(0))
          .append("\0\1\0\0\0\0\0\1")
          .append(message.charAt(1));
    }
    return body.toString();
  }

  @Test
  void bulkRequestKnowsKeysOfOtherRoutesAndStopsOnlyTheTopicThatFails() throws Exception {
    publish("orders", "1", "Idempotency-Key", "a");

    JsonNode topics =
        post("/messages", bulk("orders", "a1", "b2", "c3", "a9", "d4") + bulk("stock", "a5"))
            .path("topics");

    assertThat(
            topics
                .at("/0/published")
                .valueStream()
                .map(it -> it.path("count") + " " + it.path("already")))
        .containsExactly("1 true", "2 false");
    assertThat(codeOf(topics.at("/0/problem"))).isEqualTo("KEY_REUSED");
    assertThat(topics.at("/0/problem/detail").asString()).contains("key 'a'");
    assertThat(topics.at("/1/published")).hasSize(1);
    assertThat(publish("orders", "next").path("firstNumber").asInt()).isEqualTo(4);
  }

  @Test
  void bulkRequestNeedsTheRightOfEachTopic() throws Exception {
    token = SHOP_TOKEN;

    JsonNode topics = post("/messages", bulk("stock", "a1") + bulk("orders", "a1")).path("topics");

    assertThat(topics.at("/0/published")).isEmpty();
    assertThat(codeOf(topics.at("/0/problem"))).isEqualTo("MISSING_RIGHT");
    assertThat(topics.at("/1/published")).hasSize(1);
  }

  @Test
  void bulkResponseSaysWhenToRetryATemporaryRefusal() throws Exception {
    token = SHOP_TOKEN;
    node.refuse(Report.Refusal.DISK_LOW);

    JsonNode topics = post("/messages", bulk("stock", "a1") + bulk("orders", "a1")).path("topics");

    assertThat(topics.path(0).has("retryAfterSeconds")).isFalse();
    assertThat(codeOf(topics.at("/1/problem"))).isEqualTo("DISK_LOW");
    assertThat(topics.at("/1/retryAfterSeconds").asInt()).isEqualTo(60);
  }

  @Test
  void malformedBulkRequestPublishesNothing() throws Exception {
    String body = bulk("orders", "a1", "b2");
    for (int length = 0; length < body.length(); length++) {
      assertThat(codeOf(post("/messages", body.substring(0, length)))).isEqualTo("BAD_PARAMETER");
    }
    assertThat(codeOf(post("/messages", body, "Idempotency-Key", "a"))).isEqualTo("BAD_PARAMETER");
    assertThat(codeOf(post("/messages", body + body))).isEqualTo("BAD_PARAMETER");
    assertThat(codeOf(post("/messages", body + bulk("a b", "a1")))).isEqualTo("BAD_TOPIC");
    assertThat(publish("orders", "first").path("firstNumber").asInt()).isEqualTo(1);
  }

  @Test
  void rawStreamHasThePayloadAfterTheJson() throws Exception {
    publish("orders", "\"tea\"");
    try (RawHttp stream = stream("/messages/stream?after=0&raw=true")) {
      assertThat(stream.lineFrom("data: ")).doesNotContain("tea");
      assertThat(List.of(stream.line(), stream.line())).containsExactly("bytes: 5", "\"tea\"");
    }
  }
}
