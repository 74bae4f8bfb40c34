package dev.sorcha.peer.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;
import static org.assertj.core.api.Assertions.tuple;

import java.io.IOException;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

final class MessageBlockTest {

  /** An envelope's identity, and the index 6. */
  private static final String PLACE = "ab".repeat(32) + "00000006";

  private static final Map<?, ?> FIRST =
      Json.object(
          """
          {"position":11,"id":"first","number":7,"idempotencyKey":"k","requestIndex":2,
           "headers":{"unit":"kg"},"beganEarlier":true,"missing":[{"epoch":"e","first":1,"last":4}],
           "gap":{"after":1,"through":4,"cause":"pruned"}}
          """);

  private static List<Message> parse(String hex) throws IOException {
    return MessageBlock.parse(FIRST, HexFormat.of().parseHex(hex));
  }

  private static String idAt(int index) {
    String place = "ab".repeat(32) + HexFormat.of().toHexDigits(index);
    return Delivery.of(0, HexFormat.of().parseHex(place)).hash();
  }

  @Test
  void furtherMessagesHaveTheirOwnIdsAndNumbersAndNoLosses() throws IOException {
    List<Message> messages = parse(PLACE + "0000000161" + "00000000" + "000000026263");

    assertThat(messages)
        .extracting(
            Message::id, Message::position, Message::number, Message::requestIndex, Message::text)
        .containsExactly(
            tuple("first", 11L, 7L, 2, "a"),
            tuple(idAt(7), 12L, 8L, 3, ""),
            tuple(idAt(8), 13L, 9L, 4, "bc"));
    assertThat(messages)
        .extracting(it -> it.gap().isPresent(), it -> it.missing().size(), Message::beganEarlier)
        .containsExactly(tuple(true, 1, true), tuple(false, 0, false), tuple(false, 0, false));
    assertThat(messages.getLast().headers()).isEqualTo(Map.of("unit", "kg"));
  }

  @Test
  void blockThatIsCutOffOrLongerThanAnEnvelopeIsRefused() {
    for (String rest : List.of("", "00", "0000000261", "ffffffff", "00000000".repeat(1_025))) {
      assertThatIOException().isThrownBy(() -> parse(PLACE + rest));
    }
    assertThatIOException().isThrownBy(() -> parse("abab"));
  }
}
