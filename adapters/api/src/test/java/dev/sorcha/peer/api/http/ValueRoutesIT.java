package dev.sorcha.peer.api.http;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import dev.sorcha.peer.api.ApiTestNode;
import dev.sorcha.peer.api.RawHttp;
import dev.sorcha.peer.api.auth.Grant;
import dev.sorcha.peer.api.auth.TokenFile;
import dev.sorcha.peer.api.service.BodyMemory;
import dev.sorcha.peer.api.service.values.ValueTables;
import dev.sorcha.peer.core.model.LeafRights;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.support.ApiClient;
import dev.sorcha.peer.support.TestKeys;
import dev.sorcha.peer.topics.envelope.Envelope;
import dev.sorcha.peer.topics.envelope.EnvelopeHeader;
import dev.sorcha.peer.topics.envelope.EnvelopeSigner;
import dev.sorcha.peer.topics.envelope.KnownSignatures;
import dev.sorcha.peer.topics.envelope.MessageBatch;
import dev.sorcha.peer.topics.envelope.MessageContent;
import dev.sorcha.peer.topics.envelope.MessageMarks;
import dev.sorcha.peer.topics.order.Origin;
import java.io.IOException;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Tests the routes for tables of values, on a real store. */
@Timeout(120)
final class ValueRoutesIT {

  private static final EnvelopeSigner MILL =
      new EnvelopeSigner(TestKeys.pair("mill"), new KnownSignatures());
  private static final String SHOP_TOKEN = TokenFile.newToken();
  private static final String WRITER_TOKEN = TokenFile.newToken();

  @AutoClose private final ApiTestNode node = ApiTestNode.withValues("prices", "stock.*");
  private final BodyMemory memory = new BodyMemory(10 << 20);
  private HttpApi http;
  private ApiClient client;

  @BeforeEach
  void open() throws IOException {
    TokenFile.add(
        node.apis.tokenFile(), Grant.of("shop", "publish:stock.eu,read:stock.*", SHOP_TOKEN));
    TokenFile.add(node.apis.tokenFile(), Grant.of("writer", "publish:prices", WRITER_TOKEN));
    http = node.apis.http(memory);
    client = ApiClient.at(http.uri() + "/api/v1/values").withToken(node.apis.token());
  }

  /** Sends JSON that is written with apostrophes. */
  private JsonNode call(String method, String path, String body) throws Exception {
    return json(client.call(method, path, body.replace('\'', '"')));
  }

  private JsonNode get(String path) throws Exception {
    return json(client.get(path));
  }

  private static JsonNode json(HttpResponse<String> response) {
    return JsonMapper.shared().readTree(response.body());
  }

  private static String shown(JsonNode json, String... members) {
    return Stream.of(members)
        .map(member -> json.path(member).toString().replace("\"", ""))
        .collect(Collectors.joining(" "));
  }

  private static String counts(JsonNode written) {
    return shown(written, "added", "changed", "deleted", "keys", "published");
  }

  private static String problem(JsonNode problem) {
    return shown(problem, "status", "code", "detail");
  }

  /** Stores a message of the mill's table, as if a peer had sent it. */
  private void receive(long version, long base, String values) {
    node.members.put(MILL.id(), new Origin(MILL.id(), "mill", Origin.Standing.MEMBER, true));
    node.deliver(envelope("prices", version, base, values));
  }

  private static byte[] envelope(String topic, long version, long base, String values) {
    return envelope(new EnvelopeHeader(topic, 1, 1, 0, 0, 1, 0), version, base, values);
  }

  private static byte[] envelope(EnvelopeHeader header, long version, long base, String values) {
    var marks = new MessageMarks(0, version, base);
    var message = new MessageContent(ByteString.copyFromUtf8(values), Map.of(), marks);
    return Envelope.seal("", header, List.of(new MessageBatch("", "", List.of(message))), MILL)
        .bytes();
  }

