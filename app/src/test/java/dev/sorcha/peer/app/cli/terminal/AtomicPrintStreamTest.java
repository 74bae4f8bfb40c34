package dev.sorcha.peer.app.cli.terminal;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

final class AtomicPrintStreamTest {

  private final List<String> writes = new ArrayList<>();
  private final AtomicPrintStream stream =
      new AtomicPrintStream(
          new OutputStream() {
            @Override
            public void write(int b) {
              writes.add(String.valueOf((char) b));
            }

            @Override
            public void write(byte[] bytes, int offset, int length) {
              writes.add(new String(bytes, offset, length, StandardCharsets.UTF_8));
            }
          });

  @Test
  void formattedLineIsOneWrite() {
    stream.printf("%-10s %s%n", "ready", "é");

    assertThat(writes).containsExactly("ready      é" + System.lineSeparator());
  }
}
