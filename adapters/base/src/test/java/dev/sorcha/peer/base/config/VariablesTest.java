package dev.sorcha.peer.base.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class VariablesTest {

  private static final Map<String, String> ENVIRONMENT =
      Map.of("A", "a", "EMPTY", "", "SECRET", "p${A}:-}$");

  @ParameterizedTest
  @CsvSource({
    "${SECRET}${A}, p${A}:-}$a",
    "${NO:-${SECRET}}, p${A}:-}$",
    "$${A}$$}, $a$$}",
    "x${EMPTY}${A}${NO:-}${A}, xaa",
    "${NO:-${NO:-${A}${A}}b}c, aabc",
    "${NO:-a:-b}, a:-b",
  })
  void everyOtherCharacterIsKept(String text, String expanded) {
    assertThat(Variables.expand(text, ENVIRONMENT)).isEqualTo(expanded);
  }

  @ParameterizedTest
  @CsvSource({
    "${EMPTY:-${NO}}, ${NO} is not set",
    "${${A}}, expected: variables as",
    "${NO:-${A}, expected: variables as",
    "${env:A}, expected: variables as",
  })
  void mistakeInANestedVariableIsRefused(String text, String message) {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> Variables.expand(text, ENVIRONMENT))
        .withMessageContaining(message);
  }
}