  @Test
  void writesAreCountedAndReadBack() throws Exception {
    String table = "{'values':{'tea':'250','milk':'','logo':{'data':'/w=='}}}";
    assertThat(counts(call("PUT", "/prices?dryRun=true", table))).isEqualTo("3 0 0 3 false");
    assertThat(problem(get("/prices"))).startsWith("404 TABLE_UNKNOWN");
    assertThat(counts(call("PUT", "/prices", table))).isEqualTo("3 0 0 3 true");
    String change = "{'values':{'tea':'270','milk':null,'a+ü':'1','absent':null}}";
    assertThat(counts(call("PATCH", "/prices", change))).isEqualTo("1 1 1 3 true");
    assertThat(counts(call("PATCH", "/prices", change))).isEqualTo("0 0 0 3 false");

    assertThat(shown(get("/prices"), "schema", "complete", "keys", "values"))
        .isEqualTo("values/v1 true 3 {a+ü:1,logo:{data:/w==},tea:270}");
    assertThat(shown(get("/prices?key=a%2B%C3%BC"), "keys", "values")).isEqualTo("3 {a+ü:1}");
    assertThat(shown(get("/prices?key=milk"), "keys", "values")).isEqualTo("3 {}");
    assertThat(shown(get("").at("/tables/0"), "topic", "keys", "role")).isEqualTo("prices 3 owner");
  }

  @Test
  void readerLearnsThatATableIsUnknownOrIncomplete() throws Exception {
    receive(5, 0, "{\"tea\":\"250\"}");
    String etag = get("/prices?origin=mill&after=none").required("etag").asString();
    receive(20, 10, "{\"tea\":\"270\"}");

    JsonNode partial = get("/prices?origin=mill&after=" + etag);

    assertThat(shown(partial, "complete", "values")).isEqualTo("false {tea:270}");
    assertThat(problem(get("/prices"))).startsWith("404 TABLE_UNKNOWN").endsWith(": mill");
    assertThat(problem(get("/prices?origin=farm"))).startsWith("404 TABLE_UNKNOWN");
    assertThat(problem(get("/prices?origin="))).startsWith("400 BAD_PARAMETER origin");
    assertThat(problem(call("PATCH", "/prices", "{'values':{}}")))
        .startsWith("409 NOT_OWNER")
        .contains("values replace prices");
    assertThat(problem(get("/orders"))).startsWith("409 VALUES_OFF").contains("Topics.Values");
    assertThat(problem(get("/stock.*"))).startsWith("400 BAD_TOPIC");
  }

  @Test
  void responseCanBeSentBackAndGetsAHigherVersion() throws Exception {
    long version = 4_000_000_000_000L;
    receive(version, 0, "{\"tea\":\"270\"}");
    String listing = client.get("/prices?origin=" + MILL.id().hex() + "&after=none").body();

    assertThat(call("PUT", "/prices", listing).path("version").asLong()).isEqualTo(version + 1);
  }

  @Test
  void waitingRequestEndsWithAChangeOrWithItsTime() throws Exception {
    assertThat(problem(get("/prices?after=none&wait=0"))).startsWith("404 TABLE_UNKNOWN");
    call("PUT", "/prices", "{'values':{'tea':'250'}}");
    String path = "/prices?after=" + get("/prices").path("etag").asString();
    assertThat(client.get(path + "&wait=1").statusCode()).isEqualTo(304);

    var waiting = client.sendAsync(client.request(path + "&wait=60"), BodyHandlers.ofString());
    await().until(() -> http.watches() == 1);
    call("PUT", "/stock.eu", "{'values':{}}");
    call("PATCH", "/prices", "{'values':{'tea':'270'}}");

    assertThat(shown(json(waiting.get()), "values")).isEqualTo("{tea:270}");
  }

