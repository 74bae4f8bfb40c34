package dev.sorcha.peer.app.input;

import static org.assertj.core.api.Assertions.assertThat;

import dev.sorcha.peer.core.model.TxId;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class DigitsTest {

  private static final TxId ID = TxId.hash("abc".getBytes(StandardCharsets.UTF_8));

  @ParameterizedTest
  @ValueSource(
      strings = {
        "HEX",
        " HEX\n",
        "'HEX'",
        "\"HEX\",",
        "\ufeffHEX\u00a0",
        "HEX  order.json",
        "HEX *inbox/HEX",
        "SHA256 (order.json) = HEX",
        "hash      HEX",
        "HEX@192.0.2.7:5001"
      })
  void findsAHashInSurroundingText(String text) {
    assertThat(Digits.ofHash(text.replace("HEX", ID.hex()))).hasValue(ID.hex());
    assertThat(Digits.ofPeer(text.replace("HEX", ID.hex().toUpperCase(java.util.Locale.ROOT))))
        .hasValue(ID.hex());
  }

  @Test
  void base64IsValidOnlyForTransactions() {
    String url = ID.base64().replace('+', '-').replace('/', '_').replace("=", "");

    assertThat(Digits.ofHash(ID.base64())).hasValue(ID.hex());
    assertThat(Digits.ofHash(" " + url + " ")).hasValue(ID.hex());
    assertThat(Digits.ofPeer(url)).isEmpty();
  }

  @Test
  void hashThatLooksLikeAnOptionBecomesHex() {
    assertThat(Digits.asArgument("-ICa_01pvs552r41vgxwi4kNfq-4QfEhMwZnt30uJZA"))
        .startsWith("f88")
        .hasSize(64);
    assertThat(Digits.asArgument("--data-dir")).isEqualTo("--data-dir");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        "abcde",
        "nobody",
        "--ouput",
        "ggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggg"
      })
  void otherTextHasNoDigits(String text) {
    assertThat(Digits.ofHash(text)).isEmpty();
  }
}
