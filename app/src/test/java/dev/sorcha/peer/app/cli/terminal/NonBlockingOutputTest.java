package dev.sorcha.peer.app.cli.terminal;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(value = 30, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
final class NonBlockingOutputTest {

  /** A pipe whose reader waits for a signal. */
  private static final class Pipe extends OutputStream {
    private final CountDownLatch writing = new CountDownLatch(1);
    private final CountDownLatch reader = new CountDownLatch(1);
    private final ByteArrayOutputStream read = new ByteArrayOutputStream();

    @Override
    public void write(int b) throws IOException {
      write(new byte[] {(byte) b});
    }

    @Override
    public void write(byte[] bytes, int offset, int length) throws IOException {
      writing.countDown();
      try {
        reader.await();
      } catch (InterruptedException ended) {
        throw new IOException(ended);
      }
      read.write(bytes, offset, length);
    }
  }

  private static void write(NonBlockingOutput output, String text) {
    byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
    output.write(bytes, 0, bytes.length);
  }

  @Test
  void stoppedReaderCostsLinesAndTheirNumberIsReported() throws Exception {
    Pipe pipe = new Pipe();
    NonBlockingOutput[] self = new NonBlockingOutput[1];
    NonBlockingOutput output =
        new NonBlockingOutput("test", pipe, lines -> write(self[0], "dropped " + lines + "\n"));
    self[0] = output;
    write(output, "first\n");
    pipe.writing.await();

    byte[] full = new byte[NonBlockingOutput.MAX_WAITING_BYTES];
    output.write(full, 0, full.length);
    write(output, "lost\nlost\n");
    write(output, "lost\n");
    pipe.reader.countDown();
    output.close();

    assertThat(pipe.read.toString(StandardCharsets.UTF_8))
        .isEqualTo("first\n" + new String(full, StandardCharsets.UTF_8) + "dropped 3\n");
  }

  @Test
  @Tag("system")
  void closeDoesNotWaitForAStoppedReader() throws Exception {
    Pipe pipe = new Pipe();
    NonBlockingOutput output = new NonBlockingOutput("test", pipe, lines -> {});
    write(output, "first\n");
    pipe.writing.await();

    output.close();

    assertThat(pipe.read.size()).isZero();
    pipe.reader.countDown();
  }
}
