package dev.sorcha.peer.app.cli.topics;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.sorcha.peer.app.cli.topics.LineBatches.Line;
import dev.sorcha.peer.app.input.TransactionLines;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.SequenceInputStream;
import java.nio.channels.Channels;
import java.nio.channels.Pipe;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests when a batch ends. Each part of an input takes a read of its own, as with a slow pipe. */
@Timeout(60)
final class LineBatchesTest {

  private static final Duration LONG = Duration.ofHours(1);

  private static InputStream part(String text) {
    return new ByteArrayInputStream(text.getBytes(UTF_8));
  }

  private static LineBatches batches(Duration linger, InputStream... parts) {
    var in = new SequenceInputStream(Collections.enumeration(List.of(parts)));
    return new LineBatches(new TransactionLines(in, "input"), linger);
  }

  @Test
  void withoutLingerOnlyLinesThatHaveArrivedShareABatch() throws Exception {
    LineBatches batches = batches(Duration.ZERO, part("a\nb\n"), part("c\n"));

    assertThat(batches.next(9)).extracting(Line::number).containsExactly(1L, 2L);
  }

  @Test
  void linesGatherUntilTheBatchIsFullOrTheInputEnds() throws Exception {
    LineBatches batches =
        batches(LONG, part("a\n"), part("b\nc\n"), part("d".repeat(70_000) + "\n\ne"));

    assertThat(batches.next(2)).extracting(Line::number).containsExactly(1L, 2L);
    for (long number : List.of(3L, 4L, 6L)) {
      assertThat(batches.next(2)).extracting(Line::number).containsExactly(number);
    }
    assertThat(batches.next(2)).isEmpty();
  }

  @Test
  void halfALineNeitherHoldsUpItsBatchNorIsLost() throws Exception {
    Pipe pipe = Pipe.open();
    try (InputStream in = Channels.newInputStream(pipe.source());
        OutputStream out = Channels.newOutputStream(pipe.sink())) {
      LineBatches batches = batches(Duration.ofMillis(1), part("a\nha"), in);
      assertThat(batches.next(9)).hasSize(1);

      out.write("lf\n".getBytes(UTF_8));

      assertThat(batches.next(1).getFirst().bytes().toStringUtf8()).isEqualTo("half");
    }
  }

  @Test
  void gatheredLinesComeBeforeAFailureOfTheInput() throws Exception {
    InputStream broken = InputStream.nullInputStream();
    broken.close();
    LineBatches batches = batches(LONG, part("a\n"), broken);

    assertThat(batches.next(9)).hasSize(1);
    assertThatThrownBy(() -> batches.next(9)).isInstanceOf(IOException.class);
  }
}
