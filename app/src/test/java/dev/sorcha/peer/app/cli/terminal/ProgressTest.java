package dev.sorcha.peer.app.cli.terminal;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongConsumer;
import org.junit.jupiter.api.Test;

final class ProgressTest {

  private static final String ERASE = "\r\u001b[K";

  private final ByteArrayOutputStream screen = new ByteArrayOutputStream();
  private final Console console =
      new Console(
          InputStream.nullInputStream(),
          new AtomicPrintStream(screen),
          new AtomicPrintStream(screen),
          Map.of(),
          false);

  /** Copies 2 MB in each second, and returns the output. */
  private String copy(int seconds, boolean onTerminal) {
    AtomicLong nanos = new AtomicLong();
    LongConsumer onCopied = new Progress(console, nanos::get, () -> onTerminal).ofBytes("copied");
    onCopied.accept(0);
    for (int i = 0; i < seconds; i++) {
      nanos.addAndGet(1_000_000_000);
      onCopied.accept(2_000_000);
    }
    console.print("done");
    return screen.toString(UTF_8);
  }

  @Test
  void terminalGetsOneLineThatIsRedrawnAndErasedBeforeTheResult() {
    assertThat(copy(2, true))
        .isEqualTo(ERASE + "copied 2 MB so far" + ERASE + "copied 4 MB so far" + ERASE + "done\n");
  }

  @Test
  void fileGetsAPlainLineEveryFiveSecondsThatDoesNotReadLikeTheTotal() {
    assertThat(copy(7, false)).isEqualTo("sorcha-peer: copied 10 MB so far\ndone\n");
  }

  @Test
  void shortWorkShowsNoProgress() {
    assertThat(copy(0, true)).isEqualTo("done\n");
  }
}
