package dev.sorcha.peer.api.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.sorcha.peer.api.ApiSamples;
import dev.sorcha.peer.api.ApiTestNode;
import dev.sorcha.peer.api.RawHttp;
import dev.sorcha.peer.core.boundary.Input;
import dev.sorcha.peer.core.boundary.NodeStatus;
import dev.sorcha.peer.core.boundary.Report;
import dev.sorcha.peer.core.model.PeerNames;
import dev.sorcha.peer.support.ApiClient;
import java.net.http.HttpResponse;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Tests the routes for the peer table. */
@Timeout(value = 60, unit = TimeUnit.SECONDS)
@Tag("system")
final class PeerRoutesIT {

  private static final JsonMapper JSON = new JsonMapper();

  @AutoClose private final ApiTestNode node = new ApiTestNode();
  private final HttpApi api = node.apis.http();
  private final ApiClient client = node.apis.client(api);

  @Test
  void returnsAllFactsAboutAPeer() throws Exception {
    assertThat(client.get("/api/v1/peers").body())
        .isEqualTo(
            "{\"schema\":\"peers/v1\",\"total\":1,\"failureThreshold\":3,\"peers\":[{\"id\":\""
                + ApiSamples.OTHER.hex()
                + "\",\"address\":\"192.0.2.7:5001\",\"state\":\"online\",\"path\":\"stream out\","
                + "\"bootstrap\":true,\"verified\":true,\"distributes\":true,\"source\":\"192.0/16\","
                + "\"firstSeen\":1000,\"lastSeen\":1234,\"reachedAt\":1200,\"latencyMs\":0.412,\"failures\":2,\"lastFailure\":\"no"
                + " \\\"answer\\\"\",\"nextCheck\":null,\"ways\":[],"
                + "\"presence\":\"answers\",\"since\":null,\"latencyAt\":null,\"score\":0,"
                + "\"limits\":[],\"name\":\"\",\"nameCertified\":false,\"status\":\"online\",\"displayName\":\"\",\"linked\":true}],\"next\":null,\"absent\":[]}");
  }

  @Test
  void silentAndLostPeersHaveTheirLastSignOfLife() throws Exception {
    node.know(List.of(ApiSamples.silent(Instant.ofEpochMilli(2_000), Instant.ofEpochMilli(1_500))));
    node.miss(
        new NodeStatus.Absent(
            ApiSamples.away("01", Optional.empty(), 0).info(),
            NodeStatus.Presence.GONE,
            Instant.ofEpochMilli(3_000),
            4,
            Optional.empty(),
            Instant.ofEpochMilli(1_000),
            "Connection refused"));

    JsonNode page = json(client.get("/api/v1/peers"));
    JsonNode status = json(client.get("/api/v1/status"));

    assertThat(page.path("peers").get(0).toString())
        .contains("\"presence\":\"silent\",\"since\":2000,\"latencyAt\":1500");
    assertThat(page.path("absent").get(0).toString())
        .contains(
            "\"presence\":\"gone\",\"since\":3000",
            "\"firstSeen\":1000",
            "\"lastFailure\":\"Connection refused\"");
    assertThat(status.path("answering").asInt(-1)).isZero();
    assertThat(status.path("network").path("gone").asInt()).isEqualTo(1);
    assertThat(status.path("network").path("left").asInt(-1)).isZero();
    assertThat(status.path("title").asString()).isEqualTo("Healthy");
  }