  @Test
  void watcherThatAsksForChangesGetsOnlyThoseSinceItsEtag() throws Exception {
    call("PUT", "/prices", "{'values':{'milk':'1','salt':'2','tea':'3'}}");
    String etag = get("/prices").path("etag").asString();
    call("PATCH", "/prices", "{'values':{'tea':'4','salt':null}}");
    call("PUT", "/stock.eu", "{'values':{'milk':'9'}}");
    call("PUT", "/prices", "{'values':{'jam':'5','milk':'1','tea':'4'}}");

    JsonNode changes = get("/prices?changes=true&after=" + etag);

    assertThat(shown(changes, "base", "keys", "deleted", "values"))
        .isEqualTo(etag + " 3 [salt] {jam:5,tea:4}");
    assertThat(changes.path("etag")).isEqualTo(get("/prices").path("etag"));
    for (String whole : List.of("after=" + etag, "changes=true&after=forgotten", "changes=true")) {
      assertThat(shown(get("/prices?" + whole), "base", "deleted", "values").strip())
          .isEqualTo("{jam:5,milk:1,tea:4}");
    }
    assertThat(problem(call("PUT", "/prices", changes.toString()))).contains("base: unknown");
  }

  @Test
  void largeChangeOfALargerTableComesAloneAndKeepsNoMemory() throws Exception {
    call("PUT", "/prices", tableOf(3, BodyMemory.SMALL));
    String etag = get("/prices").path("etag").asString();
    call("PATCH", "/prices", tableOf(1, BodyMemory.SMALL + 1));

    assertThat(get("/prices?changes=true&after=" + etag).path("values").propertyNames())
        .containsExactly("0");
    await().until(() -> memory.used() == 0);
  }

  @Test
  void confirmationEndsOnlyTheWaitOfAWatcherThatNamesItsTime() throws Exception {
    receive(5, 0, "{\"tea\":\"250\"}");
    JsonNode first = get("/prices?origin=mill&after=none");
    String etag = first.required("etag").asString();
    String path = "/prices?origin=mill&after=" + etag;
    String news = path + "&changes=true&confirmedAt=" + first.required("confirmedAt");
    var waiting = client.sendAsync(client.request(news + "&wait=20"), BodyHandlers.ofString());
    await().until(() -> http.watches() == 1);

    node.deliver(
        envelope(new EnvelopeHeader("prices", 1, 2, 0, 0, 7, 1), 5, 0, "{\"tea\":\"250\"}"));

    assertThat(shown(json(waiting.get()), "confirmedAt", "etag", "base", "deleted", "values"))
        .isEqualTo("7 %s %s [] {}", etag, etag);
    assertThat(client.get(path + "&wait=0").statusCode()).isEqualTo(304);
  }

  @Test
  void ownWriteHasItsSignedTimeAtOnceSoThatNoConfirmationFollows() throws Exception {
    List<Long> confirmed = new ArrayList<>();
    for (String method : List.of("PUT", "PATCH", "PATCH", "PATCH")) {
      call(method, "/prices", tableOf(2_000, confirmed.size()));
      confirmed.add(get("/prices?key=0").required("confirmedAt").asLong());
    }
    await().until(() -> node.topics.lastPosition() == confirmed.size());

    ApiClient api = ApiClient.at(http.uri() + "/api/v1").withToken(node.apis.token());
    assertThat(json(api.get("/messages?topics=prices")).findValues("publishedAt"))
        .map(JsonNode::asLong)
        .isEqualTo(confirmed);
  }

  @Test
  void waitingWatchesHaveTheirOwnLimitAndLeaveTheStreamsToSubscribers() throws Exception {
    List<RawHttp> open = new ArrayList<>();
    try {
      String watch = "GET /api/v1/values/prices?after=none&wait=60 HTTP/1.1";
      while (open.size() < HttpApi.MAX_WATCHES) {
        open.add(node.apis.begin(http, node.apis.token(), watch));
      }
      await().until(() -> http.watches() == HttpApi.MAX_WATCHES);
      assertThat(problem(get("/prices?after=none"))).startsWith("429 TOO_MANY_STREAMS");

      String stream = "GET /api/v1/messages/stream?subscriber=bridge&topics=orders HTTP/1.1";
      open.add(node.apis.begin(http, node.apis.token(), stream));

      assertThat(open.getLast().lineFrom("HTTP/1.1")).contains("200");
    } finally {
      for (RawHttp request : open) {
        request.close();
      }
    }
  }

