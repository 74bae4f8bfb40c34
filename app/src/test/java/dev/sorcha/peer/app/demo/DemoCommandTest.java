package dev.sorcha.peer.app.demo;

import static org.assertj.core.api.Assertions.assertThat;

import dev.sorcha.peer.net.faults.TcpModel;
import java.util.Optional;
import org.junit.jupiter.api.Test;

final class DemoCommandTest {

  @Test
  void parsesLatencyWithOptionalUnitAndJitter() {
    assertThat(DemoCommand.tcp("40", 0)).contains(new TcpModel(40, 0, 0));
    assertThat(DemoCommand.tcp("40ms", 0.01)).contains(new TcpModel(40, 0, 0.01));
    assertThat(DemoCommand.tcp("40±10", 0)).contains(new TcpModel(40, 10, 0));
    assertThat(DemoCommand.tcp("40ms+-2.5", 0)).contains(new TcpModel(40, 2.5, 0));
    for (String wrong : new String[] {"", "-1", "10001", "10±11", "40 ms", "ms", "1e3"}) {
      assertThat(DemoCommand.tcp(wrong, 0)).as(wrong).isEqualTo(Optional.empty());
    }
  }

  @Test
  void onlyATerminalThatMovesItsCursorGetsADrawing() {
    DemoCommand.Output text = DemoCommand.Output.text;

    assertThat(DemoCommand.form(text, true, "xterm")).isEqualTo(DemoScreen.Form.LIVE);
    assertThat(DemoCommand.form(text, true, "dumb")).isEqualTo(DemoScreen.Form.LINES);
    assertThat(DemoCommand.form(text, false, "xterm")).isEqualTo(DemoScreen.Form.LINES);
    assertThat(DemoCommand.form(DemoCommand.Output.json, true, "xterm"))
        .isEqualTo(DemoScreen.Form.JSON);
  }
}
