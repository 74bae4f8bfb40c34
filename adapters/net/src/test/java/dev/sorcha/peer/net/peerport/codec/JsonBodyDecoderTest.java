package dev.sorcha.peer.net.peerport.codec;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayOutputStream;
import java.util.Arrays;
import java.util.HexFormat;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class JsonBodyDecoderTest {

  /** Single quotes stand for double ones. */
  private static String decoded(String json, int partBytes) throws MalformedMessageException {
    byte[] bytes = json.replace('\'', '"').getBytes(UTF_8);
    JsonBodyDecoder decoder = new JsonBodyDecoder();
    ByteArrayOutputStream body = new ByteArrayOutputStream();
    for (int at = 0; at < bytes.length; at += partBytes) {
      body.writeBytes(
          decoder.decode(Arrays.copyOfRange(bytes, at, Math.min(bytes.length, at + partBytes))));
    }
    return HexFormat.of().formatHex(body.toByteArray());
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "{'transactionHash':'AAAA','transactionData':'+/8BAg==','found':true}",
        "{ 'TransactionData' : '\\u002B\\/8BAg==' }",
        "{'transaction_data':'-_8BAg'}",
        "{'a':{'transactionData':'AAAA'},'b':'\\'transactionData\\':','transactionData':'+/8BAg=='}"
      })
  void findsTheBodyWhereverTheMessageIsCut(String json) throws Exception {
    for (int partBytes = 1; partBytes <= json.length(); partBytes++) {
      assertThat(decoded(json, partBytes)).isEqualTo("fbff0102");
    }
  }

  @Test
  void messageWithoutABodyYieldsNothing() throws Exception {
    assertThat(decoded("{'transactionData':null,'transactionHash':'AAAA'}", 7)).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(strings = {"A", "AA!A", "AA\\nA", "AA\\u00zzA", "AA\\u0141A", "AA==AAAA"})
  void refusesInvalidBase64(String data) {
    assertThatThrownBy(() -> decoded("{'transactionData':'" + data + "'}", 100))
        .isInstanceOf(MalformedMessageException.class);
  }

  @Test
  void limitsEverythingButTheBody() {
    assertThatThrownBy(() -> decoded("{'other':'" + "A".repeat(5_000), 100))
        .hasMessageContaining("more than 4096 bytes besides transactionData");
  }
}