  @Test
  void tokenReachesOnlyItsTopics() throws Exception {
    call("PUT", "/prices", "{'values':{'tea':'250'}}");
    client = ApiClient.at(http.uri() + "/api/v1/values").withToken(SHOP_TOKEN);

    assertThat(counts(call("PUT", "/stock.eu", "{'values':{}}"))).isEqualTo("0 0 0 0 true");

    assertThat(problem(call("PUT", "/stock.us", "{'values':{}}"))).startsWith("403");
    assertThat(problem(call("PATCH", "/prices", "{'values':{}}"))).startsWith("403");
    assertThat(problem(get("/prices"))).startsWith("403");
    assertThat(get("").findValuesAsString("topic")).containsExactly("stock.eu");
    assertThat(shown(get(""), "patterns")).isEqualTo("[stock.*]");
  }

  @Test
  void dryRunNeedsTheRightToRead() throws Exception {
    String pin = "{'values':{'pin':'4711'}}";
    call("PUT", "/prices", pin);
    client = ApiClient.at(http.uri() + "/api/v1/values").withToken(WRITER_TOKEN);

    for (String method : List.of("PUT", "PATCH")) {
      assertThat(problem(call(method, "/prices?dryRun=true", pin)))
          .startsWith("403 MISSING_RIGHT")
          .contains("read:prices");
    }
    assertThat(call("PUT", "/prices", pin).path("published").asBoolean()).isTrue();
    client = ApiClient.at(http.uri() + "/api/v1/values").withToken(SHOP_TOKEN);
    assertThat(counts(call("PUT", "/stock.eu?dryRun=true", pin))).isEqualTo("1 0 0 1 false");
  }

  @Test
  void onlyAnOperatorDropsATable() throws Exception {
    ApiClient shop = ApiClient.at(http.uri() + "/api/v1/values").withToken(SHOP_TOKEN);
    call("PUT", "/stock.eu", "{'values':{'tea':'3'}}");
    receive(5, 0, "{\"tea\":\"250\"}");
    assertThat(get("/prices?origin=mill&after=none").path("keys").asInt()).isEqualTo(1);
    assertThat(shop.call("DELETE", "/stock.eu", "").statusCode()).isEqualTo(403);
    assertThat(problem(call("DELETE", "/stock.eu?key=tea", ""))).contains("unknown parameter");
    assertThat(problem(call("DELETE", "/stock.eu?origin=farm", ""))).startsWith("404");

    assertThat(counts(call("DELETE", "/stock.eu", ""))).isEqualTo("0 0 1 0 true");
    assertThat(counts(call("DELETE", "/prices?origin=mill", ""))).isEqualTo("0 0 1 0 false");

    assertThat(get("").path("tables")).isEmpty();
    assertThat(problem(call("DELETE", "/stock.eu", ""))).startsWith("404 TABLE_UNKNOWN");
  }

  @Test
  void invalidRequestsNameTheirFaultAndWriteNothing() throws Exception {
    Map<String, String> faults =
        Map.of(
            "", "not a JSON object",
            "{}", "values: missing",
            "{'tea':'1'}", "tea: unknown member",
            "{'values':{'tea':270}}", "'tea': value (expected: a string",
            "{'values':{'tea':null}}", "'tea' is null",
            "{'values':{'tea':'1','tea':'2'}}", "'tea' is given twice",
            "{'values':{'a':'1'},'values':{}}", "values: given twice",
            "{'values':{'tea':'1'}", "invalid JSON",
            "{'values':{}}{}", "more follows",
            "{'values':{},'version':-1}", "version: -1");
    for (var fault : faults.entrySet()) {
      assertThat(problem(call("PUT", "/prices", fault.getKey())))
          .startsWith("400 BAD_PARAMETER")
          .contains(fault.getValue());
    }
    assertThat(problem(call("PUT", "/prices?dry-run=true", "{'values':{}}")))
        .contains("dry-run: unknown parameter");
    var latin = BodyPublishers.ofString("{\"values\":{\"tea\":\"é\"}}", ISO_8859_1);
    assertThat(problem(json(client.send(client.request("/prices").PUT(latin))))).contains("UTF-8");
    assertThat(problem(get("?after=x"))).startsWith("400 BAD_CURSOR");
    assertThat(get("").path("tables")).isEmpty();
  }

