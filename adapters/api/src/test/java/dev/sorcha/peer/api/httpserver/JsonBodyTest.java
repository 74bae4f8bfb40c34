package dev.sorcha.peer.api.httpserver;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import dev.sorcha.peer.api.service.ApiException;
import dev.sorcha.peer.api.service.ErrorCode;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class JsonBodyTest {

  private static JsonBody read(String json) {
    return JsonBody.of(json.getBytes(UTF_8), "{}", "hashes", "seconds", "all", "reason");
  }

  /** Reads all members like a route. */
  private static void use(JsonBody body) {
    body.texts("hashes");
    body.number("seconds");
    body.flag("all");
    body.text("reason");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      value = {
        "{\"Seconds\":3600}           | Seconds: unknown member",
        "{\"seconds\":\"3600\"}       | seconds: \"3600\" (expected: a whole number)",
        "{\"seconds\":1.5}            | seconds: 1.5 (expected",
        "{\"all\":\"true\"}           | all: \"true\" (expected: true or false)",
        "{\"reason\":7}               | reason: 7 (expected: a text)",
        "{\"hashes\":{\"a\":1}}       | hashes: {\"a\":1} (expected: a list of texts)",
        "{\"hashes\":[\"a\",7]}       | hashes: [\"a\",7] (expected",
        "{\"all\":false,\"all\":true} | duplicate member",
        "{} {}                        | invalid JSON",
        "[]                           | not a JSON object",
        "nonsense                     | invalid JSON"
      })
  void refusesAndNamesTheMember(String json, String said) {
    assertThatExceptionOfType(ApiException.class)
        .isThrownBy(() -> use(read(json)))
        .withMessageContaining(said)
        .returns(ErrorCode.BAD_PARAMETER, ApiException::code);
  }

  @Test
  void readsPresentMembers() {
    JsonBody body =
        read("{\"schema\":\"x/v1\",\"hashes\":[\"a\",\"b\"],\"seconds\":5,\"reason\":null}");

    assertThat(body.texts("hashes")).containsExactly("a", "b");
    assertThat(body.number("seconds")).contains(5L);
    assertThat(body.text("reason")).isEmpty();
    assertThat(body.flag("all")).isEmpty();
  }

  /** PowerShell writes a list of one this way. */
  @Test
  void singleTextIsAListOfOne() {
    assertThat(read("{\"hashes\":\"a\"}").texts("hashes")).isEqualTo(List.of("a"));
  }
}
