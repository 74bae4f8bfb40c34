package dev.sorcha.peer.app.cli.terminal;

import java.io.BufferedOutputStream;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Print stream in UTF-8 that writes each formatted text at once. {@link PrintStream} writes its
 * pieces one by one, and lines of another stream into the same file come between them.
 */
final class AtomicPrintStream extends PrintStream {

  private static final String ERASE_LINE = "\r\u001b[K";

  private final AtomicBoolean showsStatus = new AtomicBoolean();

  AtomicPrintStream(OutputStream target) {
    super(new BufferedOutputStream(target, 8_192), true, StandardCharsets.UTF_8);
  }

  /** Replaces the last line of a terminal, without ending it. */
  void showStatus(String line) {
    showsStatus.set(true);
    print(ERASE_LINE + line);
    flush();
  }

  /** Erases the line of {@link #showStatus}, if there is one. */
  void eraseStatus() {
    if (showsStatus.getAndSet(false)) {
      print(ERASE_LINE);
      flush();
    }
  }

  @Override
  @SuppressWarnings("AnnotateFormatMethod") // The overridden method has the same contract.
  public PrintStream format(String format, Object... values) {
    print(format.formatted(values));
    return this;
  }
}
