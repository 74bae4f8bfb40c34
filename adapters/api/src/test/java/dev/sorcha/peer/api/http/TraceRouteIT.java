package dev.sorcha.peer.api.http;

import static org.assertj.core.api.Assertions.assertThat;

import dev.sorcha.peer.api.ApiSamples;
import dev.sorcha.peer.api.ApiTestNode;
import dev.sorcha.peer.base.facts.Trail;
import dev.sorcha.peer.core.boundary.HopState;
import dev.sorcha.peer.core.boundary.Input;
import dev.sorcha.peer.core.boundary.Report;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.model.TxId;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Timeout(value = 120, unit = TimeUnit.SECONDS)
final class TraceRouteIT {

  private static final Instant AT = Instant.ofEpochMilli(1_000).plusNanos(250_000);

  @AutoClose private final ApiTestNode node = new ApiTestNode();
  private final HttpApi api = node.apis.http(ApiTestNode.loopback(0), Duration.ofMillis(200));

  private String get(String hash) throws Exception {
    return get(hash, "trace");
  }

  private String get(String hash, String what) throws Exception {
    return node.apis.client(api).get("/api/v1/transactions/" + hash + "/" + what).body();
  }

  private static Trail.Step step(long millis, Trail.What what, String detail) {
    return new Trail.Step(AT.plusMillis(millis), what, Optional.of(ApiSamples.OTHER), detail);
  }

  @Test
  void showsArrivalAndHolders() throws Exception {
    byte[] body = {1, 2, 3};
    node.deliver(body);
    node.core.answer(Input.TraceAsked.class, asked -> ApiSamples.traced(asked.id()));
    node.monitor.setTrail(
        new Trail(
            List.of(
                step(0, Trail.What.HEARD, "announced"),
                step(2, Trail.What.ASKED, ""),
                step(5, Trail.What.ARRIVED, "3 bytes")),
            1));

    assertThat(get(TxId.hash(body).hex()))
        .contains(
            "\"schema\":\"trace/v1\"",
            "\"held\":true",
            "\"here\":{\"at\":1005.25,\"how\":\"asked\",\"from\":\""
                + ApiSamples.OTHER.hex()
                + "\",\"firstHeard\":1000.25}",
            "{\"at\":1002.25,\"what\":\"asked\",\"peer\":\"" + ApiSamples.OTHER.hex(),
            "\"more\":1",
            "\"has\":true,\"since\":1000.25,\"why\":\"announced\"");
  }

  @Test
  void showsWhyAPeerMayLackIt() throws Exception {
    node.monitor.setTrail(
        new Trail(
            List.of(step(0, Trail.What.TOLD, ""), step(1, Trail.What.DECLINED, "larger")), 0));

    assertThat(get(TxId.hash(new byte[] {9}).hex()))
        .contains("\"held\":false", "\"here\":null", "\"has\":false", "refused it: larger");
  }

  @Test
  void showsAnswersAndSilentPeers() throws Exception {
    node.core.answer(Input.TraceAsked.class, asked -> ApiSamples.traced(asked.id()));
    String other = ApiSamples.OTHER.hex();
    String hash = TxId.hash(new byte[] {9}).hex();

    assertThat(get(hash, "hops"))
        .startsWith(
            "{\"schema\":\"hops/v1\",\"hash\":\"%s\",\"hops\":[{\"peer\":\"%s\",\"state\":\"held\","
                    .formatted(hash, other)
                + "\"at\":2000.0,\"withinMs\":0.35,\"from\":\"%s\"}],\"silent\":[\"%s\"],"
                    .formatted(ApiSamples.SELF.hex(), other));
    assertThat(get("nonsense", "hops")).contains("BAD_HASH");
  }

  @ParameterizedTest
  @CsvSource({
    "FORGOTTEN, has, 2",
    "PRUNED, pruned, 2",
    "LACKS, lacks, 1",
    "INVALID, invalid, 1",
    "UNSHARED, unknown, 2"
  })
  void answerOfAPeerOverrulesItsAcknowledgement(HopState answer, String state, int reached)
      throws Exception {
    byte[] body = {1, 2, 3};
    node.deliver(body);
    node.core.answer(Input.StatusAsked.class, asked -> ApiSamples.offered(asked.id()));
    List<Report.Hop> hops =
        List.of(hop(ApiSamples.OTHER, answer), hop(ApiSamples.THIRD, HopState.FORGOTTEN));
    node.core.answer(
        Input.TraceAsked.class,
        asked -> new Report.Traced(asked.id(), hops, List.of(), List.of(), true));
    String row =
        "{\"id\":\"%s\",\"leaf\":false,\"linked\":true,\"state\":\"%s\""
            .formatted(ApiSamples.OTHER.hex(), state);

    for (String route : List.of("status", "trace", "hops")) {
      assertThat(get(TxId.hash(body).hex(), route)).contains(row);
    }
    assertThat(get(TxId.hash(body).hex(), "status")).contains("\"reached\":" + reached);
  }

  private static Report.Hop hop(PeerId peer, HopState state) {
    return new Report.Hop(peer, state, Optional.empty(), Duration.ZERO, Optional.empty(), "");
  }

  @Test
  void unknownTransactionIsNotFound() throws Exception {
    assertThat(get(TxId.hash(new byte[] {9}).hex())).contains("NOT_FOUND");
    assertThat(get("nonsense")).contains("BAD_HASH");
  }
}
