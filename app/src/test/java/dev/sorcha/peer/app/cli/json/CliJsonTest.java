package dev.sorcha.peer.app.cli.json;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class CliJsonTest {

  @Test
  void whatSomeReadersTakeForTheEndOfALineIsEscaped() {
    String text = "{\"a\":[99999999999999999999,1.5,null,\"\\u0000\\u2028\u00e9\"]}";

    assertThat(CliJson.text(CliJson.parse(text.getBytes(UTF_8)))).isEqualTo(text);
  }

  @ParameterizedTest
  @ValueSource(strings = {"{", "[1,]", "{\"a\":1} 2", "nul", "\"\u0001\"", "{'a':1}"})
  void malformedTextIsRefused(String text) {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> CliJson.parse(text.getBytes(UTF_8)))
        .withMessageStartingWith("not JSON: ");
  }

  @Test
  void lineBeginsWithItsSchema() {
    assertThat(CliJson.line(Map.of("b", 1L, "a", true, "schema", "x/v1", "c", new int[] {1})))
        .isEqualTo("{\"schema\":\"x/v1\",\"a\":true,\"b\":1,\"c\":[1]}");
  }
}