  @Test
  @Tag("system")
  void largeTablePassesAndALargerOneIsRefusedWithoutKeepingMemory() throws Exception {
    assertThat(counts(call("PUT", "/prices", tableOf(5, 1 << 20)))).isEqualTo("5 0 0 5 true");

    assertThat(get("/prices").path("values")).hasSize(5);
    assertThat(get("/prices?key=3").at("/values/3").asString()).hasSize(1 << 20);
    for (String body : List.of(tableOf(9, 1 << 20), tableOf(1, 3 << 20), tableOf(250_001, 0))) {
      assertThat(problem(call("PUT", "/prices", body))).startsWith("413 TOO_LARGE");
    }
    await().until(() -> memory.used() == 0);
  }

  private static String tableOf(int keys, int valueBytes) {
    return IntStream.range(0, keys)
        .mapToObj(key -> "'" + key + "':'" + "x".repeat(valueBytes) + "'")
        .collect(Collectors.joining(",", "{'values':{", "}}"));
  }

  @Test
  @Tag("system")
  void listOfTablesContinuesOnItsNextPage() throws Exception {
    node.deliver(
        IntStream.rangeClosed(0, ValueTables.PAGE_TABLES)
            .mapToObj(i -> envelope("stock." + (1_000 + i), 10, 0, "{}"))
            .toList());
    await().until(() -> get("/stock.1500?after=none&origin=" + MILL.id().hex()).has("etag"));

    JsonNode first = get("");
    JsonNode last = get("?after=" + first.path("next").asString());

    assertThat(first.path("tables")).hasSize(ValueTables.PAGE_TABLES);
    assertThat(last.findValuesAsString("topic")).containsExactly("stock.1500");
    assertThat(last.has("next")).isFalse();
  }

  @Test
  void tableIsReadInPagesAndByTheStartOfItsKeys() throws Exception {
    call("PUT", "/prices", "{'values':{'a':'1','tea':'2','tea.green':'3','teb':'4','ü':'5'}}");

    assertThat(shown(get("/prices?limit=2"), "keys", "values", "next"))
        .isEqualTo("5 {a:1,tea:2} tea.green");
    assertThat(shown(get("/prices?limit=3&from=tea.green"), "values", "next"))
        .isEqualTo("{tea.green:3,teb:4,ü:5} ");
    assertThat(shown(get("/prices?prefix=tea"), "values", "next"))
        .isEqualTo("{tea:2,tea.green:3} ");
    assertThat(shown(get("/prices?prefix=tea&from=a&limit=1"), "values", "next"))
        .isEqualTo("{tea:2} tea.green");
    assertThat(problem(get("/prices?limit=1&key=a"))).startsWith("400 BAD_PARAMETER");

    call("PUT", "/prices", tableOf(3, 200_000));
    assertThat(get("/prices?limit=3").path("next").asString()).isEqualTo("2");
  }

  @Test
  void leafWithoutTheRightToATableIsToldSo() throws Exception {
    node.members.put(MILL.id(), new Origin(MILL.id(), "mill", Origin.Standing.MEMBER, true));
    call("PUT", "/stock.eu", "{'values':{}}");
    PeerId self = new PeerId(get("/stock.eu").at("/origin/id").asString());
    node.members.put(
        self,
        new Origin(self, "shop", Origin.Standing.MEMBER, true)
            .asLeaf(Optional.of(new LeafRights(List.of("stock.eu"), List.of()))));

    assertThat(problem(get("/prices?origin=mill")))
        .contains("TABLE_UNKNOWN", "sorcha-peer network rights shop --add-receive prices");
    assertThat(problem(get("/stock.eu?origin=mill"))).contains("no table stock.eu of mill yet");
    assertThat(shown(get(""), "unreceived")).isEqualTo("[prices]");
  }
}
