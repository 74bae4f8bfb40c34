package dev.sorcha.peer.api.http;

import static org.assertj.core.api.Assertions.assertThat;

import dev.sorcha.peer.api.ApiSamples;
import dev.sorcha.peer.api.ApiTestNode;
import dev.sorcha.peer.core.boundary.Input;
import dev.sorcha.peer.core.boundary.Report;
import dev.sorcha.peer.support.ApiClient;
import java.net.http.HttpResponse;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the routes for bans. */
@Timeout(value = 60, unit = TimeUnit.SECONDS)
@Tag("system")
final class BanRoutesIT {

  private static final String OTHER = ApiSamples.OTHER.hex();

  @AutoClose private final ApiTestNode node = new ApiTestNode();
  private final HttpApi api = node.apis.http();

  private HttpResponse<String> call(String method, String path, String body) throws Exception {
    return ApiClient.at(api.uri() + "/api/v1/")
        .withToken(node.apis.token())
        .call(method, path, body);
  }

  @Test
  void aPeerIsBannedListedAndUnbanned() throws Exception {
    String row =
        "{\"id\":\"%s\",\"address\":\"\",\"reason\":\"floods\",\"since\":5000,\"until\":65000,\"byOperator\":true,\"number\":0,\"range\":\"\",\"name\":\"\",\"nameCertified\":false}"
            .formatted(OTHER);

    assertThat(
            call("POST", "peers/" + OTHER + "/ban", "{\"seconds\":60,\"reason\":\" floods \"}")
                .body())
        .isEqualTo("{\"schema\":\"ban/v1\",\"ban\":" + row + "}");
    assertThat(call("GET", "bans", "").body())
        .isEqualTo("{\"schema\":\"bans/v1\",\"bans\":[" + row + "]}");
    assertThat(call("DELETE", "peers/" + OTHER + "/ban", "").body())
        .isEqualTo("{\"schema\":\"unban/v1\",\"id\":\"" + OTHER + "\"}");
    assertThat(call("DELETE", "peers/" + OTHER + "/ban", ""))
        .returns(404, HttpResponse::statusCode)
        .satisfies(answer -> assertThat(answer.body()).contains("NO_SUCH_BAN"));
  }

  @Test
  void banWithoutATimeIsPermanent() throws Exception {
    assertThat(call("POST", "peers/" + OTHER + "/ban", "{}").body())
        .contains("\"reason\":\"\",\"since\":5000,\"until\":null");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        "[]",
        "nonsense",
        "{\"seconds\":0}",
        "{\"seconds\":-5}",
        "{\"seconds\":1.5}",
        "{\"seconds\":\"60\"}",
        "{\"seconds\":99999999999}",
        "{\"reason\":\"two\\nlines\"}"
      })
  void invalidBanIsRefused(String body) throws Exception {
    assertThat(call("POST", "peers/" + OTHER + "/ban", body))
        .returns(400, HttpResponse::statusCode)
        .satisfies(answer -> assertThat(answer.body()).contains("BAD_PARAMETER"));
  }

  @Test
  void refusesOwnIdInvalidIdAndLongReason() throws Exception {
    String self = ApiSamples.SELF.hex();
    String longest = "{\"reason\":\"" + "x".repeat(201) + "\"}";

    assertThat(call("POST", "peers/" + self + "/ban", "{}").body()).contains("BAD_PEER_ID");
    assertThat(call("POST", "peers/nonsense/ban", "{}").body()).contains("BAD_PEER_ID");
    assertThat(call("POST", "peers/" + OTHER + "/ban", longest).body()).contains("BAD_PARAMETER");
    assertThat(call("POST", "peers/" + OTHER + "/ban", " ".repeat(3_000)).body())
        .contains("TOO_LARGE");
  }

  @Test
  void refusesBansAboveTheLimit() throws Exception {
    for (char digit : new char[] {'1', '2'}) {
      String id = String.valueOf(digit).repeat(64);
      assertThat(call("POST", "peers/" + id + "/ban", "{}").statusCode()).isEqualTo(200);
    }
    node.core.answer(Input.BanAsked.class, _ -> new Report.Bans(List.of(), false));
    assertThat(call("POST", "peers/" + "3".repeat(64) + "/ban", "{}").body())
        .contains("TOO_MANY_BANS");
  }
}
