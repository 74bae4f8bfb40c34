package dev.sorcha.peer.api.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.sorcha.peer.api.httpserver.MinRate;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.time.Duration;
import org.junit.jupiter.api.Test;

final class MinRateTest {

  private long nanos;
  private final MinRate rate = new MinRate(() -> nanos);
  private final InputStream in = rate.of(new ByteArrayInputStream(new byte[12 << 20]));

  @Test
  void transferAtTheLeastRateEnds() throws IOException {
    for (int second = 0; second < 192; second++) {
      nanos += Duration.ofSeconds(1).toNanos();
      assertThat(in.read(new byte[64 << 10])).isEqualTo(64 << 10);
    }
  }

  @Test
  void transferThatFallsBehindIsRefusedInBothDirections() {
    nanos += Duration.ofSeconds(21).toNanos();

    assertThatThrownBy(() -> in.read(new byte[1])).hasMessageContaining("too slow");
    assertThatThrownBy(() -> rate.of(OutputStream.nullOutputStream()).write(new byte[1]))
        .hasMessageContaining("too slow");
  }
}
