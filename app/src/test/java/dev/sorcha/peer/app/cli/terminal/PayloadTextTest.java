package dev.sorcha.peer.app.cli.terminal;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.sorcha.peer.app.cli.json.CliJson;
import java.util.Map;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.node.JsonNodeFactory;

final class PayloadTextTest {

  /** An escape, a C1 control, a right-to-left override and an invisible tag. */
  private static final String HIDDEN = new String(new int[] {0x1b, 0x9b, 0x202e, 0xe0041}, 0, 4);

  private static String shown(byte[] payload) {
    return PayloadText.line(Map.of(), payload);
  }

  @Test
  void invisibleCharactersAreEscapedAndOthersStay() {
    assertThat(PayloadText.line(Map.of("to", HIDDEN), ("é😀\r\n" + HIDDEN).getBytes(UTF_8)))
        .isEqualTo(
            "[to=\\u001b\\u009b\\u202e\\udb40\\udc41] é😀\\r"
                + "\\n"
                + "\\u001b\\u009b\\u202e\\udb40\\udc41");
  }

  @Test
  void backslashDiffersFromAnEscape() {
    assertThat(shown("a\\nb\nc".getBytes(UTF_8))).isEqualTo("a\\\\nb\\nc");
  }

  @Test
  void wholePayloadIsShownAsSafeLinesOrInHex() {
    assertThat(PayloadText.lines("a\r\n\tb\u001b".getBytes(UTF_8)))
        .containsExactly("a", "    b\\u001b");
    assertThat(PayloadText.lines(new byte[] {0, 'A', -1}))
        .singleElement()
        .asString()
        .matches("00000000  00 41 ff +\\|\\.A\\.\\|");
    assertThat(PayloadText.lines(new byte[5_000]))
        .hasSize(257)
        .last()
        .asString()
        .contains("shortened");
  }

  @Test
  void jsonIsSafeForTerminalsAndKeepsItsValue() {
    String line =
        PayloadText.json("message/v1", JsonNodeFactory.instance.objectNode().put("text", HIDDEN));

    assertThat(line).matches("[ -~]+").startsWith("{\"schema\":\"message/v1\"");
    assertThat(CliJson.parse(line.getBytes(UTF_8)).path("text").asString()).isEqualTo(HIDDEN);
  }

  @Test
  void binaryEmptyAndLongPayloadsAreDescribed() {
    assertThat(shown(new byte[] {(byte) 0xff, 16})).isEqualTo("(binary, 2 bytes) ff10");
    assertThat(shown(new byte[17])).isEqualTo("(binary, 17 bytes) " + "00".repeat(16) + "...");
    assertThat(shown(new byte[0])).isEqualTo("(empty)");
    assertThat(shown("a".repeat(70_000).getBytes(UTF_8)))
        .isEqualTo("a".repeat(65_536) + "... (70000 bytes)");
  }
}