  @Test
  void peersAndTheirEventsCarryNamesAndSayWhichAreCertified() throws Exception {
    var member = ApiSamples.away("01", Optional.empty(), 1);
    var stranger = ApiSamples.away("02", Optional.empty(), 0);
    node.know(List.of(member, stranger));
    node.monitor.addEvent("peer-up", "connected", "info", Map.of("peer", member.info().id().hex()));
    node.monitor.addEvent(
        "peer-up", "connected", "info", Map.of("peer", stranger.info().id().hex()));
    node.monitor.setNames(
        PeerNames.of(Map.of(member.info().id(), "lab"), Map.of(stranger.info().id(), "<b>")));

    JsonNode peers = json(client.get("/api/v1/peers")).path("peers");
    assertThat(peers.get(0).toString())
        .contains("\"name\":\"lab\",\"nameCertified\":true,\"status\":\"failing\"");
    assertThat(peers.get(1).toString()).contains("\"name\":\"<b>\",\"nameCertified\":false");
    assertThat(json(client.get("/api/v1/names")).path("names"))
        .extracting(row -> row.path("name").asString() + " " + row.path("certified"))
        .containsExactly("lab true", "<b> false");
    await()
        .untilAsserted(() ->
            assertThat(client.get("/api/v1/events").body())
                .contains("\"peerName\":\"lab\"", "\"claimedName\":\"<b>\""));
  }

  @Test
  void peerReachedBeforeTheStartIsUnverified() throws Exception {
    node.know(
        List.of(
            ApiSamples.away("01", Optional.of(ApiSamples.STARTED.plusSeconds(1)), 0),
            ApiSamples.away("02", Optional.of(ApiSamples.STARTED.minusSeconds(1)), 0),
            ApiSamples.away("03", Optional.of(ApiSamples.STARTED.plusSeconds(1)), 1),
            ApiSamples.away("04", Optional.empty(), 0),
            ApiSamples.away("05", Optional.empty(), 3)));

    assertThat(states(""))
        .containsExactly("online", "unverified", "failing", "unverified", "failing");
    assertThat(states("?state=failing")).containsExactly("failing", "failing");
    assertThat(states("?state=online")).containsExactly("online");
    assertThat(states("?state=")).hasSize(5);
  }

  private List<String> states(String query) throws Exception {
    List<String> states = new ArrayList<>();
    JsonNode page = json(client.get("/api/v1/peers" + query));
    page.path("peers").forEach(peer -> states.add(peer.path("state").asString()));
    assertThat(page.path("total").asInt()).isEqualTo(states.size());
    return states;
  }

