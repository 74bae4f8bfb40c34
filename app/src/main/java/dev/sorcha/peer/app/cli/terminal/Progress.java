package dev.sorcha.peer.app.cli.terminal;

import java.time.Duration;
import java.util.function.BooleanSupplier;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Reports the progress of a long command on standard error. A terminal shows one line that is
 * redrawn, and erased by the next message. A file or a pipe gets a line every few seconds.
 */
public final class Progress {

  private static final long TERMINAL_NANOS = Duration.ofMillis(500).toNanos();
  private static final long FILE_NANOS = Duration.ofSeconds(5).toNanos();

  private final Console console;
  private final LongSupplier nanos;
  private final BooleanSupplier findsTerminal;
  private long last;

  /** Found out at the first report, because that takes longer than a short command. */
  private @Nullable Boolean isTerminal;

  public Progress(Console console) {
    this(console, System::nanoTime, () -> StandardStreams.reportsToTerminal(console));
  }

  Progress(Console console, LongSupplier nanos, BooleanSupplier findsTerminal) {
    this.console = console;
    this.nanos = nanos;
    this.findsTerminal = findsTerminal;
    this.last = nanos.getAsLong();
  }

  /** Shows a line if it is time for one. */
  public void say(Supplier<String> line) {
    long now = nanos.getAsLong();
    if (now - last < TERMINAL_NANOS) {
      return;
    }
    if (isTerminal == null) {
      isTerminal = findsTerminal.getAsBoolean();
    }
    if (isTerminal && console.err() instanceof AtomicPrintStream terminal) {
      last = now;
      // A line that wraps could not be redrawn.
      terminal.showStatus(Layout.shorten(Formats.sanitize(line.get(), 1_000), Layout.WIDTH - 1));
    } else if (now - last >= FILE_NANOS) {
      last = now;
      console.say(line.get());
    }
  }

  /**
   * Returns a counter that takes the size of each piece and reports "restored 120 MB so far". In a
   * file or a pipe, the last such line stays, and must not read like the total.
   */
  public LongConsumer ofBytes(String done) {
    long[] total = {0};
    return bytes -> {
      total[0] += bytes;
      say(() -> done + " " + Formats.size(total[0]) + " so far");
    };
  }
}
