package dev.sorcha.peer.app.cli.terminal;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

final class TerminalTest {

  @Test
  void linesAreCutAtTheEdgesOfTheTerminal() {
    assertThat(new TerminalSize(4, 5).fit(List.of("12345", "123456", "", "out of sight")))
        .containsExactly("12345", "1234\u2026", "");
  }

  @Test
  void dumbTerminalGetsNoEscapeCodes() {
    assertThat(Console.wantsColour(Map.of("TERM", "xterm"))).isTrue();
    assertThat(Console.wantsColour(Map.of("TERM", "dumb"))).isFalse();
    assertThat(Console.wantsColour(Map.of("NO_COLOR", "1"))).isFalse();
  }
}