  @Test
  void pagesContainEveryPeerOnce() throws Exception {
    List<NodeStatus.PeerView> peers = new ArrayList<>();
    for (int i = 450; i > 0; i--) {
      peers.add(ApiSamples.away("%04x".formatted(i), Optional.empty(), 0));
    }
    node.know(peers);

    List<Integer> sizes = new ArrayList<>();
    List<String> ids = new ArrayList<>();
    String after = "";
    do {
      JsonNode page = json(client.get("/api/v1/peers?after=" + after));
      assertThat(page.path("total").asInt()).isEqualTo(450);
      sizes.add(page.path("peers").size());
      page.path("peers").forEach(peer -> ids.add(peer.path("id").asString()));
      after = page.path("next").asString("");
    } while (!after.isEmpty());

    assertThat(sizes).containsExactly(200, 200, 50);
    assertThat(ids).hasSize(450).isSorted().doesNotHaveDuplicates();
    assertThat(json(client.get("/api/v1/peers?limit=450")).path("code").asString())
        .isEqualTo("BAD_PARAMETER");
    assertThat(json(client.get("/api/v1/peers?limit=7")).path("peers").size()).isEqualTo(7);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          state=banned | BAD_PARAMETER | state: banned (expected: one of online, failing, unverified)
          limit=0      | BAD_PARAMETER | limit: 0 (expected: 1..200)
          limit=-1     | BAD_PARAMETER | limit: -1 (expected: 1..200)
          limit=many   | BAD_PARAMETER | limit: many (expected: 1..200)
          limit=99999999999 | BAD_PARAMETER | (expected: 1..200)
          after=3      | BAD_CURSOR    | after: 3 (expected: 'next' of the previous page)
          """)
  void refusesInvalidQueries(String query, String code, String detail) throws Exception {
    assertProblem(client.get("/api/v1/peers?" + query), 400, code, detail);
  }

  @Test
  void refreshReturnsTheStartedChecks() throws Exception {
    node.core.answer(Input.RefreshAsked.class, _ -> new Report.Refreshing(1, 2));
    HttpResponse<String> answer = post("/api/v1/peers/refresh");

    assertThat(answer.statusCode()).isEqualTo(202);
    assertThat(answer.body())
        .isEqualTo("{\"schema\":\"peers-refresh/v1\",\"checks\":1,\"bootstrapDials\":2}");
  }

  @Test
  void removesAPeerOnce() throws Exception {
    String path = "/api/v1/peers/" + ApiSamples.OTHER.hex();

    HttpResponse<String> removed = delete(path);

    assertThat(removed.statusCode()).isEqualTo(200);
    assertThat(removed.body())
        .isEqualTo("{\"schema\":\"peer-removal/v1\",\"id\":\"" + ApiSamples.OTHER.hex() + "\"}");
    assertProblem(
        delete(path), 404, "NO_SUCH_PEER", ApiSamples.OTHER.hex() + " is unknown to this node");
    assertThat(json(client.get("/api/v1/peers")).path("total").asInt()).isZero();
  }

  @ParameterizedTest
  @ValueSource(strings = {"bbbbbb", "refresh", "BBBB", "%20", "..%2Fstatus"})
  void invalidIdRemovesNothing(String id) throws Exception {
    assertProblem(
        delete("/api/v1/peers/" + id), 400, "BAD_PEER_ID", "(expected: 64 lower-case hex digits)");
    assertThat(json(client.get("/api/v1/peers")).path("total").asInt()).isEqualTo(1);
  }

  @Test
  void requiresTokenAndHost() throws Exception {
    String target = "/api/v1/peers/" + ApiSamples.OTHER.hex() + " HTTP/1.1";
    String host = "Host: 127.0.0.1:" + api.port();
    String authorization = "Authorization: Bearer " + node.apis.token();

    assertThat(RawHttp.exchange(api.port(), "DELETE " + target, host))
        .startsWith("HTTP/1.1 401 ")
        .contains("\"code\":\"UNAUTHORIZED\"");
    assertThat(RawHttp.exchange(api.port(), "DELETE " + target, "Host: evil.test", authorization))
        .startsWith("HTTP/1.1 421 ");
    assertThat(
            RawHttp.exchange(
                api.port(), "DELETE " + target, host, "Origin: http://evil.test", authorization))
        .startsWith("HTTP/1.1 403 ");
    assertThat(RawHttp.exchange(api.port(), "POST /api/v1/peers/refresh HTTP/1.1", host))
        .startsWith("HTTP/1.1 401 ");
    assertProblem(client.get("/api/v1/peers/refresh"), 405, "METHOD_NOT_ALLOWED", "GET");
    assertThat(json(client.get("/api/v1/peers")).path("total").asInt()).isEqualTo(1);
  }

  @Test
  void reportsABusyNode() throws Exception {
    node.core.overload();

    assertProblem(client.get("/api/v1/peers"), 503, "BUSY", "busy");
  }

  private static void assertProblem(
      HttpResponse<String> answer, int status, String code, String detail) {
    assertThat(answer.statusCode()).as(answer.body()).isEqualTo(status);
    assertThat(answer.headers().firstValue("Content-Type")).contains("application/problem+json");
    assertThat(json(answer).path("code").asString()).isEqualTo(code);
    assertThat(json(answer).path("detail").asString()).contains(detail);
  }

  private HttpResponse<String> post(String path) throws Exception {
    return client.post(path, "");
  }

  private HttpResponse<String> delete(String path) throws Exception {
    return client.send(client.request(path).DELETE());
  }

  private static JsonNode json(HttpResponse<String> answer) {
    return JSON.readTree(answer.body());
  }
}
